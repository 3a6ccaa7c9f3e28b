/**
 * The heuristics of a quorum device: commands whose success decides which half of a split gets the vote. A command that exceeds its
 * limit counts as failed. Each limit is half of the device's time of the same name, unless it is set. See corosync-qdevice(8).
 */
import { formatSeconds } from '../base/duration-text.ts';
import { parseInteger } from '../base/integer.ts';
import { findSections, findValue, type Section } from './document.ts';
import type { CorosyncTimes } from './times.ts';

const HEURISTICS = 'quorum.device.heuristics';

export type DeviceTimes = Pick<CorosyncTimes, 'deviceTimeoutMs' | 'quorumDeviceMs'>;

/** Each limit, with the time of the device from which it follows. */
const LIMITS = [
  ['timeout', 'deviceTimeoutMs'],
  ['sync_timeout', 'quorumDeviceMs'],
] as const;

/** The share of the device's `sync_timeout` that the remedy proposes. The rest is for the answer of the server. */
const PROPOSED_SHARE = 0.8;

function hasHeuristics(document: Section): boolean {
  const isOn = ['on', 'sync'].includes(findValue(document, `${HEURISTICS}.mode`) ?? 'off');
  const items = findSections(document, HEURISTICS).flatMap(section => section.items);
  return isOn && items.some(item => item.kind === 'setting' && item.key.startsWith('exec_'));
}

const readLimit = (document: Section, key: string): number | undefined =>
  parseInteger(findValue(document, `${HEURISTICS}.${key}`) ?? '');

/** Returns why the heuristics of `document` do not fit if the times of the device change. Only their owner knows how long they take. */
export function findHeuristicsMisfit(
  document: Section,
  { from, to }: { readonly from: DeviceTimes; readonly to: DeviceTimes },
): string | undefined {
  if (!hasHeuristics(document)) return undefined;

  const proposedMs = Math.floor(PROPOSED_SHARE * to.quorumDeviceMs);
  const describeRemedy = (keys: readonly string[]): string => {
    const commands = keys.map(key => `crm corosync set ${HEURISTICS}.${key} ${proposedMs}`);
    return `If they always end within ${formatSeconds(proposedMs)}, first run "${[...commands, 'crm corosync push'].join('; ')}"`;
  };

  // A command that takes 3 s would fail on each node, and no longer decide anything.
  const shortened = LIMITS.filter(
    ([key, time]) => readLimit(document, key) === undefined && to[time] < from[time],
  );

  // A node reports its result only when the commands have ended. By then Corosync would have stopped waiting for the vote.
  const syncMs = readLimit(document, 'sync_timeout') ?? 0;
  const outlastsVote = syncMs >= to.quorumDeviceMs && to.quorumDeviceMs < from.quorumDeviceMs;

  const causes = [
    ...shortened.map(
      ([key, time]) =>
        `their ${key} would fall from ${formatSeconds(from[time] / 2)} to ${formatSeconds(to[time] / 2)}`,
    ),
    ...(outlastsVote
      ? [
          `they may take ${formatSeconds(syncMs)}, but a node would wait only ${formatSeconds(to.quorumDeviceMs)} for its vote`,
        ]
      : []),
  ];
  if (causes.length === 0) return undefined;

  const keys = [...shortened.map(([key]) => key), ...(outlastsVote ? ['sync_timeout'] : [])];
  return `the heuristics of the quorum device do not fit these times: ${causes.join(', and ')}. ${describeRemedy(keys)}`;
}
