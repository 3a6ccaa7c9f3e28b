import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run } from '../run.ts';
import { HEALING_OPERATIONS, realService, removeDevice, toStage } from '../sweep/healing-operations.ts';
import { type Operation, service } from '../sweep/operations.ts';
import { runTrial } from '../sweep/trial.ts';
import { keepCrashing, startByHand } from './accidents.ts';

for (const [name, operation] of Object.entries(HEALING_OPERATIONS)) {
  test(`${name}: all services return, and only repeated or needed fencings engage the brake`, () => {
    const { violation, allowances, steps } = runTrial({ ...operation, selfHeal: true }, []);
    assert.equal(violation, undefined);
    assert.ok(
      steps.some(step => step.startsWith('begin start')),
      'the accident has hit a service',
    );
    assert.ok(!allowances.includes('interrupting-retry'));
    assert.equal(
      allowances.includes('engaged-brake') || allowances.includes('final-failure'),
      name.startsWith('brake') || ['hanging-stop', 'revoked-ticket'].includes(name),
    );
  });
}

function listSteps(operation: Operation, pattern: RegExp): readonly string[] {
  const { violation, steps } = runTrial({ ...operation, selfHeal: true }, []);
  assert.equal(violation, undefined);
  return steps.filter(step => pattern.test(step));
}

test('a route that lacks its device for a day gets only its own node fenced, and then starts without a command', () => {
  const operation = { ...removeDevice(24 * 3_600_000), selfHeal: true };
  const { violation, steps, allowances } = runTrial(operation, []);
  assert.equal(violation, undefined);
  assert.ok(steps.filter(step => step.startsWith('begin start route')).length > 250, 'the attempts continue');
  assert.deepEqual(
    steps.filter(step => step.startsWith('fence')),
    ['fence n2'],
  );
  assert.ok(!allowances.includes('engaged-brake'));
});

test('a stop that fails in an attempt is repeated until it succeeds, and fences no node if nothing needs it', () => {
  const operation: Operation = {
    ...HEALING_OPERATIONS['hanging-stop'],
    attempt: {
      victim: 'web',
      start: 'fails',
      stop: 'fails',
      need: { kind: 'none', service: 'address' },
      delayMs: 0,
    },
  };
  const steps = listSteps(operation, /^(fence|begin st)/);
  assert.deepEqual(new Set(steps.slice(1, -1)), new Set(['begin stop web n2']));
  assert.ok(steps.length > 4, steps.join(', '));
  assert.equal(steps.at(-1), 'begin start web n2');
});

test('a service that keeps dying moves with its address, but not with a database', () => {
  const operation = HEALING_OPERATIONS['dying-service'];
  const listNodes = (changes: Partial<Operation>): readonly string[] =>
    listSteps({ ...operation, ...changes }, /^begin start web/)
      .map(step => step.slice(-2))
      .filter((node, i, nodes) => node !== nodes[i - 1]);
  assert.equal(listNodes({}).length, 2);
  const configuration = `${realService('sql', 'mysql')}${realService('web', 'nginx')}group site sql web meta self-heal=true\n`;
  assert.deepEqual(listNodes({ configuration }), ['n2']);
  const turns = listNodes({
    begin: scene => keepCrashing(toStage(scene), { service: 'web', durationMs: 200_000 }),
  });
  assert.deepEqual(turns.toSorted(), ['n1', 'n2', 'n2', 'n3']);
});

test('with one action at a time, the probes of a retry end although the first one finds the service', () => {
  const operation: Operation = {
    configuration: `${service('web', 'n2')}property limits: batch-limit=1\n`,
    selfHeal: true,
    begin: scene => startByHand(toStage(scene), 'web', 'n3'),
  };
  const { violation, steps } = runTrial(operation, []);
  const retry = steps.slice(steps.findIndex(step => step.includes('probe')));
  assert.equal(violation, undefined);
  assert.equal(retry[0], 'begin probe web n3');
  assert.ok(retry.length <= 8 && retry.every(step => step.includes('probe')), retry.join(', '));
});

test('a node that was ruled out during the join of another is tried after the first pause', () => {
  const operation: Operation = { ...HEALING_OPERATIONS['retry-group'], selfHeal: true };
  const { violation, steps } = runTrial(operation, [{ step: 14, fault: 'power:n3' }]);
  assert.equal(steps[14], 'begin stop disk n3');
  assert.equal(violation, undefined);
});

for (const [seed, title] of [
  [200411, 'the scheduler does not run between the clearings of two nodes'],
  [200482, 'the old failures of a running service are cleared if only that lets another one start'],
  [200490, 'a monitor whose failure changes before the fencing counts once for the brake'],
  [6000551, 'a failed probe does not have the on-fail of a monitor, so an attempt follows'],
  [6000961, 'the members that an attempt has started stop after the repeated stop of the last one'],
  [7000313, 'an address follows an application whose failed stop has just succeeded'],
  [7000787, 'a running address moves to a node on which its monitor has once failed'],
  [8000096, 'the records agree after an event in the last moment of the rest'],
  [8000176, 'a dead service stays down during its migration, which follows the expiry of its failure'],
  [270103510, 'after a fencing, the last node may run another replica of a bundle than before'],
])
  test(title, () => assert.equal(run({ seed, hasSelfHeal: true }).violation, undefined));

test('seeds with self-heal settle without the cleanup', () => {
  for (const seed of [21, 23, 28, 31, 38]) {
    const { violation, verdicts } = run({ seed, nodes: 3, hasSelfHeal: true, hasRemotes: seed % 4 === 0 });
    assert.equal(violation, undefined, `seed ${seed}: ${violation?.checker}: ${violation?.text}`);
    assert.notEqual(verdicts.healing, undefined);
  }
});
