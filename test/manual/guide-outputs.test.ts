/**
 * Runs the configuration of a guide in the simulator, and compares the blocks that follow `<!-- simulated: STEP -->`. The times of
 * a simulation are invented, so the blocks have none. After a change of an output, run this file with UPDATE_EXPECTED=1.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { element } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { describeRecord } from '../../src/crmsh/history/record.ts';
import { formatIncident } from '../../src/crmsh/history/story-text.ts';
import { applyChange } from '../../src/planning/change.ts';
import { createCib } from '../../src/playground/example.ts';
import { readCib } from '../../src/sim/steered-cluster.ts';
import { tool as crmMon } from '../../src/tools/crm-mon.ts';
import { ScenarioCluster } from '../support/clusters/scenario-cluster.ts';
import { runToolOnCib } from '../support/data/run-tool-on-cib.ts';
import { formatNodes, listChanges } from './guides.ts';
import { PAGES, ROOT, readPage } from './pages.ts';

const BLOCK = /^(<!-- simulated: (.*) -->\n```text\n)([^`]*)(?=^```$)/gm;
const SETTLING_MS = 40_000;

/** The guides with such blocks, and for each node the attributes that the real agents would set. */
const GUIDES: Readonly<Record<string, readonly string[]>> = {
  'operating/drbd.md': ['master-drbd=10000 pingd=1', 'master-drbd=1000 pingd=1'],
  'operating/recipes.md#redis': [
    'master-redis-server=1000',
    'master-redis-server=100',
    'master-redis-server=100',
  ],
  'operating/recipes.md#virtual-machines': [],
  'operating/two-sites.md': [],
};

/** The fence device stays on node2, which outlives each fault. */
const FENCING = 'primitive power stonith:fence_apc\nlocation power-home power inf: node2';

function startCluster(page: string, attributes: readonly string[]): ScenarioCluster {
  const nodes = attributes.map((values, i) => `node ${i + 1}: node${i + 1} attributes ${values}`);
  let cib = createCib(formatNodes(Math.max(nodes.length, 2)));
  for (const update of [...nodes, FENCING, ...listChanges(page)]) ({ cib } = applyChange(cib, { update }, 0));
  const cluster = new ScenarioCluster(1, cib);
  cluster.run(SETTLING_MS);
  return cluster;
}

function setTicket(cluster: ScenarioCluster, id: string, granted: string): void {
  const input = element('status', {}, [element('tickets', {}, [element('ticket_state', { id, granted })])]);
  const request = { kind: 'cib', operation: 'modify', section: 'status', input } as const;
  assert.ok(cluster.request(cluster.node('node2'), request, 'hacluster', 'crm_ticket').ok);
}

const INCIDENTS: Readonly<Record<string, (cluster: ScenarioCluster, subject: string) => void>> = {
  lose: (cluster, node) => cluster.destroy(node),
  grant: (cluster, ticket) => setTicket(cluster, ticket, 'true'),
  revoke: (cluster, ticket) => setTicket(cluster, ticket, 'false'),
};

async function readStatus(cluster: ScenarioCluster): Promise<string> {
  const cib = formatXml(readCib(cluster.node('node2')));
  const { out } = await runToolOnCib(crmMon, cib, '-1', '--exclude=all', '--include=resources,tickets');
  return out.replaceAll('\t', ' ');
}

/** Also leaves out the notifications, since a story has only the slow ones. */
function readStory(cluster: ScenarioCluster, step: string): string {
  const [verb, subject] = step.split(' ');
  const from = cluster.node('node2').clock();
  INCIDENTS[verb](cluster, subject);
  cluster.run(SETTLING_MS);
  const { incidents } = describeRecord(cluster.readEvents('node2'), { from });
  return incidents
    .map(incident => formatIncident({ ...incident, absences: [], inputs: [] }))
    .join('')
    .replace(/^(?:\w|.* notification ).*\n| \([\d.]+ m?s\)/gm, '')
    .replace(/\d\d:\d\d:\d\d/g, '…');
}

/** The order of parallel actions depends on random numbers, which each new message changes. */
const listLines = (block: string): readonly string[] =>
  block
    .replace(/^ {2}done/m, '      ')
    .replace(/(?<=it ran ).*/, names => names.split(', ').sort().join())
    .split('\n')
    .sort();

for (const [link, attributes] of Object.entries(GUIDES))
  test(`${link} shows the status and the stories of its configuration`, async () => {
    const guide = readPage(link);
    const cluster = startCluster(guide, attributes);
    const blocks: string[] = [];
    for (const [, head, step, expected] of guide.matchAll(BLOCK)) {
      const actual = step === 'status' ? await readStatus(cluster) : readStory(cluster, step);
      if (!process.env.UPDATE_EXPECTED) assert.deepEqual(listLines(actual), listLines(expected));
      blocks.push(head + actual);
    }
    const [path] = link.split('#');
    if (process.env.UPDATE_EXPECTED)
      writeFileSync(
        join(ROOT, 'docs', path),
        readPage(path).replace(guide, () => guide.replace(BLOCK, () => blocks.shift())),
      );
  });

test('these guides have all simulated blocks of the manual', () => {
  const countBlocks = (texts: Iterable<string>) => [...texts].join('\n').match(BLOCK)?.length;
  assert.equal(countBlocks(Object.keys(GUIDES).map(readPage)), countBlocks(PAGES.values()));
});
