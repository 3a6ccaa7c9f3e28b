/** The facts and the actions of the procedures that set a database up, or change its servers. */
import type { Failure } from '../../../core/base/failure.ts';
import type { Values } from '../../../core/crm-language/recipes/parameter-types.ts';
import type { ClientRequest } from '../../../core/messages/client.ts';
import { findPrimaryNode } from '../../../core/report/status/resource-properties.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import { act, type Decision, type Past, stop } from '../decision.ts';
import type { ClusterHost } from '../setup/operations.ts';

export interface Host extends ClusterHost {
  /** That of the first link of Corosync. */
  readonly address: string;
}

export interface DatabaseAgent {
  readonly provider: string;
  readonly type: string;
}

export interface Request {
  /** The id of the clone. */
  readonly id: string;
  /** The id of the primitive. */
  readonly server: string;
  /** Those of the primitive. Absent before the first run. */
  readonly parameters: Values | undefined;
  /** That of the primitive. Absent before the first run. */
  readonly agent: DatabaseAgent | undefined;
  readonly status: ClusterStatus;
  readonly hosts: readonly Host[];
  /** The nodes of `primary=` and `replace=`. */
  readonly primary: string | undefined;
  readonly replaced: readonly string[];
}

/** A host that has not reported its server. */
export interface Silence {
  readonly name: string;
  /** The error, with the name of the host. */
  readonly message: string;
}

export interface DatabaseFacts<Server> {
  /** With the present status, and the present parameters and agent. */
  readonly request: Request;
  readonly servers: readonly Server[];
  readonly silences: readonly Silence[];
}

export type DatabaseAction<Step> =
  /** A job on each of these hosts, at the same time. */
  | { readonly kind: 'step'; readonly step: Step; readonly nodes: readonly string[] }
  /** A hold, a note of an agent, or a request to a daemon: no admission checks it. `purpose` lets a later decision find the attempt. */
  | { readonly kind: 'write'; readonly purpose: string; readonly request: ClientRequest | undefined }
  /** Stores the first primary for the agent. */
  | { readonly kind: 'record'; readonly node: string }
  /** Adds these statements to the configuration, through the admission. */
  | { readonly kind: 'create'; readonly text: string };

export type DatabasePast<Step> = Past<DatabaseAction<Step>>;
export type DatabaseDecision<Step> = Decision<DatabaseAction<Step>>;

export const findPromotedNode = ({ status, id }: Request): string | undefined =>
  findPrimaryNode(status.resourceById.get(id));

export const stopWith = ({ message, parts = [message] }: Failure): Decision<never> => stop(...parts);

export const hasTried = ({ attempts }: DatabasePast<unknown>, kind: 'record' | 'create'): boolean =>
  attempts.some(({ action }) => action.kind === kind);

/** The hosts on which this process has attempted the step, with any result. */
export const listStepNodes = ({ attempts }: DatabasePast<unknown>, step: string): readonly string[] =>
  attempts.flatMap(({ action }) => (action.kind === 'step' && action.step === step ? action.nodes : []));

/** Runs the step on those of the hosts that have not had it. Without such a host, the result is nothing. */
export function runOnce<Step extends string>(
  past: DatabasePast<unknown>,
  step: Step,
  hosts: readonly { readonly name: string }[],
): DatabaseDecision<Step> | undefined {
  const finished = listStepNodes(past, step);
  const nodes = hosts.map(({ name }) => name).filter(name => !finished.includes(name));
  return nodes.length === 0 ? undefined : act({ kind: 'step', step, nodes } as const);
}
