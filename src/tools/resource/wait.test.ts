import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEEDS, RUNNING, TRYING } from '../../../test/support/clusters/paper-healing.ts';
import { element } from '../../core/xml/element.ts';
import { queryActivity } from './wait.ts';

const BUSY_DC = {
  request: async () => ({ ok: true }),
  requestOutput: async () => element('controller', { state: 'S_TRANSITION_ENGINE', dc: 'a' }),
};

for (const [title, cib, isIdle] of [
  ['ends during an attempt', TRYING, true],
  ['continues during an attempt that a move depends on', NEEDS['the move of a neighbour'](TRYING), false],
  ['continues during any other transition', RUNNING, false],
])
  test(`on the DC, --wait ${title}`, async () =>
    assert.equal((await queryActivity(BUSY_DC, cib)).isIdle, isIdle));
