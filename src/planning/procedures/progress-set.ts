/**
 * A roll and a deployment keep their progress in a set of cluster properties: each node has it, also after a reboot. The administrator's
 * command is not in it, because users who may change properties must not be able to choose a command that root runs.
 */
import { COUNT, record, type Shape, TEXT, type TypeOf } from '../../core/base/shape.ts';
import { parseRollValue } from '../../core/cib/procedure-records.ts';
import { listEntries, replaceEntries, splitIntoObjects } from '../../core/crm-language/objects.ts';
import { attribute, element, type XmlElement } from '../../core/xml/element.ts';

/** The process that carries a procedure out. */
export const RUNNER = record({ node: TEXT, pid: COUNT, start: TEXT });
export type Runner = TypeOf<typeof RUNNER>;

export const formatRunner = (runner: Runner | undefined): string =>
  runner ? `${runner.node}:${runner.pid}:${runner.start}` : '';

export interface ProgressSet<Progress> {
  readonly id: string;
  /** Begins the name of each property. */
  readonly prefix: string;
  readonly shape: Shape<Progress>;
  /** With `--abort`, it deletes the set. */
  readonly command: string;
}

/** The properties are damaged, or from a newer release. */
export class UnreadableProgress extends Error {}

/** Throws `UnreadableProgress`. */
export function readProgressSet<Progress>(
  cib: XmlElement,
  { id, prefix, shape, command }: ProgressSet<Progress>,
): Progress | undefined {
  const set = listEntries(cib).find(entry => entry.kind === 'property' && entry.id === id);
  if (set === undefined) return undefined;

  const progress = Object.fromEntries(
    set.element.children.map(pair => [
      attribute(pair, 'name')?.slice(prefix.length),
      parseRollValue(attribute(pair, 'value')),
    ]),
  );
  if (shape.check(progress) === undefined) return progress as Progress;
  throw new UnreadableProgress(
    `this release cannot read the properties ${id}; "${command} --abort" deletes them`,
  );
}

/** For `--abort`, which must also work with damaged properties. */
export function readIfIntact<Progress>(read: () => Progress | undefined): Progress | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnreadableProgress) return undefined;
    throw error;
  }
}

/** The quotes of JSON would make the configuration hard to read. */
const formatValue = (value: unknown): string =>
  JSON.stringify(value)
    .replace(/'|\\"|\\\\/g, text => `\\u00${text.charCodeAt(text.length - 1).toString(16)}`)
    .replaceAll('"', "'");

export function writeProgressSet<Progress extends object>(
  cib: XmlElement,
  { id, prefix }: ProgressSet<Progress>,
  progress: Progress | undefined,
): XmlElement {
  const others = listEntries(cib).filter(entry => entry.kind !== 'property' || entry.id !== id);
  if (progress === undefined) return replaceEntries(cib, others);

  const pairs = Object.entries(progress).flatMap(([key, value]) =>
    value === undefined
      ? []
      : element('nvpair', { id: `${id}-${key}`, name: `${prefix}${key}`, value: formatValue(value) }),
  );
  return replaceEntries(cib, [
    ...others,
    ...splitIntoObjects(element('cluster_property_set', { id }, pairs)),
  ]);
}
