import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { runToolOnCib } from '../../../test/support/data/run-tool-on-cib.ts';
import { formatXml } from '../../core/xml/format.ts';
import { tool } from '../crm-resource.ts';

for (const [secondLine, meta, event] of [
  ['ip is running on n1', '', {}],
  ['but only in part, without web', 'meta target-role=Stopped', {}],
  ['but only by the last report of n1, which does not answer', '', { nodesFailed: ['n1'] }],
] as const)
  test(`"Resource site is running" continues with "${secondLine}"`, async () => {
    const running = `primitive ip Dummy; primitive web Dummy ${meta}; group site ip web`;
    const { out } = await runToolOnCib(
      tool,
      formatXml(runScenario({ running, event }).status.cib),
      '--why',
      '-r',
      'site',
    );
    assert.deepEqual(out.split('\n', 2), ['Resource site is running', `  ${secondLine}`]);
  });

const SITE = 'primitive ip Dummy; primitive web Dummy op monitor interval=10s; group site ip web';
const markAsOwn = (xml: string) => xml.replaceAll('<node_state ', '<node_state incarnation="boot/1" ');

for (const [words, scenario] of [
  ['running', {}],
  ['running, but only in part, without web', { event: { operations: ['web_monitor_10000@n1=7'] } }],
  [
    'running, but may be partly stopped: a stop has failed',
    { change: 'property stonith-enabled=false', event: { operations: ['web_stop_0@n1=1'] } },
  ],
  [
    'running, but only by its last known state: no monitor runs in maintenance',
    { change: 'property maintenance-mode=true' },
  ],
  ['running, but without a primary', { running: 'primitive db Dummy; clone site db meta promotable=true' }],
  [
    'running, but without a primary, and only by its last known state: no monitor runs in maintenance',
    {
      running: 'primitive db Dummy; clone site db meta promotable=true',
      change: 'property maintenance-mode=true',
    },
  ],
  [
    'not running, but only as far as this partition can tell',
    { running: '', change: SITE, event: { quorum: false, nodesFailed: ['n2'] } },
  ],
] as const)
  test(`the answer for a status of this product begins with "Resource site is ${words}"`, async () => {
    const { status } = runScenario({ running: SITE, ...scenario, edit: markAsOwn });
    const { out } = await runToolOnCib(tool, formatXml(status.cib), '--why', '-r', 'site');
    assert.equal(
      /^.*(?:\n {2}but .*)?/.exec(out)[0],
      `Resource site is ${words.replace(', but', '\n  but')}`,
    );
  });

test('before the first election, no node is said to need a fencing', async () => {
  const xml = formatXml(runScenario({ running: SITE }).status.cib)
    .replace(/<status>.*<\/status>/s, '<status/>')
    .replace(/ dc-uuid="\w*"/, '');
  const { out } = await runToolOnCib(tool, xml, '--why', '-r', 'site');
  assert.match(out, /No node has joined a DC yet/);
  assert.doesNotMatch(out, /fenc/);
});
