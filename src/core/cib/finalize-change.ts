import type { Instant } from '../base/time.ts';
import { formatTimestamp } from '../model/iso8601.ts';
import { attribute, COMMENT, child, withAttributes, type XmlElement } from '../xml/element.ts';
import { type CibOutcome, type Problem, refuse } from './call.ts';
import { compareVersions, VERSION_ATTRIBUTES, versionOf } from './version.ts';

/** Time and client of a write, recorded in the root element when the configuration changes. */
interface UpdateOrigin {
  readonly time: Instant;
  /** Local time of the node: minutes east of UTC. */
  readonly zoneOffset: number;
  readonly node: string;
  readonly client: string;
  readonly user: string;
}

export interface WriteContext {
  /** Checks the schema and the references of a complete CIB. */
  readonly validate: (cib: XmlElement) => readonly Problem[];
  readonly origin?: UpdateOrigin;
}

/**
 * Sets the version of a changed CIB and validates it. A change of `configuration` increments `epoch` and resets
 * `num_updates`; any other change increments `num_updates`. The change is refused if the new CIB has an older version
 * or is invalid. Changes within `status` are not validated: they cannot make a CIB invalid. With `keepVersion`, the new CIB
 * already has its version.
 */
export function finalizeChange(
  oldCib: XmlElement,
  newCib: XmlElement,
  { validate, origin }: WriteContext,
  { keepVersion = false }: { readonly keepVersion?: boolean } = {},
): CibOutcome {
  if (oldCib === newCib) return { ok: true, cib: oldCib };
  const version = versionOf(newCib);
  if (compareVersions(version, versionOf(oldCib)) < 0) return refuse('old-data');
  const changesConfiguration = child(oldCib, 'configuration') !== child(newCib, 'configuration');
  const versionedCib = keepVersion
    ? newCib
    : changesConfiguration
      ? withAttributes(newCib, { epoch: version.epoch + 1, num_updates: 0 })
      : withAttributes(newCib, { num_updates: version.numUpdates + 1 });
  const cib = changesConfiguration && origin !== undefined ? withOrigin(versionedCib, origin) : versionedCib;
  if (changesConfiguration || attribute(oldCib, 'validate-with') !== attribute(newCib, 'validate-with')) {
    const problems = validate(cib);
    if (problems.length > 0) return refuse('schema', { problems });
  } else if (findFrameProblem(oldCib) === undefined) {
    const problem = findFrameProblem(cib);
    if (problem !== undefined) return refuse('schema', { problems: [{ message: problem, kind: 'schema' }] });
  }
  return { ok: true, cib };
}

/** Checks the parts that a change of `status` could make invalid: an error there would prevent all later changes of the configuration. */
function findFrameProblem(cib: XmlElement): string | undefined {
  if (attribute(cib, 'validate-with') === 'none') return undefined;
  const names = cib.children.map(({ name }) => name).filter(name => name !== COMMENT);
  const unexpected = names.find(
    (name, index) => !['configuration', 'status'].includes(name) || names.indexOf(name) !== index,
  );
  if (unexpected !== undefined) return `Element cib has extra content: ${unexpected}`;
  if (cib.text !== undefined || child(cib, 'status')?.text !== undefined)
    return 'Elements cib and status cannot contain text';
  const counter = VERSION_ATTRIBUTES.find(name => !/^\d{1,15}$/.test(attribute(cib, name) ?? '0'));
  return counter === undefined ? undefined : `Attribute ${counter} of cib is not a number`;
}

const withOrigin = (cib: XmlElement, { time, zoneOffset, node, client, user }: UpdateOrigin): XmlElement =>
  withAttributes(cib, {
    'cib-last-written': formatTimestamp(time, zoneOffset),
    'update-origin': node,
    'update-client': client,
    'update-user': user,
  });
