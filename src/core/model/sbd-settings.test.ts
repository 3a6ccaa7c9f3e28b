import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readSbdSettings } from './sbd-settings.ts';

test('missing and empty variables have the defaults of sbd', () => {
  const defaults = { watchdogTimeout: 5000, watchesPacemaker: true, isSynchronized: true, disks: [] };
  assert.deepEqual(readSbdSettings({}), defaults);
  assert.deepEqual(
    readSbdSettings({ SBD_PACEMAKER: ' ', SBD_WATCHDOG_TIMEOUT: '', SBD_DEVICE: '' }),
    defaults,
  );
});

test('an option in SBD_OPTS overrides its variable', () => {
  const variables = { SBD_WATCHDOG_TIMEOUT: '1min', SBD_PACEMAKER: 'no', SBD_DEVICE: '/dev/a; /dev/b;' };
  assert.deepEqual(readSbdSettings(variables), {
    watchdogTimeout: 60_000,
    watchesPacemaker: false,
    isSynchronized: false,
    disks: ['/dev/a', '/dev/b'],
  });
  assert.deepEqual(readSbdSettings({ ...variables, SBD_OPTS: '-n node-1 -vP130 -d /dev/c' }), {
    nodeName: 'node-1',
    watchdogTimeout: 30_000,
    watchesPacemaker: true,
    isSynchronized: true,
    disks: ['/dev/c'],
  });
  for (const options of ['-PP', '-P -W -P'])
    assert.ok(!readSbdSettings({ SBD_OPTS: options }).watchesPacemaker);
});
