/**
 * The two sets of times of `crm cluster timing`, as far as corosync.conf has them. `health/unsafe-times.ts` derives the conditions
 * that they keep.
 */
import { readNodes } from './configuration.ts';
import { changeSections, changeSetting, findValue, type Section } from './document.ts';
import { readCorosyncTimes } from './times.ts';

export const TIMINGS = ['fast', 'default'] as const;

export type Timing = (typeof TIMINGS)[number];

/** After the token timeout, Corosync waits this long for the nodes to agree on the new membership. */
const FAST_CONSENSUS_MS = 600;

const FAST_DEVICE_TIMES = { timeout: 3000, sync_timeout: 5000 };

/** With more nodes, a short consensus can expel nodes that work. One node counts, because a second one can join it. */
const MAX_NODES_WITH_SHORT_CONSENSUS = 2;

const setConsensus = (document: Section, value: string | undefined): Section =>
  changeSections(document, 'totem', (totem, index) =>
    changeSetting(totem, 'consensus', index === 0 ? value : undefined),
  );

const setDeviceTimes = (document: Section, getValue: (key: string, fastMs: number) => string | undefined) =>
  changeSections(document, 'quorum.device', device =>
    Object.entries(FAST_DEVICE_TIMES).reduce(
      (changed, [key, fastMs]) => changeSetting(changed, key, getValue(key, fastMs)),
      device,
    ),
  );

/** The token timeout stays: it is the administrator's measure for the pauses of the hosts. */
export function applyTiming(document: Section, timing: Timing): Section {
  const isFast = timing === 'fast';
  const hasShortConsensus = isFast && readNodes(document).length <= MAX_NODES_WITH_SHORT_CONSENSUS;

  const changed = setConsensus(document, hasShortConsensus ? String(FAST_CONSENSUS_MS) : undefined);
  return setDeviceTimes(changed, (_, fastMs) => (isFast ? String(fastMs) : undefined));
}

/** Copies the times for a new server of the quorum device: the watchdogs still rely on the times of the old one. */
export const copyDeviceTimes = (document: Section, { from }: { readonly from: Section }): Section =>
  setDeviceTimes(document, key => findValue(from, `quorum.device.${key}`));

/** corosync.conf(5): from three nodes on, the consensus must outlast the token timeout. */
export const isConsensusShort = ({
  nodeCount,
  tokenMs,
  consensusMs,
}: Readonly<Record<'nodeCount' | 'tokenMs' | 'consensusMs', number>>): boolean =>
  nodeCount > MAX_NODES_WITH_SHORT_CONSENSUS && consensusMs <= tokenMs;

/** Deletes a short consensus from a file that has got a further node. Corosync then derives the consensus from the token timeout. */
export const deleteShortConsensus = (document: Section): Section =>
  isConsensusShort(readCorosyncTimes(document)) ? setConsensus(document, undefined) : document;
