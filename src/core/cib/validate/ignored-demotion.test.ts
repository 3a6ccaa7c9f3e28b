import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyChange } from '../../../planning/change.ts';
import { checkOptions } from '../../crm-language/check-options.ts';
import { listObjects } from '../../crm-language/objects.ts';
import { emptyCib } from '../empty.ts';
import { checkSemantics } from './semantics.ts';

test('crm_verify and the shell warn if a failed demotion would be ignored', () => {
  const MONITOR = 'op monitor interval=5s role=Promoted on-fail=ignore';
  for (const [operations, count] of [
    ['op demote interval=0 on-fail=ignore', 1],
    ['op demote interval=0 on-fail=restart', 0],
    [`${MONITOR} op demote interval=0 timeout=20s`, 0],
  ]) {
    const cib = applyChange(emptyCib(), { text: `primitive db ocf:pacemaker:Stateful ${operations}` }, 0).cib;
    for (const findings of [checkSemantics(cib), checkOptions(listObjects(cib))])
      assert.equal(
        findings.filter(({ message }) => message.includes('two promoted')).length,
        count,
        operations,
      );
  }
});
