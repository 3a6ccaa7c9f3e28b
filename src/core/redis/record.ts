/** The cluster property that lists the nodes with current keys of a Redis. */
import { createRecordCall, readRecordText } from '../cib/agent-record.ts';
import type { CibCall } from '../cib/call.ts';
import { sectionOf } from '../cib/sections.ts';
import type { XmlElement } from '../xml/element.ts';
import { formatMark, type Mark, parseMark } from './mark.ts';

export interface StoreRecord {
  readonly store: string;
  /** That of the last promotion. The primary's mark has it, unless a full memory has refused that mark. */
  readonly generation: number;
  readonly primary: string;
  /** The `run_id` of the promoted server. Any other process on that node is no primary, even with that role. */
  readonly run?: string | undefined;
  /** Each listed node has had this mark. Without one, only `primary` can be promoted, with whatever keys it has. */
  readonly mark?: Mark | undefined;
  readonly replicas: readonly string[];
  /** The primary has served without a mark of its generation, because it refuses writes at `maxmemory`. */
  readonly isFrozen?: boolean | undefined;
}

export const listNodes = ({ primary, replicas }: StoreRecord): readonly string[] => [primary, ...replicas];

/** The record of the distribution's agent has the name `RESOURCE_REPL_INFO`. */
export const nameRecord = (resource: string): string => `${resource}_COPIES_REPL_INFO`;

export const formatRecord = ({
  store,
  generation,
  primary,
  run,
  mark,
  replicas,
  isFrozen,
}: StoreRecord): string =>
  [
    `store=${store} generation=${generation} primary=${primary}`,
    ...(run === undefined ? [] : [`run=${run}`]),
    ...(mark === undefined ? [] : [`mark=${formatMark(mark)}`]),
    ...(replicas.length === 0 ? [] : [`replicas=${replicas.join()}`]),
    ...(isFrozen ? ['frozen=true'] : []),
  ].join(' ');

const readFields = (properties: XmlElement, resource: string): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(
    readRecordText(properties, nameRecord(resource))
      .split(' ')
      .map(word => word.split('=')),
  );

/** `properties` is the section `crm_config`. A damaged record counts as none: a promotion then compares the copies of all nodes. */
export function readRecord(properties: XmlElement, resource: string): StoreRecord | undefined {
  const {
    store,
    generation = '',
    primary,
    run,
    mark: markText,
    replicas,
    frozen,
  } = readFields(properties, resource);
  const mark = parseMark(markText ?? '');
  const hasDamagedMark = markText !== undefined && mark?.store !== store;
  if (!store || !/^\w+$/.test(store) || !primary || !/^\d{1,15}$/.test(generation) || hasDamagedMark)
    return undefined;

  return {
    store,
    generation: Number(generation),
    primary,
    run,
    mark,
    replicas: replicas?.split(',') ?? [],
    isFrozen: frozen === 'true',
  };
}

export const getProperties = (cib: XmlElement): XmlElement => sectionOf(cib, 'crm_config') ?? cib;

/** A compare-and-set. The revision rises with each write, so that an earlier write that arrives late finds another value, and fails. */
export function createRecordWrite(properties: XmlElement, resource: string, record: StoreRecord): CibCall {
  const revision = (Number(readFields(properties, resource).revision) || 0) + 1;
  const value = `${formatRecord(record)} revision=${revision}`;
  return createRecordCall(properties, { resource, name: nameRecord(resource) }, value);
}
