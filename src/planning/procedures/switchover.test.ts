import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { beginSwitchover } from './switchover.ts';

const now = instant(Date.UTC(2026, 0, 1));
const GROUP = `node 1: a\nnode 2: b\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=1
primitive disk ocf:pacemaker:Dummy\nprimitive web ocf:pacemaker:Dummy\ngroup site disk web`;

for (const nodes of [['b'], ['a', 'b']])
  test(`the refusal for a group names its last member, which has failed on ${nodes.join(' and ')}`, () => {
    const draft = new CibDraft(startWithDc(GROUP, now));
    for (const node of nodes) draft.setTransientAttribute(node, 'fail-count-web#start_0', 'INFINITY');
    const input = { cib: settle({ cib: draft.toCib(), now }).status.cib, now };
    const begun = beginSwitchover(input, schedule(input), {
      kind: 'switchover',
      resource: 'site',
      node: 'b',
    });
    assert.match(begun.refusals.join(), /^site cannot run on b: .*web has failed/);
  });

for (const [statement, expected] of [
  ['', /^all serves on several nodes/],
  ['location off all -inf: b', /^all is configured for several nodes/],
  ['property stop-all-resources=true', /^all is not running/],
] as const)
  test(`the refusal for a clone matches its instances: ${expected.source}`, () => {
    const input = { cib: startWithDc(`${GROUP}\nclone all site\n${statement}`, now), now };
    const begun = beginSwitchover(input, schedule(input), { kind: 'switchover', resource: 'all' });
    assert.match(begun.refusals.join(), expected);
  });

for (const [title, unready, statement, expected] of [
  ['the preferred node', [], '', 'b'],
  ['a node without an obstacle', ['b'], '', 'c'],
  ['the preferred node if each has an obstacle', ['b', 'c'], '', 'b'],
  ['the only allowed node despite its obstacle', ['b'], 'location off site -inf: c', 'b'],
] as const)
  test(`a switchover without a node chooses ${title}`, () => {
    const text = `${GROUP}\nnode 3: c\nproperty cluster-infrastructure=corosync
location home site 100: a\nlocation spare site 50: b\n${statement}`;
    let status = readClusterStatus({ cib: startWithDc(text, now), now });
    for (const node of unready) status = withObstacle(status, 'web', node, '/etc/web.env is missing');

    const input = { cib: status.cib, now };
    const begun = beginSwitchover(input, schedule(input), { kind: 'switchover', resource: 'site' });
    assert.equal(begun.request.node, expected);
  });
