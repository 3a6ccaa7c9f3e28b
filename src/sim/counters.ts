/** Counters that clients increment, each with another operation of the CIB. A lost write leaves a lower value. */
import { sectionOf } from '../core/cib/sections.ts';
import type { CibRequest } from '../core/messages/client.ts';
import { attribute, child, element, type XmlElement } from '../core/xml/element.ts';

/** Name of a transient attribute that clients increment for each node. */
export const ATTRIBUTE_COUNTER = 'counter';

export const COUNTERS = ['modify', 'replace', 'patch', 'create', 'delete'] as const;
export type Counter = (typeof COUNTERS)[number];

const SET = 'counters';
/** The counter `delete` counts the missing ones of these pairs, so it has no higher values. */
const DELETABLE = [1, 2, 3, 4];

const pair = (name: string, value: number): XmlElement => element('nvpair', { id: name, name, value });
const set = (...pairs: readonly XmlElement[]): XmlElement =>
  element('cluster_property_set', { id: SET }, pairs);

export const INITIAL_COUNTERS = set(
  ...['modify', 'replace', 'patch'].map(name => pair(name, 0)),
  ...DELETABLE.map(value => pair(`delete-${value}`, value)),
);

/** Returns undefined if the counter cannot have this value. */
export function writeCounter(counter: Counter, value: number): CibRequest | undefined {
  const request = { kind: 'cib', operation: counter, section: 'crm_config' } as const;
  switch (counter) {
    case 'modify':
    case 'replace':
      return { ...request, input: pair(counter, value) };
    case 'patch':
      return { ...request, input: createPatch(value) };
    case 'create':
      return { ...request, xpath: SET_PATH, input: pair(`create-${value}`, value) };
    case 'delete':
      return DELETABLE.includes(value) ? { ...request, input: pair(`delete-${value}`, value) } : undefined;
  }
}

const SET_PATH = `/cib/configuration/crm_config/cluster_property_set[@id='${SET}']`;

const createPatch = (value: number): XmlElement =>
  element('diff', { format: 2 }, [
    element('change', { operation: 'modify', path: `${SET_PATH}/nvpair[@id='patch']` }, [
      element('change-result', {}, [pair('patch', value)]),
    ]),
  ]);

/** 0 for a CIB without the counters. */
export function readCounter(cib: XmlElement | undefined, counter: Counter): number {
  const options = cib && sectionOf(cib, 'crm_config');
  const pairs = options && child(options, 'cluster_property_set', SET)?.children;
  if (pairs === undefined) return 0;
  const values = pairs
    .filter(pair => attribute(pair, 'name')?.startsWith(counter))
    .map(pair => Number(attribute(pair, 'value')));
  return Math.max(0, ...(counter === 'delete' ? DELETABLE.filter(value => !values.includes(value)) : values));
}
