import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSupervisors } from './disk-holders.ts';
import { planHolderStops } from './holder-stops.ts';

const HOST_PROCESS = 99;
const ID = 'c'.repeat(64);

/** The processes 1 and 2 share a namespace. */
function plan(unit, facts = {}, { unmanagedPid = 0 } = {}) {
  const holders = [1, 2].map(pid => ({ pid, namespace: 'a', unit }));
  const { units, loose, ended } = planHolderStops(holders, {
    units: new Map([[unit, { mainPid: HOST_PROCESS, restarts: false, runsJobs: false, ...facts }]]),
    isUnmanaged: ({ pid }) => pid === unmanagedPid,
  });
  return { units, terminated: loose.map(({ pid }) => pid), ended: ended.map(({ pid }) => pid) };
}

const BY_SYSTEMD = { units: ['backup.service'], terminated: [], ended: [1, 2] };
const BY_SIGNAL = { units: [], terminated: [1, 2], ended: [1, 2] };
const SPARED = { units: [], terminated: [], ended: [] };

test('a unit whose main process keeps the disk is stopped', () => {
  assert.deepEqual(plan('backup.service', { mainPid: 1 }), BY_SYSTEMD);
});

test('a unit that would start its container again is stopped', () => {
  assert.deepEqual(plan('backup.service', { restarts: true }), BY_SYSTEMD);
});

test('a unit that runs the jobs of others continues', () => {
  assert.deepEqual(plan('cron.service', { restarts: true, runsJobs: true }), BY_SIGNAL);
  assert.deepEqual(plan('user@1000.service'), BY_SIGNAL);
});

test('a daemon of the cluster is spared, but not a service that an agent has started', () => {
  assert.deepEqual(plan('pacemaker-web.service', { mainPid: 1 }), SPARED);
  assert.deepEqual(plan('pacemaker-execd.service', { restarts: true }), BY_SIGNAL);
});

test('an unmanaged resource is spared with its whole namespace', () => {
  assert.deepEqual(plan('backup.service', { mainPid: 1 }, { unmanagedPid: 2 }), SPARED);
});

test("the control group names the host's unit and the container, but no unit inside these", () => {
  const podman = { runtime: 'podman', id: ID };
  for (const [groups, unit, container] of [
    ['0::/system.slice/system-job.slice/job@1.service/payload\n', 'job@1.service'],
    ['3:cpu:/other.service\n1:name=systemd:/system.slice/job.service\n', 'job.service'],
    ['0::/user.slice/user-9.slice/user@9.service/app.slice/job.service\n', 'user@9.service'],
    [`0::/machine.slice/libpod-${ID}.scope/system.slice/nginx.service\n`, undefined, podman],
    [`0::/system.slice/job.service/libpod-payload-${ID}\n`, 'job.service', podman],
    [`0::/system.slice/docker-${ID}.scope\n`, undefined, { runtime: 'docker', id: ID }],
    [`0::/machine.slice/libpod-conmon-${ID}.scope\n`],
  ])
    assert.deepEqual(parseSupervisors(groups), { unit, container }, groups);
});
