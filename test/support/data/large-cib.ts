/** Generates the CIB of a large cluster, for benchmarks and tests of load. */
import assert from 'node:assert/strict';
import { instant } from '../../../src/core/base/time.ts';
import { Draft } from '../../../src/core/crm-language/draft.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { readXml } from '../../../src/planning/planner.ts';

export interface LargeCib {
  readonly nodes: number;
  /** Each instance of a clone counts, and each container. */
  readonly resources: number;
  /** A key of `KINDS`, or `mixed`. */
  readonly kind: string;
  readonly isRunning: boolean;
  /** Of a group or a chain of constraints. */
  readonly length?: number;
}

const formatPrimitive = (id: string, type = 'Dummy'): string =>
  `primitive ${id} ocf:pacemaker:${type} params fake=${id} op monitor interval=10s timeout=20s`;

const formatPrimitives = (ids: readonly string[]): string[] => ids.map(id => formatPrimitive(id));

/** The statements for one block of resources. */
const KINDS: Readonly<Record<string, (ids: readonly string[]) => readonly string[]>> = {
  primitives: formatPrimitives,
  groups: ids => [...formatPrimitives(ids), `group group-${ids[0]} ${ids.join(' ')}`],
  colocated: ids => [
    ...formatPrimitives(ids),
    ...ids.slice(1).map((id, i) => `colocation with-${id} inf: ${id} ${ids[i]}`),
  ],
  ordered: ids => [
    ...formatPrimitives(ids),
    ...ids.slice(1).map((id, i) => `order before-${id} Mandatory: ${ids[i]} ${id}`),
  ],
  clones: ([id]) => [formatPrimitive(id), `clone clone-${id} ${id}`],
  promotable: ([id]) => [
    formatPrimitive(id, 'Stateful'),
    `clone clone-${id} ${id} meta promotable=true notify=true`,
    `location primary-${id} clone-${id} rule $role=Promoted 10: defined #uname`,
  ],
  bundles: ids => [`bundle ${ids[0]} docker image=shop replicas=${ids.length}`],
};
const ON_ALL_NODES = ['clones', 'promotable', 'bundles'];
const MIXTURE = [
  ...Array(8).fill(['primitives', 'groups', 'colocated', 'ordered']).flat(),
  'clones',
  'promotable',
];

function* listStatements({ nodes, resources, kind, length = 5 }: LargeCib): Generator<string> {
  yield 'property stonith-enabled=false\nrsc_defaults resource-stickiness=1';
  for (let block = 0, count = 0; count < resources; block += 1) {
    const name = kind === 'mixed' ? MIXTURE[block % MIXTURE.length] : kind;
    assert.ok(name in KINDS, `${name} is none of: mixed, ${Object.keys(KINDS).join(', ')}`);
    const size = Math.min(ON_ALL_NODES.includes(name) ? nodes : length, resources - count);
    yield* KINDS[name](Array.from({ length: size }, () => `rsc${count++}`));
  }
}

export function createLargeCib(options: LargeCib): XmlElement {
  const forNodes = (name: string, attributes = ''): string =>
    Array.from(
      { length: options.nodes },
      (_, i) => `<${name} id="${i + 1}" uname="node${i + 1}" ${attributes}/>`,
    ).join('');
  const draft = new Draft(
    readXml(`<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">
      <configuration><crm_config/><nodes>${forNodes('node')}</nodes><resources/><constraints/></configuration>
      <status>${forNodes('node_state', 'in_ccm="true" crmd="online" join="member" expected="member"')}</status></cib>`),
  );
  assert.deepEqual(draft.load([...listStatements(options)].join('\n'), 'update'), []);
  return options.isRunning
    ? settle({ cib: draft.cib, now: instant(1_700_000_000_000) }).status.cib
    : draft.cib;
}
