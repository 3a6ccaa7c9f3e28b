/** The replies of the HTTP API about agents, fencing, alerts, tokens and the login. The page and the server share these types. */
import type { RoleName } from '../crm-language/acl-roles.ts';

export interface AgentParameter {
  readonly name: string;
  readonly summary: string;
  readonly help: string;
  readonly default: string;
  readonly isRequired: boolean;
  /** The possible values, if there is a list. */
  readonly values: readonly string[];
}

export interface AgentDescription {
  readonly name: string;
  readonly summary: string;
  readonly help: string;
}

export const AGENT_KINDS = ['resource', 'fence'] as const;
export type AgentKind = (typeof AGENT_KINDS)[number];

export interface Catalogue {
  readonly agents: readonly AgentDescription[];
  /** Otherwise some descriptions are still empty. */
  readonly isComplete: boolean;
}

export interface AdvisedOperation {
  readonly name: string;
  readonly interval: string;
  /** Empty if the agent names none. */
  readonly timeout: string;
  readonly role?: string | undefined;
}

/** The operations for a new primitive of an agent. */
export interface Advice {
  readonly operations: readonly AdvisedOperation[];
  /** Why a timeout can be too short. Each text is a sentence without its full stop. */
  readonly notes: readonly { readonly operation: string; readonly text: string }[];
}

export interface Agent extends AgentDescription {
  readonly parameters: readonly AgentParameter[];
  /** The advised operations in crm syntax. */
  readonly operations: readonly string[];
  readonly advice: Advice;
}

export interface Fencing {
  readonly isEnabled: boolean;
  /** The devices, with the results of the periodic tests on the node of the server. */
  readonly devices: readonly {
    readonly id: string;
    readonly agent: string;
    readonly workedAt: string | null;
    readonly problem: string;
  }[];
  /** The devices with which the node of the server can fence each node. */
  readonly nodes: readonly {
    readonly name: string;
    readonly devices: readonly string[];
    /** Those of its devices that have a `problem`. */
    readonly failing: readonly string[];
  }[];
  readonly levels: readonly { readonly target: string; readonly index: number; readonly devices: string }[];
  /** The newest first. */
  readonly history: readonly {
    readonly target: string;
    readonly action: string;
    readonly state: 'pending' | 'success' | 'failed';
    readonly time: string | null;
    readonly details: string;
  }[];
}

export interface AlertRecipient {
  readonly id: string;
  readonly path: string;
  readonly recipient: string;
  /** Empty for an alert without recipients. It holds only for this `version` of the configuration. */
  readonly recipientId: string;
  readonly version: string;
  readonly kinds: readonly string[];
}

/** The log of a resource on one node. */
export interface ResourceLogReply {
  /** The primitive. */
  readonly resource: string;
  readonly node: string;
  /** All primitives of the requested resource. */
  readonly members: readonly string[];
  /** null for the output of an agent. */
  readonly unit: string | null;
  /** The oldest first, with times in ISO 8601. */
  readonly lines: readonly { readonly time: string; readonly text: string }[];
  readonly isCut: boolean;
}

/** The result of a test of a fence device, an alert agent or the parameters of a resource. */
export interface Trial {
  readonly ok: boolean;
  readonly message: string;
}

export interface Token {
  readonly name: string;
  readonly role: RoleName;
  readonly expires: string;
  /** Empty: any address. */
  readonly networks: readonly string[];
}

/** `operate`: start, stop, move, standby. `run-agents`: also the logs. `fence`: also tickets and the tests of devices. */
export const ABILITIES = [
  'operate',
  'configure',
  'run-agents',
  'fence',
  'test-alerts',
  'give-access',
] as const;
export type Ability = (typeof ABILITIES)[number];

export interface LogExcerpt {
  /** The node whose files were read. */
  readonly node: string;
  readonly lines: readonly string[];
  /** Number of earlier lines in the time span that are left out. */
  readonly omitted: number;
}

export interface Login {
  readonly user: string;
  /** The page offers only these. With an ACL for single objects, a request can still be refused. */
  readonly abilities: readonly Ability[];
  readonly areAclsEnabled: boolean;
  /** Addresses of the servers of the other nodes. */
  readonly peers: readonly string[];
  /** `?key=TICKET` continues the session on another node, for some minutes. The ticket is empty for a token. */
  readonly ticket: string;
}
