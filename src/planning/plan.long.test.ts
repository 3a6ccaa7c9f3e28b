/** `PLAN_CHANGES` sets the number of random changes. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '../../test/support/clusters/simulated-server.ts';
import { expectDefined } from '../core/base/assert.ts';
import { Random } from '../core/base/random.ts';
import { addDeletionRequest } from '../core/cib/deletion-request.ts';
import { applyPatchset } from '../core/cib/patchset/apply.ts';
import { parseTransitionKey } from '../core/operation-history/transition-key.ts';
import { isChanging, type TimedAction } from '../core/rehearsal/timeline.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';
import { Checker } from '../sim/world/checker.ts';
import type { Change } from './change.ts';
import { createWrite } from './change.ts';
import { Planner } from './planner.ts';

const CHANGES = Number(process.env.PLAN_CHANGES ?? 100);
const CHANGES_PER_CLUSTER = 20;

function createPlanner({ world }: SteeredCluster): Planner {
  const node = world.node(0);
  return new Planner({ cib: expectDefined(readCib(node), 'CIB'), now: node.clock() });
}

/** Runs until the DC has been idle for some seconds. */
function settle(cluster: SteeredCluster): void {
  const isIdle = () =>
    cluster.world.nodes.some(({ supervisor }) => {
      const dc = supervisor?.process.state.controller.dcState;
      return dc !== undefined && dc.activeTransition === undefined && dc.computing === undefined;
    });
  for (let before: unknown, count = 0; !isIdle() || before !== readCib(cluster.world.node(0)); count += 1) {
    assert.ok(count < 200, 'the cluster does not settle');
    before = readCib(cluster.world.node(0));
    cluster.run(4000);
  }
}

function drawChange(planner: Planner, random: Random): Change {
  const objects = planner.objects({}).filter(({ agent }) => !agent.startsWith('stonith:'));
  const members = new Set(
    objects.flatMap(({ kind, references }) => (/group|clone|ms/.test(kind) ? references : [])),
  );
  const pick = (kinds: RegExp) =>
    random.pick(objects.filter(({ id, kind }) => kinds.test(kind) && !members.has(id))).id;
  const [subject, node, number] = [pick(/primitive|group|clone|ms/), pick(/node/), random.below(1e6)];
  const primitive = random.pick(objects.filter(({ kind }) => kind === 'primitive')).id;
  const value = {
    kind: 'primitive',
    object: primitive,
    set: 'instance_attributes',
    name: 'setting',
    text: `v${number}`,
  } as const;
  const added = `primitive new${number} ocf:heartbeat:Dummy op monitor interval=60s`;
  return random.pick<() => Change>([
    () => ({ steps: [{ verb: random.pick(['move', 'move', 'ban']), subject, node, lifetimeMs: 0 }] }),
    () => ({ steps: [{ verb: random.pick(['stop', 'start', 'clear']), subject }] }),
    () => ({ steps: [{ verb: random.pick(['standby', 'online']), subject: node }] }),
    () => ({ text: planner.edit({ value }).text }),
    () => ({
      update: `${added}\ncolocation with${number} ${random.pick(['inf', '-inf', '50'])}: new${number} ${subject}`,
    }),
    () => ({ update: `${added}\norder before${number} Mandatory: new${number} ${subject}` }),
    () => ({ update: added, steps: [{ verb: 'delete', subject }] }),
  ])();
}

type Action = Pick<TimedAction, 'resource' | 'operation' | 'node'>;

const formatAction = ({ resource, operation, node }: Action): string => `${resource} ${operation} ${node}`;

/** Records the operations that the controllers request from the executors. */
class Recorder extends Checker {
  operations: (Action & { readonly transition: number })[] = [];

  override executorRequested(...[, request]: Parameters<Checker['executorRequested']>): void {
    if (request.kind !== 'execute') return;
    const { resource, operation, userData, parameters } = request.action;
    const transition = parseTransitionKey(userData ?? '')?.transition;
    if (transition !== undefined)
      this.operations.push({ transition, resource, operation, node: parameters.CRM_meta_on_node ?? '' });
  }
}

test(`for ${CHANGES} random changes, the executors run the actions of the plan`, context => {
  let [changes, withActions, actions, withFollowUps] = [0, 0, 0, 0];
  const unforeseen: string[] = [];
  for (let seed = 1; changes < CHANGES; seed += 1) {
    const [cluster, random, recorder] = [
      seed % 5 === 0 ? startCluster('', seed) : new SteeredCluster(seed),
      new Random(seed),
      new Recorder(),
    ];
    const { world } = cluster;
    world.addChecker(recorder);
    cluster.run(30_000);
    settle(cluster);
    while (changes < seed * CHANGES_PER_CLUSTER) {
      const planner = createPlanner(cluster);
      const change = drawChange(planner, random);
      const { plan, write, stops } = planner.prepare({ ...change, isQuick: true });
      if (write === undefined || plan.problems.length > 0) continue;
      recorder.operations = [];
      const firstTransitions = new Set<number>();
      const readPresent = () => readCib(world.node(0));
      const changed = applyPatchset(readPresent(), write.input);
      for (const cib of stops === undefined
        ? [changed]
        : [addDeletionRequest(readPresent(), stops), changed]) {
        const { length } = recorder.operations;
        assert.ok(cluster.request(world.node(0), createWrite(readPresent(), cib)).ok);
        settle(cluster);
        firstTransitions.add(recorder.operations[length]?.transition);
      }
      const executed = recorder.operations.filter(({ transition }) => firstTransitions.has(transition));
      const planned = plan.actions.filter(
        ({ resource, operation }) => resource !== '' && !/cancel|delete|clear/.test(operation),
      );
      assert.deepEqual(
        executed.map(formatAction).sort(),
        planned.map(formatAction).sort(),
        `seed ${seed}: ${JSON.stringify(plan.differences)}`,
      );
      const [foreseen, all] = [planner.plan(change).actions, recorder.operations].map(
        (list: readonly Action[]) =>
          list
            .filter(action => isChanging(action) && action.resource !== '')
            .map(formatAction)
            .sort()
            .join(),
      );
      if (foreseen !== all)
        unforeseen.push(
          `seed ${seed}: ${plan.differences.map(({ after }) => after)}: planned ${foreseen}; executed ${all}`,
        );
      withFollowUps += Math.sign(recorder.operations.length - executed.length);
      changes += 1;
      withActions += Math.sign(planned.length);
      actions += planned.length;
    }
  }
  context.diagnostic(
    `${withActions} changes had actions, ${actions} in all; ${withFollowUps} had further transitions`,
  );
  assert.deepEqual(unforeseen, []);
  assert.ok(withActions > CHANGES / 2);
});

test('an interruption lasts from the stop to the start, including the resources that it waits for', () => {
  const durations = {
    'res-Apache stop': 1,
    'res-Www-IP stop': 20,
    'res-Www-IP start': 300,
    'res-Apache start': 4000,
  };
  const planner = createPlanner(startCluster());
  const { interruptions } = planner.plan({
    text: planner.text('crm').replace('192.0.2.14', '192.0.2.15'),
    durations,
  });
  const measured = { isMeasured: true, unmeasured: [] };
  assert.deepEqual(interruptions, [
    { resource: 'res-Apache', startMs: 0, durationMs: 4321, measuredMs: 4321, boundMs: 300_000, ...measured },
    { resource: 'res-Www-IP', startMs: 1, durationMs: 320, measuredMs: 320, boundMs: 140_000, ...measured },
  ]);
});

test('a remedy ends a standby and moves, and deletes a constraint only if it must', () => {
  const cluster = startCluster();
  const { write } = createPlanner(cluster).prepare({ steps: [{ verb: 'standby', subject: 'hamper' }] });
  cluster.request(cluster.world.node(0), expectDefined(write, 'write'));
  settle(cluster);
  const listSteps = (resource: string, node: string) =>
    createPlanner(cluster)
      .remedy({ resource, node })
      .steps.map(({ verb, subject }) => `${verb} ${subject}`);
  assert.deepEqual(listSteps('res-Apache', 'hamper'), ['move grp-Www', 'online hamper']);
  assert.deepEqual(listSteps('res-Backup', 'punnet'), ['move res-Backup', 'delete loc-Backup-tape']);
  assert.deepEqual(listSteps('res-Backup', 'trug'), []);
});

test('a plan includes the interruptions of the following transition', () => {
  const planner = createPlanner(startCluster());
  const update = 'primitive a Dummy\norder o Mandatory: a ms-Drbd-R0';
  const interruptsDatabase = (isQuick: boolean) =>
    planner.plan({ update, isQuick }).interruptions.some(({ resource }) => resource === 'res-Mysql');
  assert.equal(interruptsDatabase(true), false);
  assert.equal(interruptsDatabase(false), true);
});
