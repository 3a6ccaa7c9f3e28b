/** A service is down, its next attempt goes badly, and just then something else needs the cluster. For the seeds and for the sweep. */
import { stripInstanceNumber } from '../../core/model/names.ts';
import { isIdle } from '../checkers/unjustified-stop.ts';
import { moveResource, setStandby, setTicket } from '../clients.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import type { Symptom } from '../world/defects.ts';
import type { World } from '../world/world.ts';
import { breakService, crashCopy, requestUntilAccepted } from './accidents.ts';
import { TIMEOUT_MS } from './configuration.ts';
import { Downtimes } from './downtimes.ts';

export interface Need {
  /** The event that concerns the service, its node, or its ticket. */
  readonly kind: 'none' | 'crash' | 'move' | 'standby' | 'shutdown' | 'revoke-ticket';
  readonly service: string;
}

export interface BadAttempt {
  readonly victim: string;
  readonly start: Symptom;
  /** Absent: the stop works. */
  readonly stop?: Symptom | undefined;
  readonly need: Need;
  /** The time from the beginning of the attempt's start until the need. */
  readonly delayMs: number;
}

export interface Measurement {
  readonly downtimes: Downtimes;
  /** The time of the need, from the beginning of the measurement. */
  readonly needAfterMs: number;
  /** The index of the node that had the service of the need then. */
  readonly needNode: number | undefined;
}

/** The time for a fencing, the election of a DC, and the starts on another node. */
export const FAILOVER_MS = 30_000;
/** A start and a stop that hang, the repeated stop, and a fencing. */
const AFTERMATH_MS = 3 * TIMEOUT_MS + FAILOVER_MS;
const LONGEST_MONITOR_MS = 25_000;
const FIRST_ATTEMPT_MS = 30_000;
const MAX_FAILING_MS = 300_000;
/** Shorter than the first pause, and long enough for a rest. */
const CALM_MS = 6500;
const SAMPLE_MS = 250;

/** Drawn durations would differ between two runs. */
export const steadyDuration = ({ action }: AgentRun): number =>
  ['monitor', 'notify'].includes(action) ? 40 : 500;

/** Runs until the victim has failed its start wherever it may run, and the cluster is idle. */
export function bringDown(world: World, victim: string): void {
  const defect = breakService({ world }, { service: victim, actions: ['start'], durationMs: MAX_FAILING_MS });
  const isNoticed = (): boolean =>
    world.truth
      .services()
      .every(id => stripInstanceNumber(id) !== victim || world.truth.possiblyActiveOn(id).size === 0);
  world.queue.runFor(LONGEST_MONITOR_MS, isNoticed);
  for (let busyAt = world.now; world.now < Math.min(busyAt + CALM_MS, defect.until);) {
    world.queue.runFor(SAMPLE_MS);
    if (!world.isComplete || !world.nodes.every(isIdle)) busyAt = world.now;
  }
  defect.until = world.now;
}

/** Follows `bringDown`. A run without `self-heal` has no attempt to wait for, so it takes the time of the need from the `original`. */
export function playBadAttempt(world: World, attempt: BadAttempt, original?: Measurement): Measurement {
  const { victim: service, need, delayMs } = attempt;
  const begin = world.now;
  const downtimes = new Downtimes(world, service);
  const defects = (['start', 'stop'] as const).flatMap(action => {
    const symptom = attempt[action];
    return symptom === undefined
      ? []
      : { service, actions: [action], symptom, until: Number.POSITIVE_INFINITY };
  });
  world.note(`bad attempt ${JSON.stringify(attempt)}`);
  world.defects.push(...defects);
  if (original === undefined) world.queue.runFor(FIRST_ATTEMPT_MS, () => downtimes.triedNode !== undefined);
  world.queue.runFor(original?.needAfterMs ?? delayMs);
  const needAfterMs = world.now - begin;
  const host = world.nodes.find(({ member }) => world.truth.roleOn(need.service, member.name) !== undefined);
  // Only an attempt makes the victim active, but both runs must get the same standby or shutdown.
  const needNode = host?.index ?? original?.needNode;
  const crash = new CrashAtMonitor(world, need.service);
  if (need.kind === 'crash') world.addChecker(crash);
  causeNeed(world, need, needNode);
  world.queue.runFor(AFTERMATH_MS);
  // A service that has been down all this time must not crash later, when the causes count as ended.
  world.removeChecker(crash);
  downtimes.end();
  if (need.kind === 'revoke-ticket') returnTicket(world, need.service);
  for (const defect of defects) defect.until = world.now;
  return { downtimes, needAfterMs, needNode };
}

function causeNeed(world: World, { kind, service }: Need, index: number | undefined): void {
  if (kind === 'revoke-ticket') requestUntilAccepted(world, setTicket(false));
  if (index === undefined) return;
  const number = index + 1;
  if (kind === 'standby') requestUntilAccepted(world, setStandby(number, true));
  if (kind === 'move') requestUntilAccepted(world, moveResource(service, (number % world.nodes.length) + 1));
  if (kind === 'shutdown') world.node(index).supervisor?.handle({ kind: 'shut-down' });
}

/** The other site has run the service meanwhile. */
function returnTicket(world: World, service: string): void {
  const [node] = world.truth.activeOn(service).keys();
  if (node !== undefined)
    world.fail(
      'revoked-ticket',
      `${service} is active on ${node}, ${AFTERMATH_MS / 1000} s after the revocation`,
    );
  world.verdicts.judge('revoked-ticket');
  requestUntilAccepted(world, setTicket(true));
}

/** The monitors of two runs have different phases. With this crash, no downtime depends on them. */
class CrashAtMonitor extends Checker {
  readonly #world: World;
  readonly #service: string;

  constructor(world: World, service: string) {
    super();
    this.#world = world;
    this.#service = service;
  }

  override actionStarted({ service, action, node }: AgentRun): void {
    if (service !== this.#service || action !== 'monitor') return;
    if (node !== [...this.#world.truth.activeOn(service).keys()].sort()[0]) return;
    this.#world.removeChecker(this);
    crashCopy(this.#world, service, node);
  }
}
