import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startDc } from '../../../../../test/support/machines/lone-controller.ts';

test('a deleted resource loses its fail count before its stop, and keeps the record of the failure', () =>
  assert.deepEqual(
    startDc()
      .plan(['clear_failcount gone b', 'stop gone b after=1'])
      .take(/^(to|attribute)/),
    ['attribute delete b ^(fail-count|last-failure)-gone(#.*)?$', 'to b: lrm_invoke_all gone_stop_0'],
  ));
