import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { readStatedCluster } from '../../../../test/support/clusters/stated-cluster.ts';
import {
  createHost,
  HOSTS,
  N1,
  N2,
  N3,
  ONLINE,
  observe,
  WITHOUT_N3,
} from '../../../../test/support/hosts/setup-facts.ts';
import { schedule } from '../../../core/scheduler/schedule.ts';
import { waitFor } from '../decision.ts';
import type { HostState } from './facts.ts';
import { decideServices, findDanger, findStopObstacle } from './service-steps.ts';
import { AWAIT_ONLINE, awaitOnline, START } from './units.ts';

test('a stop that would cost the quorum continues only if the administrator has confirmed that', () => {
  const now = observe({ hosts: WITHOUT_N3 });
  const goal = { verb: 'stop', all: HOSTS, selected: [N2], first: observe() } as const;
  const peers = { quorate: [], mayRun: true };
  assert.match(decideServices(now, goal, peers)?.lines.join(), /all services would stop/);
  assert.equal(decideServices(now, { ...goal, first: now }, peers)?.kind, 'act');
  assert.match(findDanger(now, { ...goal, verb: 'restart' }) ?? '', /all services would stop/);
  assert.match(findDanger(now, { ...goal, selected: [N1, N2] }) ?? '', /all services would stop/);
});

test('Corosync does not stop under an unmanaged DLM', () => {
  const findObstacle = (isManaged: boolean) => {
    const { cib, now } = startOnPaper(
      'node 1: n1\nprimitive dlm ocf:pacemaker:controld\nproperty fencing-enabled=false',
      ONLINE.now,
    );
    const { status } = schedule({ cib: load(cib, `rsc_defaults is-managed=${isManaged}`), now });
    const first = observe({ hosts: [{ ...N1, hasDlm: true }], status });
    return findStopObstacle(first, { verb: 'stop', all: [N1], selected: [N1], first });
  };
  assert.equal(findObstacle(true), undefined);
  assert.match(findObstacle(false) ?? '', /DLM would continue on n1/);
});

test('a start does not stop a node that runs already', () =>
  assert.equal(
    decideServices(
      observe(),
      { verb: 'start', all: HOSTS, selected: [N1], first: observe() },
      { quorate: [] },
    ),
    undefined,
  ));

test('a node is not started successfully before its cluster has quorum', () =>
  assert.equal(awaitOnline(observe({ status: readStatedCluster({ quorate: false }) }), [N1])?.kind, 'wait'));

const ALONE = { quorate: [], mayRun: false };
const withoutQuorum = (host: HostState) => ({ ...host, votes: { ...host.votes, isQuorate: false } });

/** Corosync's default times give a ring 8 s. */
for (const [title, verb, count, peers, activity, seconds, end] of [
  [
    'a minority beside hosts that may run',
    'start',
    1,
    { ...ALONE, mayRun: true },
    'the quorum',
    8,
    undefined,
  ],
  ['a majority', 'start', 2, ALONE, 'the quorum', 20, undefined],
  ['all nodes', 'start', 3, ALONE, AWAIT_ONLINE, 180, 'stop'],
  ['a node beside a quorum', 'start', 1, { ...ALONE, quorate: [N2] }, AWAIT_ONLINE, 180, 'stop'],
  ['a node that had a quorum', 'restart', 1, ALONE, AWAIT_ONLINE, 180, 'stop'],
] as const)
  test(`the ${verb} of ${title} waits ${seconds} s for the quorum, and then ${end ? 'fails' : 'succeeds'}`, () => {
    const hosts = HOSTS.slice(0, count).map(withoutQuorum);
    const now = observe({ hosts, status: readStatedCluster({ quorate: false }) }, START);
    const goal = { verb, all: HOSTS, selected: hosts, first: observe() };
    const decideAfter = (waited: number) =>
      decideServices({ ...now, waitedMs: new Map([[activity, waited * 1000]]) }, goal, peers);
    assert.partialDeepStrictEqual(decideAfter(seconds - 1), waitFor(activity));
    assert.equal(decideAfter(seconds + 1)?.kind, end);
  });

test('the start of the first node does not wait for a quorum', () => {
  const now = observe({ hosts: [withoutQuorum(N1)], status: readStatedCluster({ quorate: false }) }, START);
  assert.equal(
    decideServices(now, { verb: 'start', all: HOSTS, selected: [N1], first: now }, ALONE),
    undefined,
  );
});

for (const [verb, peers] of [
  ['start', { ...ALONE, missing: { stopped: [N3], silent: [] } }],
  ['restart', ALONE],
] as const)
  test(`a ${verb} of some hosts without a quorum waits 20 s until they have met`, () => {
    const decide = (linked: HostState[], waitedMs = 0) => {
      const hosts = linked.map(host => (host.votes ? withoutQuorum(host) : host));
      const now = observe({ hosts, status: undefined }, START);
      const waits = new Map([
        ['the quorum', 30_000],
        ['the started nodes to meet', waitedMs],
      ]);
      return decideServices(
        { ...now, waitedMs: waits },
        { verb, all: HOSTS, selected: hosts, first: now },
        peers,
      );
    };
    const apart = [createHost(1, [1]), createHost(2, [2])];
    assert.partialDeepStrictEqual(decide(apart, 19_000), waitFor('the started nodes to meet'));
    assert.equal(decide(apart, 21_000), undefined);
    assert.equal(decide([createHost(1, [1, 2]), createHost(2, [2])])?.kind, 'wait');
    assert.equal(decide([createHost(1, [1, 2]), createHost(2, [1, 2])]), undefined);
    assert.equal(decide([{ ...N1, votes: undefined }]), undefined);
  });

test('the stop of Corosync can cost the others their quorum after pacemakerd has stopped', () => {
  const hosts = [WITHOUT_N3[0], { ...WITHOUT_N3[1], activeUnits: ['corosync'], stoppedUnits: ['pacemaker'] }];
  const goal = { verb: 'stop', all: HOSTS, selected: [N2], first: observe() } as const;
  assert.match(findDanger(observe({ hosts }), goal) ?? '', /all services would stop/);
});
