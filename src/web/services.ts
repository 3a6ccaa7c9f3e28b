/** The parts of the server that requests use. */

import type { LogExcerpt, Trial } from '../core/api/inventory.ts';
import type { Instant } from '../core/base/time.ts';
import type { Alert } from '../core/cib/alerts.ts';
import type { WriteContext } from '../core/cib/finalize-change.ts';
import type { User } from '../core/messages/client.ts';
import type { UnitLimits } from '../core/model/unit-limits.ts';
import type { XmlElement } from '../core/xml/element.ts';
import type { ObjectSummary } from '../planning/details.ts';
import type { Argument, Kind, Result } from '../planning/planner.ts';
import type { Cluster } from './cluster.ts';
import type { History } from './history.ts';
import type { CheckPassword } from './login.ts';
import type { Peers } from './peers.ts';
import type { Sessions } from './sessions.ts';

/** The agents that are installed on the host. */
export interface Agents {
  /** `ocf:heartbeat:IPaddr2`, `stonith:fence_ipmilan`. */
  readonly list: () => Promise<readonly string[]>;
  /** `systemd:nginx`. */
  readonly listUnits: () => Promise<readonly string[]>;
  readonly readMetadata: (name: string) => Promise<string | undefined>;
  /** By the type of the agent. Nothing for a unit that systemd on this host does not have. */
  readonly readUnitLimits: (unit: string) => Promise<UnitLimits | undefined>;
  /** Runs the action `validate-all`. */
  readonly validate: (primitive: Pick<ObjectSummary, 'id' | 'agent' | 'parameters'>) => Promise<Trial>;
  readonly isProgram: (path: string) => Promise<boolean>;
  /** Runs the client of booth, which manages the tickets of several sites. */
  readonly runBooth: (args: readonly string[]) => Promise<Trial>;
  readonly sendAlert: (alert: Alert, node: string) => Promise<Trial>;
}

export interface TimeSpan {
  readonly from: Instant;
  readonly to: Instant;
}

/** The files of the host. */
export interface NodeFiles {
  /** The last lines that the daemons have logged in that time. */
  readonly readLog: (span: TimeSpan) => Promise<Omit<LogExcerpt, 'node'>>;
  /** The part of `crm_report` for this node, as a tar archive with gzip. Rejects with the reason. */
  readonly collectReport: (node: string, span: TimeSpan) => Promise<Uint8Array<ArrayBuffer>>;
}

export type QueryPlanner = <Name extends Kind>(
  cib: XmlElement,
  kind: Name,
  argument: Argument<Name>,
) => Promise<Result<Name>>;

export interface Services {
  readonly cluster: Cluster;
  readonly history: History;
  readonly sessions: Sessions;
  /** Returns the revisions of the secrets in a configuration. */
  readonly reviseSecrets: (configuration: XmlElement) => XmlElement;
  readonly peers: Peers;
  readonly agents: Agents;
  readonly files: NodeFiles;
  readonly queryPlanner: QueryPlanner;
  readonly validate: WriteContext['validate'];
  readonly checkPassword: CheckPassword;
  /** Writes a line to the log of the server, if it has one. */
  readonly log?: (line: string) => void;
  readonly key: string;
  /** The address of a proxy with TLS, under which browsers reach this server. */
  readonly proxy?: URL | undefined;
  /** The name of a server without TLS. */
  readonly plainHostName?: string | undefined;
  /** The account of the server. */
  readonly account: User;
}
