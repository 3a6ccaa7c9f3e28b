import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../run.ts';
import { HEALING_OPERATIONS } from '../sweep/healing-operations.ts';
import { runTrial } from '../sweep/trial.ts';

for (const [name, operation] of Object.entries(HEALING_OPERATIONS)) {
  test(`${name}: all services return, and only the brake needs a person`, () => {
    const { violation, allowances, steps } = runTrial({ ...operation, selfHeal: true }, []);
    assert.equal(violation, undefined);
    assert.ok(
      steps.some(step => step.startsWith('begin start')),
      'the accident has hit a service',
    );
    assert.ok(!allowances.includes('interrupting-retry'));
    assert.equal(
      allowances.includes('engaged-brake') || allowances.includes('final-failure'),
      name.startsWith('brake'),
    );
  });
}

test('seeds with self-heal settle without the cleanup', () => {
  for (const seed of [21, 23, 28, 31, 38]) {
    const { violation, verdicts } = run({ seed, nodes: 3, hasSelfHeal: true, hasRemotes: seed % 4 === 0 });
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.checker}: ${violation?.text}`);
    assert.notEqual(verdicts.healing, undefined);
  }
});
