/** The replicated database `shop` on paper. n1 is its primary, and n2 its synchronous standby. */
import { instant } from '../../../src/core/base/time.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import { formatHeldSlots, type HeldSlot } from '../../../src/core/postgresql/logical-slots.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import type { Product } from '../../../src/core/replication/products.ts';
import type { ScheduleInput } from '../../../src/core/scheduler/schedule.ts';
import { startWithDc } from './paper-cluster.ts';

export interface DatabaseState {
  readonly product?: Product;
  readonly slots?: readonly HeldSlot[];
  /** Further meta attributes of the clone. */
  readonly meta?: string;
  /** Transient attributes, by the name of their node. */
  readonly attributes?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

const now = instant(Date.UTC(2026, 0, 1));

export function createDatabase({
  product = 'PostgreSQL',
  slots = [],
  meta = '',
  attributes = {},
}: DatabaseState = {}): ScheduleInput {
  const text = `node 1: n1\nnode 2: n2\nnode 3: n3
primitive power stonith:fence_xvm
primitive db ocf:pacemaker:${product} op monitor role=Promoted interval=2s op monitor role=Unpromoted interval=3s
clone shop db meta promotable=true ${meta}
property db-record: db_REPL_INFO="system=7 generation=4 primary=n1 standby=n2"
`;
  const scored = new CibDraft(startWithDc(text, now));
  for (const [node, score] of Object.entries({ n1: '1000', n2: '100', n3: '10' }))
    scored.setTransientAttribute(node, 'master-db', score);

  const draft = new CibDraft(settle({ cib: scored.toCib(), now }).status.cib);
  if (slots.length > 0) draft.setTransientAttribute('n1', 'db-wal-slots', formatHeldSlots(slots) ?? '');
  for (const [node, values] of Object.entries(attributes))
    for (const [name, value] of Object.entries(values)) draft.setTransientAttribute(node, name, value);
  return { cib: draft.toCib(), now };
}
