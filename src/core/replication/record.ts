/** The cluster property that names the nodes with all confirmed commits of a database. */
import { createRecordCall, readRecordText } from '../cib/agent-record.ts';
import type { CibCall } from '../cib/call.ts';
import { sectionOf } from '../cib/sections.ts';
import type { XmlElement } from '../xml/element.ts';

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

const getName = (resource: string): string => `${resource}_REPL_INFO`;

const RECORD =
  /^system=(?<system>\d+) generation=(?<generation>\d{1,15}) primary=(?<primary>\S+)(?: standby=(?<standby>\S+))?$/;

/** `properties` is the section `crm_config`. A damaged record counts as none: a promotion then compares the copies of all nodes. */
export function readRecord(properties: XmlElement, resource: string): DatabaseRecord | undefined {
  const value = readRecordText(properties, getName(resource));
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
  return createRecordCall(properties, { resource, name: getName(resource) }, formatRecord(record));
}
