/** The accidents of a seed with `--self-heal`. */
import type { Random } from '../../core/base/random.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { attribute, idOf, walk } from '../../core/xml/element.ts';
import { drawDelay } from '../faults.ts';
import { primitivesOf } from '../settings.ts';
import type { World } from '../world/world.ts';
import {
  breakService,
  keepCrashing,
  refuseConnections,
  repairByHand,
  type Stage,
  startByHand,
  stopForRepair,
} from './accidents.ts';
import { bringDown, playBadAttempt } from './bad-attempts.ts';
import { drawBadAttempt } from './random-comparison.ts';

const DURATIONS_MS = [15_000, 45_000, 100_000];
const MEAN_INTERVAL_MS = 40_000;
/** Long enough for a third fencing of one node. */
const WRONG_PARAMETER = { actions: ['start', 'stop'], symptom: 'refuses', durationMs: 240_000 } as const;
/** Old failures are forgotten after an hour. */
const QUIET_MS = 65 * 60_000;

type Accident = () => void;

const listCopies = ({ truth }: World) =>
  truth
    .services()
    .flatMap(id =>
      [...truth.activeOn(id)].map(([node, role]) => ({ service: stripInstanceNumber(id), node, role })),
    );

const listDevices = ({ initialCib }: World): readonly string[] =>
  [...walk(initialCib)].flatMap(xml => (attribute(xml, 'class') === 'stonith' ? (idOf(xml) ?? []) : []));

/** The passing faults, in one list for each kind. */
function listPassingFaults(stage: Stage, random: Random): readonly (readonly Accident[])[] {
  const { world } = stage;
  const durationMs = random.pick(DURATIONS_MS);
  const copies = listCopies(world);
  const promoted = copies.filter(({ role }) => role === 'promoted');
  const remotes = world.remoteHosts.filter(({ launcher }) => launcher === undefined);
  const fail = (service: string, action: string, node?: string) => () =>
    breakService(stage, { service, actions: [action], node, durationMs });
  const hang = (service: string, actions: readonly string[]) => () =>
    breakService(stage, { service, actions, symptom: 'hangs', durationMs });
  const crashOften = (service: string, node?: string) => () =>
    keepCrashing(stage, { service, node, durationMs });
  const silenceDevices = (): void => {
    for (const service of listDevices(world)) breakService(stage, { service, durationMs });
  };
  return [
    copies.map(({ service }) => fail(service, 'start')),
    copies.map(({ service, node }) => fail(service, 'start', node)),
    promoted.flatMap(({ service, node }) => [fail(service, 'promote'), fail(service, 'promote', node)]),
    remotes.map(host => () => refuseConnections(stage, host, durationMs)),
    [silenceDevices],
    copies.flatMap(({ service }) => [hang(service, ['start']), hang(service, ['start', 'stop'])]),
    copies.flatMap(({ service, node }) => [crashOften(service), crashOften(service, node)]),
    copies.map(
      ({ service }) =>
        () =>
          breakService(stage, { service, ...WRONG_PARAMETER }),
    ),
  ];
}

const causeOne = (kinds: readonly (readonly Accident[])[], random: Random): void =>
  random.pick(random.pick(kinds.filter(({ length }) => length > 0)))();

/** Among the other faults, until the repair. The repair does not end them. */
export function injectPassingFaults(stage: Stage, random: Random): void {
  stage.world.queue.schedule(drawDelay(random, MEAN_INTERVAL_MS), () => {
    if (stage.world.isRepaired) return;
    causeOne(listPassingFaults(stage, random), random);
    injectPassingFaults(stage, random);
  });
}

/** Beside the other faults, until the repair: a program freezes or errs, on one node or on all. */
export function injectAilments({ world, healing }: Stage, random: Random): void {
  world.queue.schedule(drawDelay(random, MEAN_INTERVAL_MS / 2), () => {
    if (world.isRepaired) return;
    const services = world.truth
      .services()
      .filter(id => world.settings.selfHeal?.checks?.[stripInstanceNumber(id)]);
    if (services.length > 0) {
      const [service, durationMs] = [random.pick(services), random.pick(DURATIONS_MS)];
      const node = random.pick([undefined, ...world.truth.activeOn(service).keys()]);
      world.programs.afflict({
        service,
        node,
        durationMs,
        symptom: random.pick(['frozen', 'erring', 'slow'] as const),
      });
      healing.busyUntil = Math.max(healing.busyUntil, world.now + durationMs);
    }
    injectAilments({ world, healing }, random);
  });
}

/** In a settled cluster, where the checkers can ascribe all that follows to this accident. */
export function causeLastAccident(stage: Stage, random: Random): void {
  const { world, healing } = stage;
  const { resources } = world.settings;
  const isRunning = ({ id }: { readonly id: string }): boolean => world.truth.activeOn(id).size > 0;
  const primitives = resources.flatMap(primitivesOf).filter(isRunning);
  const { name } = random.pick(world.nodes).member;
  const forEachPrimitive = (cause: (id: string) => void): readonly Accident[] =>
    primitives.map(
      ({ id }) =>
        () =>
          cause(id),
    );
  const attempt = drawBadAttempt(world, random, ['none', 'crash']);
  if (attempt !== undefined && random.chance(0.15)) {
    bringDown(world, attempt.victim);
    playBadAttempt(world, attempt);
  } else {
    const people = [
      forEachPrimitive(id => startByHand(stage, id, name)),
      forEachPrimitive(id => stopForRepair(stage, id)),
      forEachPrimitive(id => repairByHand(stage, id)),
    ];
    causeOne([...listPassingFaults(stage, random), ...people, ...people], random);
  }
  // The slowest monitor notices the accident within this time.
  healing.busyUntil = Math.max(healing.busyUntil, world.now + 30_000);
}

/** An hour of monitors takes longer than the rest of a simulation, so few seeds have it. */
export const drawQuietTime = (random: Random): number => (random.chance(0.1) ? QUIET_MS : 0);
