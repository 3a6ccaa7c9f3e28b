/** The comparison for a seed. Two runs with random faults would differ by chance, so its configuration gets two new, calm clusters. */
import type { Random } from '../../core/base/random.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { isCovered, needsTicket } from '../checkers/coverage.ts';
import { ExclusivityChecker } from '../checkers/exclusivity.ts';
import { Families } from '../checkers/families.ts';
import { setTicket } from '../clients.ts';
import { copyLimitsOf } from '../configuration.ts';
import { primitivesOf, type Settings } from '../settings.ts';
import { createCalmSettings } from '../steered-cluster.ts';
import { addVerdicts } from '../world/verdicts.ts';
import { World } from '../world/world.ts';
import { requestUntilAccepted } from './accidents.ts';
import { type BadAttempt, bringDown, type Need, playBadAttempt, steadyDuration } from './bad-attempts.ts';
import { judgeRuns } from './comparison.ts';
import { TIMEOUT_MS } from './configuration.ts';
import { HealingJudge } from './healing-judge.ts';
import { withoutFinalFailures } from './settings.ts';

const BOOT_MS = 45_000;

const readConfiguration = (world: World): ClusterStatus =>
  readClusterStatus({ cib: world.initialCib, now: world.node(0).clock() });

/** Undefined if no running service would be retried. The need concerns a neighbour of the victim, if it has one. */
export function drawBadAttempt(
  world: World,
  random: Random,
  kinds: readonly Need['kind'][],
): BadAttempt | undefined {
  const { settings, truth } = world;
  const [status, families] = [readConfiguration(world), new Families(settings)];
  const running = settings.resources
    .flatMap(primitivesOf)
    .flatMap(({ id }) => (truth.activeOn(id).size > 0 ? id : []));
  const covered = running.filter(id => isCovered(status, id));
  if (covered.length === 0) return undefined;
  // A service depends only on earlier ones, so those continue without it.
  const listNeighbours = (id: string): readonly string[] =>
    running.slice(0, running.indexOf(id)).filter(other => families.of(other) === families.of(id));
  const losesTicket = (id: string): boolean =>
    needsTicket(status, id) && settings.features.ticketLossPolicy === 'stop';
  const preferred = covered.filter(id => listNeighbours(id).length > 0 || losesTicket(id));
  const victim = random.pick(preferred.length > 0 ? preferred : covered);
  const neighbours = listNeighbours(victim);
  const holder = [victim, ...neighbours].find(losesTicket);
  return {
    victim,
    start: random.pick(['hangs', 'hangs', 'fails']),
    stop: random.chance(0.6) ? random.pick(['hangs', 'fails'] as const) : undefined,
    need:
      holder !== undefined
        ? { kind: 'revoke-ticket', service: holder }
        : { kind: random.pick(kinds), service: random.pick(neighbours.length > 0 ? neighbours : running) },
    delayMs: random.pick([100, 5000, TIMEOUT_MS + 5000]),
  };
}

function startCalmWorld(original: World, name: 'healed' | 'plain'): World {
  const { seed, nodes, resources, constraints, features, selfHeal } = withoutFinalFailures(original.settings);
  const calm = createCalmSettings(seed, nodes);
  const settings: Settings = {
    ...calm,
    resources,
    constraints,
    // Nobody switches a node on here, and a reboot by two devices with unfencing leaves it off.
    features: { ...features, needsBothDevices: features.needsBothDevices && !calm.unfencing },
    fencingAction: 'reboot',
    ...(selfHeal && { selfHeal: { ...selfHeal, isOff: name === 'plain' } }),
  };
  const world = new World({ settings, ...(original.bug && { bug: original.bug }) });
  world.note = line => original.note(`${name}: ${world.now} ${line}`);
  world.findDuration = steadyDuration;
  world.addChecker(new ExclusivityChecker(world, copyLimitsOf(settings)));
  for (const node of world.nodes) node.powerOn();
  world.queue.runFor(BOOT_MS);
  if (features.ticketLossPolicy !== 'none') {
    requestUntilAccepted(world, setTicket(true));
    world.queue.runFor(BOOT_MS);
  }
  return world;
}

export function compareRuns(original: World, random: Random): void {
  const world = startCalmWorld(original, 'healed');
  const attempt = drawBadAttempt(world, random, ['none', 'crash', 'crash', 'move', 'standby', 'shutdown']);
  if (attempt === undefined) return;
  new HealingJudge(world);
  bringDown(world, attempt.victim);
  const healed = playBadAttempt(world, attempt);
  addVerdicts(original.verdicts.counts, world.verdicts.counts);
  const twin = startCalmWorld(original, 'plain');
  bringDown(twin, attempt.victim);
  judgeRuns(original, attempt, { healed, plain: playBadAttempt(twin, attempt, healed) });
}
