import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEndless } from './systemd-restarts.ts';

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
