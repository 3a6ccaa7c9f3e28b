import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { schedule } from './schedule.ts';

/** Too long for one nested function call per member. */
const LENGTH = 5000;
/** In seconds of processor time. Linear algorithms need a fraction of it, quadratic ones more. */
const TIME_LIMIT = 8;

const repeat = (make: (index: number) => string): string =>
  Array.from({ length: LENGTH }, (_, index) => make(index)).join('');
const repeatLinks = (make: (index: number) => string): string =>
  repeat(index => (index === 0 ? '' : make(index)));
const primitiveXml = (index: number): string =>
  `<primitive id="r${index}" class="ocf" provider="pacemaker" type="Dummy"/>`;
const repeatReversed = (make: (index: number) => string): string => repeat(index => make(LENGTH - 1 - index));
const groupXml = (index: number): string => `<group id="g${index}">${primitiveXml(index)}</group>`;
const cloneXml = (index: number): string => `<clone id="g${index}"><meta_attributes id="g${index}-m">
  <nvpair id="g${index}-i" name="interleave" value="true"/></meta_attributes>${primitiveXml(index)}</clone>`;
const colocationXml = (first: string, second: string): string =>
  `<rsc_colocation id="c-${second}" rsc="${second}" with-rsc="${first}" score="INFINITY"/>`;
const orderXml = (first: string, second: string): string =>
  `<rsc_order id="o-${second}" first="${first}" then="${second}"/>`;
const banXml = (id: string): string =>
  [1, 2]
    .map(index => `<rsc_location id="l${index}" rsc="${id}" node="n${index}" score="-INFINITY"/>`)
    .join('');

/** Digest of an empty parameter set. */
const DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const historyXml = (
  index: number,
  digest: string,
): string => `<lrm_resource id="r${index}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op
  id="r${index}_last_0" operation_key="r${index}_start_0" operation="start" call-id="${index + 1}" rc-code="0" op-status="0"
  interval="0" op-digest="${digest}" transition-key="1:1:0:u" transition-magic="0:0;1:1:0:u"/></lrm_resource>`;

interface Chain {
  readonly resources: string;
  readonly constraints?: string;
  /** Whether all resources are active on the first node. Otherwise their state is unknown on both nodes. */
  readonly running?: boolean;
  /** Whether the parameters of the first resource have changed since its start. */
  readonly changed?: boolean;
  /** Expected number of changes in the transition summary. */
  readonly changes: number;
}

function buildCib({ resources, constraints = '', running = false, changed = false }: Chain): string {
  const history = repeat(index => historyXml(index, changed && index === 0 ? 'another' : DIGEST));
  const state = (
    id: number,
  ): string => `<node_state id="${id}" uname="n${id}" in_ccm="true" crmd="online" join="member"
    expected="member"><lrm id="${id}"><lrm_resources>${running && id === 1 ? history : ''}</lrm_resources></lrm></node_state>`;
  return `<cib have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="c"><nvpair id="c-f" name="stonith-enabled" value="false"/>
      <nvpair id="c-p" name="enable-startup-probes" value="${!running}"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>
    <rsc_defaults><meta_attributes id="d"><nvpair id="d-s" name="resource-stickiness" value="1"/></meta_attributes></rsc_defaults>
  </configuration><status>${state(1)}${state(2)}</status></cib>`;
}

const colocated = repeatLinks(index => colocationXml(`r${index - 1}`, `r${index}`));
const ordered = repeatLinks(index => orderXml(`r${index - 1}`, `r${index}`));
const group = `<group id="g">${repeat(primitiveXml)}</group>`;

const CHAINS: Readonly<Record<string, Chain>> = {
  'a group': { resources: group, changes: LENGTH },
  'an active group': { resources: group, running: true, changes: 0 },
  'a group that is banned from all nodes': { resources: group, constraints: banXml('g'), changes: 0 },
  'colocated resources': { resources: repeat(primitiveXml), constraints: colocated, changes: LENGTH },
  'active colocated resources': {
    resources: repeat(primitiveXml),
    constraints: colocated,
    running: true,
    changes: 0,
  },
  'colocated resources, configured in reverse order': {
    resources: repeatReversed(primitiveXml),
    constraints: colocated,
    changes: LENGTH,
  },
  'resources colocated with the same resource': {
    resources: repeat(primitiveXml),
    constraints: repeatLinks(index => colocationXml('r0', `r${index}`)),
    changes: LENGTH,
  },
  'colocated resources of which the first cannot start': {
    resources: `<primitive id="x" class="ocf" provider="pacemaker" type="Dummy"/>${repeat(primitiveXml)}`,
    constraints: banXml('x') + orderXml('x', 'r0') + colocated,
    changes: LENGTH,
  },
  'ordered resources': { resources: repeat(primitiveXml), constraints: ordered, changes: LENGTH },
  'active ordered resources': {
    resources: repeat(primitiveXml),
    constraints: ordered,
    running: true,
    changes: 0,
  },
  'ordered resources that are restarted': {
    resources: repeat(primitiveXml),
    constraints: ordered,
    running: true,
    changed: true,
    changes: LENGTH,
  },
  'ordered clones that are restarted': {
    resources: repeat(cloneXml),
    constraints: repeatLinks(index => orderXml(`g${index - 1}`, `g${index}`)),
    running: true,
    changed: true,
    changes: 2 * LENGTH,
  },
  'colocated and ordered groups, configured in reverse order': {
    resources: repeatReversed(groupXml),
    constraints: repeatLinks(
      index => colocationXml(`g${index - 1}`, `g${index}`) + orderXml(`g${index - 1}`, `g${index}`),
    ),
    changes: LENGTH,
  },
  'colocated clones': {
    resources: repeat(cloneXml),
    constraints: repeatLinks(index => colocationXml(`g${index - 1}`, `g${index}`)),
    changes: 2 * LENGTH,
  },
};

for (const [name, chain] of Object.entries(CHAINS)) {
  test(`scheduling a chain of ${LENGTH} takes linear time: ${name}`, () => {
    const parsed = parseXml(buildCib(chain));
    assert.ok(parsed.ok);
    const start = process.cpuUsage();
    const { changes } = schedule({ cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) });
    const { user, system } = process.cpuUsage(start);
    assert.equal(changes.filter(({ kind }) => kind !== 'Leave').length, chain.changes);
    assert.ok((user + system) / 1e6 < TIME_LIMIT, `${(user + system) / 1e6} s`);
  });
}
