/** The conditions under which a procedure does not begin. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { Draft } from '../../core/crm-language/draft.ts';
import { applyAssumptions } from '../../core/rehearsal/node-loss.ts';
import { findReplicaProblem } from './copies.ts';
import { checkStandby } from './drain.ts';
import { planDrill } from './drill/drill.ts';
import { findTrouble, listFailureKeys, lookAhead } from './outlook.ts';
import { planProcedure } from './procedure.ts';
import { listObstacles } from './roll/roll.ts';

const IDLE = new ProcedureSite(3).readStatus();
const SERVICE = { kind: 'service', subject: 'web', node: undefined };
const ONLY_ON_B = 'location only-b web rule -inf: #uname ne b';

/** The refusals of the drill `fence b`, after the cluster has dealt with `text` and `faults`. */
function listRefusals({ text = '', faults = {}, isSettled = true, keepsQuorum = true, ...request }) {
  const draft = new Draft(applyAssumptions(IDLE, faults));
  assert.deepEqual(draft.load(text, 'update'), []);
  const input = { cib: draft.cib, now: IDLE.now };
  const { cib } = isSettled ? lookAhead(input, input.cib).status : input;
  const context = { durations: {}, keepsQuorum: () => keepsQuorum };
  return (
    planDrill({ ...input, cib }, { kind: 'fence', node: 'b', mayStop: [], ...request }, context).refusals ??
    []
  );
}

for (const [reason, situation] of [
  ['the cluster is busy', { text: 'primitive new ocf:pacemaker:Dummy', isSettled: false }],
  ['c is lost', { faults: { lostNodes: ['c'] }, isSettled: false }],
  ['b is offline', { faults: { lostNodes: ['b'] } }],
  ['fencing is disabled', { text: 'property fencing-enabled=false' }],
  ['nothing can fence b', { text: 'primitive power stonith:fence_ipmilan params pcmk_host_list=a' }],
  ['without b, the other nodes would have no quorum', { keepsQuorum: false }],
  ['web does not run afterwards', { text: ONLY_ON_B, mayStop: ['db'] }],
  ['there is no service wbe', { mayStop: ['wbe'] }],
  ['power is no service of an agent', { ...SERVICE, subject: 'power' }],
  ['a drill kills one primitive of db: name one of store$', { ...SERVICE, subject: 'db' }],
  ['store has no monitor', { ...SERVICE, subject: 'store', node: 'a' }],
  ['web is not managed', { ...SERVICE, text: 'rsc_defaults is-managed=false' }],
  ['web has a failure', { ...SERVICE, faults: { failedResources: ['web@b'] } }],
])
  test(`a drill is refused: ${reason}`, () =>
    assert.match(listRefusals(situation).join(), new RegExp(`^${reason}`)));

for (const [subject, text] of [
  ['the cluster', 'property maintenance-mode=true'],
  ['b', 'node 2: b attributes maintenance=on'],
])
  test(`a drill is refused: ${subject} is in maintenance`, async () => {
    const site = new ProcedureSite();
    site.cluster.configure(text);
    assert.match(
      (await site.crm('cluster drill fence b')).errors,
      new RegExp(`${subject} is in maintenance`),
    );
  });

test('a drill may stop a service that --may-stop names', () =>
  assert.deepEqual(listRefusals({ text: ONLY_ON_B, mayStop: ['web'] }), []));

test('a crash of pacemakerd needs no fencing unless it is repeated', () => {
  const crash = { kind: 'daemon', subject: 'pacemakerd', text: 'property fencing-enabled=false' };
  assert.deepEqual(listRefusals(crash), []);
  assert.match(listRefusals({ ...crash, repeats: true }).join(), /fencing is disabled/);
  assert.match(listRefusals({ ...crash, subject: 'corosync' }).join(), /fencing is disabled/);
});

for (const [reason, facts] of [
  ['n2 is offline', { nodes: { n1: 'online', n2: 'offline' } }],
  ['web is not running; repair it, or stop it', { resources: formatPrimitive('web') }],
])
  test(`a roll is refused: ${reason}`, () => {
    assert.deepEqual(listObstacles(readStatedCluster(facts), ['n1', 'n2']), [reason]);
  });

test('a roll is refused: a service awaits its first probes', () => {
  const status = { ...readStatedCluster({ resources: formatPrimitive('web') }), hasOwnStatus: true };
  assert.deepEqual(listObstacles(status, ['n1']), ['web may be down']);
});

test('a roll is refused: a replica has failed', () => {
  const draft = new Draft(applyAssumptions(IDLE, { failedResources: ['store@a'] }));
  draft.load('rsc_defaults migration-threshold=1', 'update');
  assert.deepEqual(listObstacles(lookAhead(IDLE, draft.cib).status, ['b']), ['store has failed on a']);
});

test('a failure from which a service has recovered does not prevent a roll', () => {
  const { status } = lookAhead(IDLE, applyAssumptions(IDLE, { failedResources: ['web@b', 'store@a'] }));
  assert.equal(status.failures.length, 2);
  assert.deepEqual(listObstacles(status, ['a', 'b', 'c']), []);
});

const readClone = history =>
  readStatedCluster({ resources: `<clone id="db">${formatPrimitive('store')}</clone>`, history });

test('a node without the software of a clone does not prevent a roll', () => {
  assert.deepEqual(listObstacles(readClone(['n1 store start', 'n2 store monitor 5']), ['n1']), []);
});

for (const [situation, text] of [
  ['another node has replaced it', 'clone db store meta promotable=true clone-max=2'],
  ['its node is in standby', 'node 1: a attributes standby=on'],
])
  test(`a failed replica does not prevent a roll if ${situation}`, () => {
    const draft = new Draft(applyAssumptions(IDLE, { failedResources: ['store@a'] }));
    assert.deepEqual(draft.load(`rsc_defaults migration-threshold=1\n${text}`, 'update'), []);
    assert.deepEqual(listObstacles(lookAhead(IDLE, draft.cib).status, ['b']), []);
  });

test('an old failure of a replica is no new trouble when its instance gets another number', () => {
  const [before, after] = ['start', 'stop'].map(operation =>
    readClone([`n1 store ${operation}`, 'n2 store start 1']),
  );
  assert.notEqual(before.failures[0].resource, after.failures[0].resource);
  assert.equal(findTrouble(after, listFailureKeys(before)), undefined);
});

function createInput(text, faults = {}) {
  const draft = new Draft(applyAssumptions(IDLE, faults));
  assert.deepEqual(draft.load(text, 'update'), []);
  return { cib: draft.cib, now: IDLE.now };
}

const TO_C = { kind: 'switchover', resource: 'web', node: 'c' };
const DRAIN = { kind: 'drain', node: 'c' };

for (const [request, reason, text, faults] of [
  [TO_C, 'c is offline', '', { lostNodes: ['c'] }],
  [TO_C, 'c is in standby', 'node 3: c attributes standby=on'],
  [TO_C, 'c is in maintenance', 'node 3: c attributes maintenance=on'],
  [{ ...TO_C, resource: 'db' }, 'db has no replica on c', 'location l db -inf: c'],
  [{ ...DRAIN, node: 'z' }, 'there is no node z', ''],
  [DRAIN, 'c is in maintenance, so no service would move', 'node 3: c attributes maintenance=on'],
])
  test(`a ${request.kind} is refused: ${reason}`, () => {
    assert.deepEqual(planProcedure(createInput(text, faults), request).refusals, [reason]);
  });

test('a drain counts the votes again before its standby, unless the cluster ignores the quorum', () => {
  const request = { ...DRAIN, keepsQuorum: false };
  assert.match(checkStandby(IDLE, IDLE, request, { holds: [], standbyNode: 'c' }).join(), /no quorum/);
  assert.deepEqual(planProcedure(createInput('property no-quorum-policy=ignore'), request).refusals, []);
});

test('a replica is promoted only if it is healthy, and has a score where others have one', () => {
  const find = (replica, primary) =>
    findReplicaProblem(
      {
        id: 'db',
        copies: [
          { node: 'a', ...primary },
          { node: 'b', isHealthy: true, ...replica },
        ],
      },
      'b',
    );
  assert.match(find({ isHealthy: false, score: 5 }), /has failed/);
  assert.match(find({}, { score: 5 }), /no positive promotion score/);
  assert.equal(find({}), undefined);
});
