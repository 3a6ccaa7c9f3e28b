/** The settings of Corosync's ring protocol that differ from its defaults. docs/operating/nodes.md has the reasons. */
import { changeSections, changeSetting, findValue, type Section } from './document.ts';

/**
 * Rotations of the token after the last message; by default 30. A node requests a lost packet only in the fifth one
 * (`miss_count_const`), and gets it in the sixth. With fewer, each of these rotations would wait for the time `hold`.
 */
const IDLE_ROTATIONS = 6;

const DEFAULT_COEFFICIENT_MS = 650;
/** The addition of the default to the token timeout of eight nodes. With 32 nodes, it would notice a lost one after 50 s. */
const MAX_ADDED_TOKEN_MS = 6 * DEFAULT_COEFFICIENT_MS;

const DEFAULT_JOIN_MS = 50;
/** While a ring is formed, each node sends a packet to each other one at this interval. */
const JOIN_MS_PER_NODE = 10;

/** The values by key in the section `totem`. */
const computeTuning = (nodeCount: number) => ({
  token_coefficient: Math.min(
    DEFAULT_COEFFICIENT_MS,
    Math.floor(MAX_ADDED_TOKEN_MS / Math.max(1, nodeCount - 2)),
  ),
  join: Math.max(DEFAULT_JOIN_MS, JOIN_MS_PER_NODE * nodeCount),
  seqno_unchanged_const: IDLE_ROTATIONS,
});

/** The lines for the section `totem`. */
export const formatTuning = (nodeCount: number): string =>
  Object.entries(computeTuning(nodeCount))
    .map(([key, value]) => `  ${key}: ${value}`)
    .join('\n');

/** Adapts the settings to another number of nodes. One that is absent, or that an administrator has changed, stays. */
export function adjustTuning(
  document: Section,
  { before, after }: { readonly before: number; readonly after: number },
): Section {
  const previous: Readonly<Record<string, number>> = computeTuning(before);
  return Object.entries(computeTuning(after))
    .filter(([key]) => findValue(document, `totem.${key}`) === String(previous[key]))
    .reduce(
      (changed, [key, value]) =>
        changeSections(changed, 'totem', totem =>
          findValue(totem, key) === undefined ? totem : changeSetting(totem, key, String(value)),
        ),
      document,
    );
}
