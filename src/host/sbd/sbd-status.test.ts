import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { SbdStatus } from './sbd-status.ts';

test('without sbd, all processes are listed only once; a later sbd is found by its pid file', context => {
  let now = 0;
  const files: Record<string, string> = {};
  context.mock.method(performance, 'now', () => now);
  const listing = context.mock.method(fs, 'readdirSync', () => []);
  context.mock.method(fs, 'readFileSync', path => files[path] ?? '');
  syncBuiltinESMExports();
  try {
    const status = new SbdStatus({ SBD_WATCHDOG_TIMEOUT: '7' });
    for (; now < 600_000; now += 60_000) assert.equal(status.readWatchdogTimeout(), undefined);
    Object.assign(files, {
      '/run/sbd.pid': '  42\n',
      '/proc/42/comm': 'sbd\n',
      '/proc/42/cmdline': 'sbd: inquisitor',
    });
    assert.equal(status.readWatchdogTimeout(), 7000);
    assert.equal(listing.mock.callCount(), 1);
  } finally {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  }
});

test('hidepid is named only on a host on which sbd has started', context => {
  const files = { '/proc/mounts': 'proc /proc proc rw,hidepid=invisible 0 0\n' };
  context.mock.method(process, 'getuid', () => 110);
  context.mock.method(fs, 'readFileSync', path => files[path] ?? '');
  syncBuiltinESMExports();
  try {
    assert.equal(new SbdStatus({}).explainAbsence(), undefined);
    files['/run/sbd.pid'] = '42';
    assert.match(new SbdStatus({}).explainAbsence(), /hidepid=invisible/);
  } finally {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  }
});
