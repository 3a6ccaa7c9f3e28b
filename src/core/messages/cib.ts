/** Messages between CIB managers. A `round` is one agreement on a common CIB; its id is unique. */
import {
  BOOLEAN,
  COUNT,
  list,
  name,
  number,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
  variants,
} from '../base/shape.ts';
import type { Instant } from '../base/time.ts';
import { LINEAGE, MARK } from '../cib/lineage.ts';
import { CIB_VERSION } from '../cib/version.ts';
import type { NodeName } from '../model/names.ts';
import { ELEMENT } from '../xml/element.ts';
import { CIB_REQUEST, CLIENT_IDENTITY } from './client.ts';

const TIME = number<Instant>({ minimum: 0 });

/** The state of a node's CIB at the start of a round. */
const POSITION = record({
  version: CIB_VERSION,
  lineage: LINEAGE,
  fingerprint: TEXT,
  /** False for a CIB that no administrator has ever changed: that of a new node or cluster. */
  isConfigured: BOOLEAN,
  /** The names in the section `nodes`, see `identity.ts`. */
  nodes: optional(list(name<NodeName>())),
  /** An administrator has chosen the sender's cluster, see `identity.ts`. */
  isChosen: optional(BOOLEAN),
  /** Why the peers should start a term although they are no majority, see `survivors.ts`. */
  termRequest: optional(oneOf('change', 'fencing')),
  sentAt: TIME,
});
export type Position = TypeOf<typeof POSITION>;

const PROGRESS = record({
  applied: COUNT,
  /** All writes up to this one are on disk, apart from changes of status. -1: none. */
  durable: number({ minimum: -1 }),
  /** The sender has stored the tentative term of the round, or saved it under `/run` while its disk is late. */
  hasTerm: optional(BOOLEAN),
  /** The disk is late, but the sender has saved all applied writes under `/run`, and its term is not tentative. */
  isSaved: optional(BOOLEAN),
  /** Why the disk of the sender cannot store the CIB. */
  problem: optional(TEXT),
  /** This change is on enough disks. */
  confirmed: optional(MARK),
});
export type Progress = TypeOf<typeof PROGRESS>;

const WRITE = record({
  kind: oneOf('write'),
  /** Unique for the sender. */
  call: COUNT,
  request: CIB_REQUEST.extend({ kind: oneOf('cib') }),
  identity: CLIENT_IDENTITY,
  /** Time of the sender's clock. */
  sentAt: TIME,
  /** The sender's local time: minutes east of UTC. */
  zoneOffset: number(),
  /** The result is valid if the write is applied at this place in the total order: the sender has checked it. */
  validAt: optional(TEXT),
});
export type CibWriteMessage = TypeOf<typeof WRITE>;

export const CIB_MESSAGE = variants('kind', {
  /** Every node applies these writes at their place in the total order. */
  writes: record({ writes: list(WRITE) }),
  /** To the nodes that sent writes: numbers of the last write of the round that is applied, and that is on disk. */
  progress: PROGRESS.extend({ round: TEXT }),
  /** The peers that usually report to the sender are slow: all peers report their progress. */
  'progress-request': record({ round: TEXT }),
  /** Starts a round: all peers answer with their position. */
  round: record({ round: TEXT }),
  position: POSITION.extend({ round: TEXT }),
  /** To a peer whose CIB did not win: the CIB of the winner. */
  document: record({ round: TEXT, cib: ELEMENT }),
  /** Fingerprint of the sender's CIB after `applied` writes of the round. A peer with another one starts a round. */
  check: record({ round: TEXT, applied: COUNT, fingerprint: TEXT }),
});
export type CibMessage = TypeOf<typeof CIB_MESSAGE>;
