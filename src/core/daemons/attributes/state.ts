/** State of the attribute manager; see `attributes.ts` for its invariants. */

import type { Instant } from '../../base/time.ts';
import type { Turn as MachineTurn } from '../../base/turn.ts';
import type { AttributeMessage } from '../../messages/attributes.ts';
import type { NodeName } from '../../model/names.ts';
import type { XmlElement } from '../../xml/element.ts';
import type { ClientId, Member } from '../contract.ts';
import type { CommonEffect, DaemonEnv, EffectOf } from '../daemon-messages.ts';
import type { Merge } from './merge.ts';
import type { Table } from './table.ts';

export interface AttributesState {
  readonly table: Table;
  readonly members: readonly Member[];
  /** The members with a running `pacemakerd`, sorted by name. */
  readonly peers: readonly NodeName[];
  /** Peers whose table is identical to that of this node, itself included. */
  readonly syncedPeers: readonly NodeName[];
  /** The table may lack newer values: from the start until a merge with a table that is not outdated, or with those of all members. */
  readonly isOutdated: boolean;
  readonly merge: Merge | undefined;
  readonly cib: XmlElement | undefined;
  readonly cibAgreed: boolean;
  readonly pendingRequests: ReadonlyMap<number, PendingRequest>;
  /** Request numbers of the CIB writes without a result. */
  readonly pendingWrites: readonly number[];
  readonly writesStartedAt: Instant | undefined;
  /** No write starts before this time, or the next `refresh`. */
  readonly retryAt: Instant | undefined;
  /** The last state in which the CIB was in line with the table. */
  readonly writtenState: Pick<AttributesState, 'table' | 'members' | 'cib'> | undefined;
  /** The last table that was saved for the next `pacemakerd`, and when the next one will be saved. */
  readonly savedTable: Table;
  readonly saveAt: Instant | undefined;
  readonly nextId: number;
}

interface PendingRequest {
  readonly client: ClientId;
  readonly request: number;
  readonly until: Instant;
}

const EMPTY_TABLE: Table = new Map();

export const INITIAL_STATE: AttributesState = {
  table: EMPTY_TABLE,
  savedTable: EMPTY_TABLE,
  isOutdated: true,
  members: [],
  peers: [],
  syncedPeers: [],
  cibAgreed: false,
  pendingRequests: new Map(),
  pendingWrites: [],
  nextId: 1,
  merge: undefined,
  cib: undefined,
  writesStartedAt: undefined,
  retryAt: undefined,
  writtenState: undefined,
  saveAt: undefined,
};

export type AttributesEffect = CommonEffect | EffectOf<'send-to-executor' | 'save-attributes'>;

export type Turn = MachineTurn<AttributesState, AttributesEffect, DaemonEnv>;

export function multicast({ effects }: Turn, body: AttributeMessage): void {
  effects.push({ kind: 'multicast', message: { to: 'attributes', body } });
}
