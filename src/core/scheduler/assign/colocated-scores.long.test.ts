import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../base/random.ts';
import { instant } from '../../base/time.ts';
import { parseXml } from '../../xml/parse.ts';
import { getAddends } from '../explain/score-reasons.ts';
import type { Resource } from '../model/resource.ts';
import { schedule } from '../schedule.ts';

const NODES = ['a', 'b', 'c'];
const SCORES = ['0', '1', '-1', '7', '-7', '400000', '-400000', '999999', '-999999', 'INFINITY', '-INFINITY'];

/** A CIB of resources in chains and trees of (mostly mandatory) colocations, with random node scores. */
function generateCib(seed: number, offlineNodes: readonly string[]): string {
  const random = new Random(seed);
  const pick = <T>(values: readonly T[]): T => values[random.below(values.length)] as T;
  const count = random.within(3, 9);
  const resources: string[] = [];
  const constraints: string[] = [];
  for (let i = 0; i < count; i += 1) {
    const primitive = (id: string): string => `<primitive id="${id}" class="ocf" provider="x" type="Dummy"/>`;
    const kind = pick(['primitive', 'primitive', 'primitive', 'group', 'clone']);
    if (kind === 'primitive') resources.push(primitive(`r${i}`));
    if (kind === 'group')
      resources.push(`<group id="r${i}">${primitive(`r${i}-1`)}${primitive(`r${i}-2`)}</group>`);
    if (kind === 'clone') resources.push(`<clone id="r${i}">${primitive(`r${i}-1`)}</clone>`);
    const target = random.chance(0.7) ? i - 1 : random.below(Math.max(i, 1));
    const score = random.chance(0.9) ? 'INFINITY' : pick(SCORES);
    if (i > 0)
      constraints.push(`<rsc_colocation id="c${i}" rsc="r${i}" with-rsc="r${target}" score="${score}"/>`);
    for (const node of NODES) {
      if (random.chance(0.5)) continue;
      constraints.push(
        `<rsc_location id="l${i}-${node}" rsc="r${i}" node="${node}" score="${pick(SCORES)}"/>`,
      );
    }
  }
  const offlineNode = random.chance(0.3) ? pick(NODES) : undefined;
  const states = NODES.map(node => {
    const membership = node === offlineNode ? 'in_ccm="false" crmd="offline"' : 'in_ccm="true" crmd="online"';
    return `<node_state id="${node}" uname="${node}" ${membership} join="member" expected="member"/>`;
  });
  return `<cib have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${[...NODES, ...offlineNodes].map((name, index) => `<node id="${index}" uname="${name}"/>`).join('')}</nodes>
    <resources>${random.shuffle(resources).join('')}</resources><constraints>${constraints.join('')}</constraints>
  </configuration><status>${states.join('').replaceAll(/id="([abc])"/g, (_, name) => `id="${NODES.indexOf(name)}"`)}</status></cib>`;
}

function scheduleScores(text: string): unknown {
  const parsed = parseXml(text);
  assert.ok(parsed.ok);
  const { scores, cluster } = schedule({ cib: parsed.root, now: instant(Date.UTC(2026, 0, 1)) });
  const nodes = cluster.nodes.filter(({ name }) => NODES.includes(name));
  const partsOf = (resource: Resource): unknown => [
    nodes.map(node =>
      getAddends(resource, node).map(({ origin, value }) => [
        typeof origin === 'string' ? origin : origin.id,
        value,
      ]),
    ),
    resource.children.map(partsOf),
  ];
  return {
    scores: scores.filter(({ node }) => node !== undefined && NODES.includes(node)),
    parts: cluster.resources.map(partsOf),
  };
}

test('score sums of a chain of colocations equal the scores that are added one by one', () => {
  for (let seed = 0; seed < 600; seed += 1) {
    const summed = scheduleScores(generateCib(seed, ['x', 'y']));
    // Node names that only differ in case prevent score sums.
    const addedOneByOne = scheduleScores(generateCib(seed, ['x', 'X']));
    assert.deepEqual(summed, addedOneByOne, `seed ${seed}`);
  }
});
