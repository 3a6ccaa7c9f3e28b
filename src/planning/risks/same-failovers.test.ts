import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { applyAssumptions } from '../../core/rehearsal/node-loss.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { listChangedObjects } from '../base/intents.ts';
import { Planner } from '../planner.ts';
import { hasSameFailovers } from './same-failovers.ts';

const now = instant(Date.UTC(2030, 0, 1));
const web = (rest: string): string => `primitive web Dummy ${rest} op monitor interval=10s`;
const BASE = `node 1: n1; node 2: n2; property cluster-infrastructure=corosync
primitive power stonith:fence_x; ${web('params fake=a')}; location home web 10: n1`;

const start = (text = '') => startOnPaper(`${BASE}; ${text}`.replaceAll(';', '\n'), now);

function isSpared(cib: XmlElement, change: string): boolean {
  const changed = load(cib, change);
  const settleAt = (document: XmlElement) => settle({ cib: document, now }).status;
  return hasSameFailovers(listChangedObjects(cib, changed), settleAt(changed), () => settleAt(cib));
}

for (const [title, before, change] of [
  ['another parameter', '', web('params fake=b')],
  ['a longer timeout', '', `${web('params fake=a')} timeout=60s`],
  ['another parameter of a member of a group', 'group site web', web('params fake=b')],
])
  test(`${title} needs no rehearsal`, () => assert.equal(isSpared(start(before).cib, change), true));

const withTwoValues = (head: string, rest = ''): readonly string[] => [`${head}=a ${rest}`, `${head}=b`];

for (const [title, before, change] of [
  ['a meta attribute', '', web('params fake=a meta requires=nothing')],
  ['the reaction to a failure', '', `${web('params fake=a')} on-fail=block`],
  ['a parameter and a constraint', '', `${web('params fake=b')}; location home web 20: n1`],
  ['a parameter of a fence device', '', 'primitive power stonith:fence_x params delay=5'],
  ['a parameter of a remote node', ...withTwoValues('primitive far ocf:pacemaker:remote params server')],
  ['a parameter of ping', ...withTwoValues('primitive ping ocf:pacemaker:ping params host_list')],
  ['a parameter of a clone', ...withTwoValues('primitive db Dummy params fake', '; clone all db')],
])
  test(`a change of ${title} is rehearsed`, () => assert.equal(isSpared(start(before).cib, change), false));

test('a parameter that another resource refers to is rehearsed', () => {
  const { cib } = start('primitive db Dummy params $id-ref=web-instance_attributes');
  assert.equal(isSpared(cib, web('params fake=b')), false);
});

test('a parameter is rehearsed in a cluster with a failure', () => {
  const cib = applyAssumptions(start('primitive db Dummy op monitor interval=10s'), {
    failedResources: ['db'],
  });
  assert.equal(isSpared(cib, web('params fake=b')), false);
});

const listRisks = (cib: XmlElement, update: string): string =>
  new Planner({ cib, now })
    .plan({ update })
    .risks.map(({ message }) => message)
    .join();

test('a parameter that a rule reads is rehearsed', () => {
  const rule =
    'xml <rsc_location id="l" rsc="web"><rule id="r" score="-INFINITY"><expression id="e1" attribute="#uname" operation="eq" value="fake" value-source="param"/></rule></rsc_location>';
  assert.equal(isSpared(start(rule).cib, web('params fake=n2')), false);
});

test('the return to a parameter for which the spare node was not ready takes the failover away', () => {
  const checked = withObstacle(start(), 'web', 'n2', '/bin/a is missing');
  const { cib } = settle({ cib: load(checked.cib, web('params fake=b')), now }).status;
  assert.match(listRisks(cib, web('params fake=a')), /loss of n1: \/bin\/a is missing on n2/);
});
