/** The progress of a roll. */
import { COUNT, list, oneOf, optional, record, TEXT, type TypeOf } from '../../../core/base/shape.ts';
import { ROLL_COMMAND, ROLL_SET } from '../../../core/cib/procedure-records.ts';
import { FORMAT_VERSIONS } from '../../../core/model/formats.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { CENSUS } from '../census.ts';
import { type ProgressSet, RUNNER, readProgressSet, writeProgressSet } from '../progress-set.ts';

const PROGRESS = record(
  {
    format: oneOf(FORMAT_VERSIONS['roll progress']),
    nodes: list(TEXT),
    /** They were in standby before, and stay there. */
    standbyNodes: list(TEXT),
    census: CENSUS,
    /** The place in the record of events at which the roll began. */
    firstEvent: COUNT,
    /** The number of finished nodes. */
    position: COUNT,
    step: oneOf('drain', 'command', 'reboot', 'join'),
    /** Identifies the boot of the host from before its reboot. */
    boot: optional(TEXT),
    /** The process that carries out the roll. */
    runner: optional(RUNNER),
    /** A short digest of the command and of `--reboot`. */
    work: optional(TEXT),
    /** The nodes that were finished with another command. */
    skippedNodes: optional(list(TEXT)),
    /** The nodes that a command had changed before the roll began again. */
    earlierNodes: optional(list(TEXT)),
    /** Why it has stopped. */
    trouble: optional(TEXT),
  },
  { isOpen: true },
);
export type Progress = TypeOf<typeof PROGRESS>;

/** The nodes on which the command has run to its end since the last begin. */
export const listPassedNodes = ({ nodes, position, step }: Progress): readonly string[] =>
  nodes.slice(0, position + Number(step === 'reboot' || step === 'join'));

export const listChangedNodes = (progress: Progress): readonly string[] => [
  ...new Set([...(progress.earlierNodes ?? []), ...listPassedNodes(progress)]),
];

/** The node on which the command may have begun, and has not succeeded. */
export const findPartlyChangedNode = ({ nodes, position, step }: Progress): string | undefined =>
  step === 'command' ? nodes[position] : undefined;

export const describePartialChange = (node: string): string =>
  `the command has not succeeded on ${node}, and may have changed that host in part. Check it before services run there`;

const SET: ProgressSet<Progress> = { id: ROLL_SET, prefix: 'roll-', shape: PROGRESS, command: ROLL_COMMAND };

/** Throws `UnreadableProgress`. */
export const readProgress = (cib: XmlElement): Progress | undefined => readProgressSet(cib, SET);

export const writeProgress = (cib: XmlElement, progress: Progress | undefined): XmlElement =>
  writeProgressSet(cib, SET, progress);
