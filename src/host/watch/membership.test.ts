import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replaceInFs } from '../../../test/support/hosts/service-host.ts';
import { isInOtherUnit, omitShared, selectMembers } from './membership.ts';
import { identify } from './process-census.ts';
import { computeMark, findMarkInEnvironment } from './process-mark.ts';

/** No real process has such an id. */
const FIRST_PID = 5_000_000;
const [OWN, OTHER] = [1n, 2n];

/** `under` is the label of the parent. */
function createProcesses(table) {
  const labels = Object.keys(table);
  return labels.map((label, i) => ({
    ...{ label, name: label, pid: FIRST_PID + i, startTime: '100', terminal: 0 },
    parent: FIRST_PID + labels.indexOf(table[label].under),
    ...table[label],
  }));
}

const listLabels = entries => entries.map(({ label }) => label).join(' ');
const CRASHED = { pid: FIRST_PID + 99, startTime: '100', image: 'x' };

for (const [title, table, expected, recorded = []] of [
  [
    'the descendants of a marked process are members, and its parent is none',
    { shell: {}, main: { under: 'shell', mark: OWN }, worker: { under: 'main' }, job: { under: 'worker' } },
    'main worker job',
  ],
  [
    'a process with the mark of another resource is no member, nor is its child',
    { main: { mark: OWN }, guest: { under: 'main', mark: OTHER }, job: { under: 'guest' } },
    'main',
  ],
  [
    'a process with the id of a recorded one is no member',
    { stranger: {} },
    '',
    [{ pid: FIRST_PID, startTime: '99' }],
  ],
  [
    'a process with the start time of a recorded one is no member',
    { stranger: {} },
    '',
    [{ ...CRASHED, image: undefined }],
  ],
  [
    'a fork of a crashed process is a member, and another program is none',
    { fork: { image: 'x' }, stranger: { image: 'y' } },
    'fork',
    [CRASHED],
  ],
  [
    'the server of which a recorded process was a fork is no member, nor are its other forks',
    { server: { image: 'x', startTime: '99' }, fork: { image: 'x', under: 'server' } },
    '',
    [CRASHED],
  ],
  [
    'of an ssh server without PAM, only the listener is a member',
    {
      sshd: { mark: OWN },
      tunnel: { name: 'sshd', under: 'sshd' },
      'sshd-session': { under: 'sshd' },
      bash: { under: 'sshd-session' },
    },
    'sshd',
  ],
  [
    'an ssh session that has outlived its listener is no member',
    { sshd: { mark: OWN }, bash: { under: 'sshd' } },
    '',
  ],
])
  test(title, () => assert.equal(listLabels(selectMembers(createProcesses(table), OWN, recorded)), expected));

test('the program of another resource is shared, with its child and its supervisor', () => {
  const members = createProcesses({
    guest: { under: 'supervisor' },
    job: { under: 'guest' },
    supervisor: {},
    own: { under: 'supervisor' },
  });
  assert.equal(listLabels(omitShared(members, [], new Set([identify(members[0])]))), 'own');
});

test('only the variables of a start by the executor give a mark', () => {
  const start = ['HA_RSCTMP=/state', 'OCF_RESOURCE_INSTANCE=web', 'PCMK_service=pacemaker-execd'];
  const find = variables => findMarkInEnvironment(variables.join('\0'));
  assert.equal(find(start), computeMark('/state', 'web'));
  assert.equal(find([...start, 'OCF_RESKEY_CRM_meta_interval=10000']), undefined);
  for (const [i, missing] of start.entries()) assert.equal(find(start.toSpliced(i, 1)), undefined, missing);
});

test('without random addresses, no process counts as a fork', () => {
  const processes = createProcesses({ shell: { image: 'y' }, stranger: { under: 'shell' } });
  assert.deepEqual(selectMembers(processes, OWN, [{ ...CRASHED, image: undefined }]), []);
});

test('neither the unit of the executor nor the scope of a session is another unit', context => {
  const groups = {
    [process.pid]: 'executor.service',
    [FIRST_PID]: 'session-1.scope',
    [FIRST_PID + 1]: 'cron.service',
  };
  replaceInFs(context, 'readFileSync', path => `0::/system.slice/${groups[path.split('/')[2]]}\n`);
  assert.deepEqual(
    Object.keys(groups)
      .filter(pid => isInOtherUnit({ pid }))
      .map(pid => groups[pid]),
    ['cron.service'],
  );
});
