import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  attachesStorage,
  isEndless,
  mayControlService,
  mayDetachWorker,
  mayHaveOuterWorker,
  mayHoldClaim,
  mayScriptMount,
  measureLifeMs,
} from './systemd-traits.ts';

const PATIENT = { restart: 'always', pauseUs: 5e6, intervalUs: 10e6, burst: 5, hasExceptions: false };

for (const [settings, change, expected] of [
  ['Restart=always and RestartSec=5', {}, true],
  ['Restart=on-failure and RestartSec=2', { restart: 'on-failure', pauseUs: 2e6 }, true],
  ['StartLimitIntervalSec=0', { pauseUs: 1e5, intervalUs: 0 }, true],
  ['StartLimitBurst=0', { pauseUs: 1e5, burst: 0 }, true],
  ["the default pause, like Debian's Redis", { pauseUs: 1e5 }, false],
  ["Restart=on-abnormal, like Debian's MariaDB", { restart: 'on-abnormal' }, false],
  ['StartLimitIntervalSec=60', { intervalUs: 60e6 }, false],
  ['RestartPreventExitStatus=', { hasExceptions: true }, false],
])
  test(`systemd ${expected ? 'never gives' : 'can give'} up on a unit with ${settings}`, () =>
    assert.equal(isEndless({ ...PATIENT, ...change }), expected));

test('a unit attaches storage if a command runs such a program', () => {
  for (const line of [
    '/bin/mount /dev/sdb /srv',
    'sh -c mountpoint -q /srv || mount /srv',
    'umount /srv',
    '/sbin/vgchange -ay data',
  ])
    assert.equal(attachesStorage([{ line }]), true, line);
  for (const line of ['/opt/shop --amount 3', '/opt/shop --mount-path /api', 'mountpoint -q /srv'])
    assert.equal(attachesStorage([{ line }]), false, line);
});

test('only a pair of commands around the service may hold a disk', () => {
  for (const setting of ['ExecStop', 'ExecStopPost'])
    assert.equal(mayHoldClaim([{ setting: 'ExecStartPre' }, { setting, line: 'volume down' }]), true);
  assert.equal(
    mayHoldClaim([{ setting: 'ExecStartPre' }, { setting: 'ExecStop', line: '/bin/kill $MAINPID' }]),
    false,
  );
  assert.equal(mayHoldClaim([{ setting: 'ExecStartPre' }, { setting: 'ExecStart' }]), false);
});

test('a script may mount if it includes another one, and has a trap', () => {
  assert.equal(mayScriptMount('. ./volumes.sh\nup\ntrap down TERM'), true);
  assert.equal(mayScriptMount('. /etc/default/shop\nexec shop'), false);
  assert.equal(mayScriptMount('trap exit TERM\n./shop'), false);
});

test('a command may leave a worker if it opens a session, or starts a unit or a container', () => {
  for (const line of [
    '/bin/su - app -c work',
    'runuser -l app',
    'systemctl --no-block start work',
    'docker-compose up',
    'systemd-run work',
  ])
    assert.ok(mayDetachWorker(line), line);
  for (const line of ['runuser -u app work', 'systemctl is-active db', '/usr/bin/gosu app work'])
    assert.ok(!mayDetachWorker(line), line);
});

test('a stop command keeps a short-lived unit only if it names a worker outside', () => {
  const keeps = (line, scripts = [], isShortLived = true) =>
    mayHaveOuterWorker([{ setting: 'ExecStop', line }], scripts, { isShortLived });
  assert.ok(!keeps('shop quit'));
  assert.ok(keeps('shop quit', [], false));
  assert.ok(keeps('shop quit', ['docker stop shop']));
  for (const line of ['systemctl stop worker', 'lxc-stop shop']) assert.ok(keeps(line), line);
});

test('the journal has the end of a unit that systemd has unloaded', async () => {
  const measure = text =>
    measureLifeMs(
      { readNumber: async () => 0 },
      {},
      { startedAtMs: 1000, lines: [{ text, timeMs: 1500, isFromSystemd: true }] },
    );
  assert.equal(await measure('shop.service: Deactivated successfully.'), 500);
  assert.ok((await measure('Started shop.service.')) > 2000);
});

test('a command controls another service if it starts or stops one', () => {
  for (const line of [
    '/bin/systemctl start db',
    'service db restart',
    '/etc/init.d/page stop',
    'pg_ctlcluster 15 main start',
  ])
    assert.ok(mayControlService(line), line);
  for (const line of ['systemctl is-active db', 'npm start', 'start-stop-daemon --stop'])
    assert.ok(!mayControlService(line), line);
});
