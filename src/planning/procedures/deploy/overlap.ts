/**
 * An overlap ends in two writes: bans stop the surplus copy, and then `clone-max` gets its declared value. With a lower value, the
 * scheduler takes the last active instance for removed, whichever copy that is. So one write for both would stop a second copy.
 */

import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../../core/status/cluster-status.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { formatNames } from '../../base/names.ts';
import { type Write, writeChange } from '../aftermath.ts';
import { listHostsOf } from '../copies.ts';
import { type Decision, type Past, waitAtMost } from '../decision.ts';
import { lookAhead } from '../outlook.ts';
import { place, readPlacement } from './constraints.ts';
import { hasOverlap, restoreCloneMax } from './overlap-set.ts';

export const getCloneMax = ({ resourceById }: ClusterStatus, service: string): number =>
  resourceById.get(service)?.clone?.max ?? 0;

/** All other hosts are banned, because the surplus copy would start on any spare. */
export function confineCopies(status: ClusterStatus, service: string, kept: readonly string[]): XmlElement {
  const banned = status.nodes.flatMap(({ name, connection }) =>
    kept.includes(name) || connection?.flags.bundled ? [] : name,
  );
  return place(status.cib, service, { banned, kept, favoured: readPlacement(status.cib, service).favoured });
}

interface Situation {
  readonly input: ScheduleInput;
  readonly status: ClusterStatus;
  readonly past: Past<unknown>;
  /** The longest wait for the stop. */
  readonly patienceMs: number;
}

/** Stops the copy that no constraint keeps. Nothing without an overlap, or if the copy has not stopped in time. */
export function endOverlap(
  { input, status, past, patienceMs }: Situation,
  service: string,
): Decision<Write> | undefined {
  if (!hasOverlap(input.cib, service)) return undefined;
  const declared = getCloneMax(status, service) - 1;
  const { kept: earlier = [], favoured } = readPlacement(input.cib, service);

  // The start of the further copy can be due, and not yet recorded.
  const foreseen = listHostsOf(lookAhead(input, input.cib).status, service);
  const hosts = [...new Set([...listHostsOf(status, service), ...foreseen])];
  if (hosts.length <= declared)
    return writeChange(
      input,
      place(restoreCloneMax(input.cib, service), service, { banned: [], kept: hosts, favoured }),
    );

  // A kept host can have failed meanwhile. The further copy then takes its place.
  const ranked = [
    ...earlier.filter(node => hosts.includes(node)),
    ...hosts.filter(node => !earlier.includes(node)),
  ];
  const surplus = `${service} on ${formatNames(ranked.slice(declared))}`;
  return (
    writeChange(input, confineCopies(status, service, ranked.slice(0, declared)), `stop ${surplus}`) ??
    waitAtMost(past, `the stop of ${surplus}`, patienceMs)
  );
}
