import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tabulate } from '../../../test/support/data/tabulate.ts';
import { instant } from '../../core/base/time.ts';
import { parseReportTime } from './report-time.ts';

test('a number with a unit is a time before now', () => {
  const times = tabulate(['30M', '2H', '2x'], text => parseReportTime(text, instant(10_000_000)));
  assert.deepEqual(times, { '30M': 8_200_000, '2H': 2_800_000, '2x': undefined });
});
