/** The record of a reload replaces that of the promotion. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../../../test/support/clusters/stated-cluster.ts';
import { startMember } from '../../../../../test/support/machines/lone-controller.ts';
import { recordResult } from '../../../injection/result-record.ts';
import { readClusterStatus } from '../../../status/read-cluster-status.ts';
import { formatXml } from '../../../xml/format.ts';
import { parseXml } from '../../../xml/parse.ts';

const CLONE = `<clone id="c">${formatSet('meta_attributes', 'c', { promotable: 'true' })}${formatPrimitive('r')}</clone>`;
const historyOf = node => node.select('a', 'lrm_resource')[0];

function isPromoted(history) {
  const text = formatXml(readStatedCluster({ resources: CLONE }).cib);
  const { root } = parseXml(
    text.replace('<lrm_resources/>', `<lrm_resources>${formatXml(history)}</lrm_resources>`),
  );
  return readClusterStatus({
    cib: root,
    now: 1_700_000_000_000,
    hasOwnStatus: true,
  }).nodes[0].activeResources.some(({ role }) => role === 'Promoted');
}

for (const [title, prepare, expected] of [
  ['a promotion', node => node.run('start r').run('promote r'), true],
  ['a probe of a primary', node => node.run('monitor r op_target_rc=7', 8), true],
  ['a start', node => node.run('start r'), false],
  ['a demotion', node => node.run('promote r').run('demote r'), false],
])
  test(`the role after ${title} stays during and after each reload, also on paper`, () => {
    const node = startMember();
    node.metadata = '<resource-agent><actions><action name="reload"/></actions></resource-agent>';
    prepare(node);
    const reload = { resource: 'r', operation: 'reload', interval: 0, exitStatus: 0, expected: 0 };
    assert.equal(
      isPromoted(recordResult(historyOf(node), { ...reload, node: 'a', completedAt: 0 })),
      expected,
    );
    for (let i = 0; i < 2; i += 1) {
      assert.ok(node.order('reload r').readHistory().includes('r_last_0 reload 193'));
      assert.equal(isPromoted(historyOf(node)), expected);
      assert.equal(isPromoted(historyOf(node.finish('reload r'))), expected);
    }
    const start = { ...reload, operation: 'start', node: 'a', completedAt: 0 };
    assert.equal(isPromoted(recordResult(historyOf(node), start)), false);
    assert.equal(isPromoted(historyOf(node.run('stop r').run('start r'))), false);
  });
