/** The cluster property that names the nodes with all confirmed commits of a database. */
import type { CibCall } from '../cib/call.ts';
import { sectionOf } from '../cib/sections.ts';
import { attribute, child, element, type XmlElement } from '../xml/element.ts';

export interface DatabaseRecord {
  readonly system: string;
  /** Rises with each write, so that an earlier write that arrives late finds another value, and fails. */
  readonly generation: number;
  readonly primary: string;
  /** The primary confirms no commit that this node lacks. */
  readonly standby?: string | undefined;
}

export const formatRecord = ({ system, generation, primary, standby }: DatabaseRecord): string =>
  `system=${system} generation=${generation} primary=${primary}${standby === undefined ? '' : ` standby=${standby}`}`;

export const listRecordedNodes = ({ primary, standby }: DatabaseRecord): readonly string[] =>
  standby === undefined ? [primary] : [primary, standby];

/** The ending makes it an agent's note: see `model/agent-notes.ts`. */
const getName = (resource: string): string => `${resource}_REPL_INFO`;

function findPair(properties: XmlElement, resource: string): XmlElement | undefined {
  return properties.children
    .flatMap(set => set.children)
    .find(pair => attribute(pair, 'name') === getName(resource));
}

const RECORD =
  /^system=(?<system>\d+) generation=(?<generation>\d{1,15}) primary=(?<primary>\S+)(?: standby=(?<standby>\S+))?$/;

/** `properties` is the section `crm_config`. A damaged record counts as none: a promotion then compares the copies of all nodes. */
export function readRecord(properties: XmlElement, resource: string): DatabaseRecord | undefined {
  const pair = findPair(properties, resource);
  const value = (pair && attribute(pair, 'value')) ?? '';

  const { system, generation, primary, standby } = RECORD.exec(value)?.groups ?? {};
  if (system === undefined || primary === undefined) return undefined;
  return { system, generation: Number(generation), primary, standby };
}

export const findRecord = (
  { cib }: { readonly cib: XmlElement },
  resource: string,
): DatabaseRecord | undefined => readRecord(sectionOf(cib, 'crm_config') ?? cib, resource);

/** A compare-and-set: the CIB refuses this call unless the record is still as in `properties`. */
export function createRecordWrite(properties: XmlElement, resource: string, record: DatabaseRecord): CibCall {
  const name = getName(resource);
  const value = formatRecord(record);
  const sets = '/cib/configuration/crm_config/cluster_property_set';

  // A reading can be outdated, and a write without an answer can arrive late. Either would replace a newer record, and could name a
  // node that lacks commits. So the path matches only the value that was read.
  const old = findPair(properties, resource);
  if (old !== undefined) {
    const xpath = `${sets}/nvpair[@name="${name}"][@value="${attribute(old, 'value')}"]`;
    return {
      operation: 'replace',
      xpath,
      input: element('nvpair', { id: attribute(old, 'id'), name, value }),
    };
  }

  // The ids are the same on each node. So of two writes that have both read no record, the second fails.
  const id = `${resource}-record`;
  const pair = element('nvpair', { id: `${id}-${name}`, name, value });
  const hasSet = child(properties, 'cluster_property_set', id) !== undefined;
  return hasSet
    ? { operation: 'create', xpath: `${sets}[@id="${id}"]`, input: pair }
    : { operation: 'create', section: 'crm_config', input: element('cluster_property_set', { id }, [pair]) };
}
