/**
 * `comparison`: an attempt takes nothing from another service. The same accident hits a cluster with `self-heal`, and one without.
 * The address of a declared application is a part of its attempt.
 */
import { instant } from '../../core/base/time.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { AGENTS_WITHOUT_DATA, isAddressOf } from '../checkers/coverage.ts';
import type { World } from '../world/world.ts';
import { type BadAttempt, FAILOVER_MS, type Measurement } from './bad-attempts.ts';
import { TIMEOUT_MS } from './configuration.ts';
import type { Downtimes } from './downtimes.ts';

/** The time for the end of a cancelled agent, which may ignore SIGTERM, and for the stop after it. */
const YIELDING_MS = 10_000;

interface Runs {
  readonly healed: Measurement;
  readonly plain: Measurement;
}

/** The additional downtime of a service that follows from the rules of the healing. */
function computeAllowedMs(
  cib: XmlElement,
  { victim, start, stop }: BadAttempt,
  { service, hasFencing }: { readonly service: string; readonly hasFencing: boolean },
): number {
  const elements = [...walk(cib)];
  const isCancellable = elements.some(
    xml => idOf(xml) === victim && AGENTS_WITHOUT_DATA.includes(attribute(xml, 'type') ?? ''),
  );
  const sharesGroup = elements.some(
    ({ name, children }) =>
      name === 'group' && [victim, service].every(id => children.map(idOf).includes(id)),
  );
  let allowedMs = YIELDING_MS;
  // The start of an agent that may hold data runs to its end. Only its own setting gets it an attempt.
  if (start === 'hangs' && !isCancellable) allowedMs += TIMEOUT_MS;
  // The fencing follows the timeout. A group has waited for that, even if another fault then makes the fencing needless.
  if (stop === 'hangs' && (hasFencing || sharesGroup)) allowedMs += TIMEOUT_MS;
  return hasFencing ? allowedMs + FAILOVER_MS : allowedMs;
}

/** The parts of a bundle end with the number or the address of their replica. */
const stripReplica = (id: string): string =>
  stripInstanceNumber(id).replace(/(?<=-(?:podman|ip))-[\d.]+$/, '');

/** The instances of a service, the longest downtime first. If a unique clone or a bundle has more instances than nodes, any one can stay down. */
const rankInstances = ({ byService }: Downtimes, service: string): readonly string[] =>
  [...byService]
    .filter(([id]) => stripReplica(id) === stripReplica(service))
    .sort(([, leftMs], [, rightMs]) => rightMs - leftMs)
    .map(([id]) => id);

export function judgeRuns(world: World, attempt: BadAttempt, runs: Runs): void {
  const [healed, plain] = [runs.healed.downtimes, runs.plain.downtimes];
  const attempts = `the attempts of ${attempt.victim}`;
  if (healed.fenced.length > plain.fenced.length + 1)
    world.fail('comparison', `${attempts} get ${healed.fenced.join(' and ')} fenced`);
  const hasFencing = healed.fenced.length > 0;
  const status = readClusterStatus({ cib: world.initialCib, now: instant(0) });
  for (const [service, healedMs] of healed.byService) {
    if (isAddressOf(status, service, ({ id }) => id === attempt.victim)) continue;
    const peer = rankInstances(plain, service)[rankInstances(healed, service).indexOf(service)] ?? service;
    const plainMs = plain.byService.get(peer);
    // Without the healing, the downtime of this service has no end.
    if (plainMs === undefined || plain.down.includes(peer)) continue;
    if (healedMs > plainMs + computeAllowedMs(world.initialCib, attempt, { service, hasFencing }))
      world.fail(
        'comparison',
        `${service} is down for ${healedMs / 1000} s beside ${attempts}, and for ${plainMs / 1000} s without self-heal`,
      );
    world.verdicts.judge('comparison');
  }
}
