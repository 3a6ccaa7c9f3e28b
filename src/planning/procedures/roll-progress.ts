/**
 * The progress of a roll, as a set of cluster properties: each node has it, also after a reboot. The administrator's command is
 * not in it, because users who may change properties must not be able to choose a command that root runs.
 */
import { COUNT, list, oneOf, optional, record, TEXT, type TypeOf } from '../../core/base/shape.ts';
import { parseRollValue, ROLL_SET } from '../../core/cib/procedure-records.ts';
import { listEntries, replaceEntries, splitIntoObjects } from '../../core/crm-language/objects.ts';
import { FORMAT_VERSIONS } from '../../core/model/formats.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';
import { CENSUS } from './census.ts';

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
    runner: optional(record({ node: TEXT, pid: COUNT, start: TEXT })),
    /** A short digest of the command and of `--reboot`. */
    work: optional(TEXT),
    /** The nodes that were finished with another command. */
    skippedNodes: optional(list(TEXT)),
    /** Why it has stopped. */
    trouble: optional(TEXT),
  },
  { isOpen: true },
);
export type Progress = TypeOf<typeof PROGRESS>;
export type Runner = NonNullable<Progress['runner']>;

export const formatRunner = (runner: Runner | undefined): string =>
  runner ? `${runner.node}:${runner.pid}:${runner.start}` : '';

/** The nodes on which the command has run to its end. */
export const listChangedNodes = ({ nodes, position, step }: Progress): readonly string[] =>
  nodes.slice(0, position + Number(step === 'reboot' || step === 'join'));

/** The node on which the command may have begun, and has not succeeded. */
export const findPartlyChangedNode = ({ nodes, position, step }: Progress): string | undefined =>
  step === 'command' ? nodes[position] : undefined;

export const describePartialChange = (node: string): string =>
  `the command has not succeeded on ${node}, and may have changed that host in part. Check it before services run there`;

const PREFIX = 'roll-';

/** The properties are damaged, or from a newer release. */
export class UnreadableProgress extends Error {}

/** Throws `UnreadableProgress`. */
export function readProgress(cib: XmlElement): Progress | undefined {
  const set = listEntries(cib).find(entry => entry.kind === 'property' && entry.id === ROLL_SET);
  if (set === undefined) return undefined;
  const progress = Object.fromEntries(
    set.element.children.map(pair => [
      attribute(pair, 'name')?.slice(PREFIX.length),
      parseRollValue(attribute(pair, 'value')),
    ]),
  );
  if (PROGRESS.check(progress) === undefined) return progress as Progress;
  throw new UnreadableProgress(
    `this release cannot read the properties ${ROLL_SET}; "crm cluster roll --abort" deletes them`,
  );
}

/** The quotes of JSON would make the configuration hard to read. */
const formatValue = (value: unknown): string =>
  JSON.stringify(value)
    .replace(/'|\\"|\\\\/g, text => `\\u00${text.charCodeAt(text.length - 1).toString(16)}`)
    .replaceAll('"', "'");

export function writeProgress(cib: XmlElement, progress: Progress | undefined): XmlElement {
  const others = listEntries(cib).filter(entry => entry.kind !== 'property' || entry.id !== ROLL_SET);
  if (progress === undefined) return replaceEntries(cib, others);
  const pairs = Object.entries(progress).flatMap(([key, value]) =>
    value === undefined
      ? []
      : element('nvpair', { id: `${ROLL_SET}-${key}`, name: `${PREFIX}${key}`, value: formatValue(value) }),
  );
  return replaceEntries(cib, [
    ...others,
    ...splitIntoObjects(element('cluster_property_set', { id: ROLL_SET }, pairs)),
  ]);
}
