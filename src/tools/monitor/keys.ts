/** The keys that change the displayed status. */
import { lookUp } from '../../core/base/table.ts';
import type { View } from '../../core/report/status/view.ts';
import { addSections, removeSections, type Section, SUMMARY_SECTIONS } from './sections.ts';
import { type Settings, selectFencingSections } from './settings.ts';

interface Key {
  readonly description: string;
  readonly apply: (settings: Settings) => Settings;
  readonly isOn: (settings: Settings) => boolean;
}

const createSectionKey = (section: Section, description: string): Key => ({
  description,
  apply: settings => ({
    ...settings,
    sections: settings.sections.has(section)
      ? removeSections(settings.sections, [section])
      : addSections(settings.sections, [section]),
  }),
  isOn: ({ sections }) => sections.has(section),
});

type ViewOption = { [Name in keyof View]: View[Name] extends boolean ? Name : never }[keyof View] & string;

const createViewKey = (name: ViewOption, description: string): Key => ({
  description,
  apply: settings => ({ ...settings, view: { ...settings.view, [name]: !settings.view[name] } }),
  isOn: ({ view }) => view[name] === true,
});

const timingKey: Key = {
  description: 'operations with times',
  apply: settings => {
    const timing = !settings.view.timing;
    const sections = timing ? addSections(settings.sections, ['operations']) : settings.sections;
    return { ...settings, sections, view: { ...settings.view, timing } };
  },
  isOn: ({ view }) => view.timing,
};

const headersKey: Key = {
  description: 'summary',
  apply: settings => {
    const changeSections = hasHeaders(settings) ? removeSections : addSections;
    return { ...settings, sections: changeSections(settings.sections, SUMMARY_SECTIONS) };
  },
  isOn: settings => hasHeaders(settings),
};

const hasHeaders = ({ sections }: Settings): boolean =>
  SUMMARY_SECTIONS.some(section => sections.has(section));

const fencingKey: Key = {
  description: 'fencing history: none, failed and pending, all, all without merging',
  apply: settings => {
    const level = (getFencingLevel(settings) + 1) % 4;
    return {
      ...settings,
      sections: selectFencingSections(settings.sections, level),
      isFullFencingHistory: level === 3,
    };
  },
  isOn: settings => getFencingLevel(settings) > 0,
};

function getFencingLevel({ sections, isFullFencingHistory }: Settings): number {
  if (sections.has('fencing-succeeded')) return isFullFencingHistory ? 3 : 2;
  return sections.has('fencing-failed') ? 1 : 0;
}

const KEYS: Readonly<Record<string, Key>> = {
  c: createSectionKey('tickets', 'tickets'),
  f: createSectionKey('failcounts', 'fail counts'),
  n: createViewKey('byNode', 'resources by node'),
  o: createSectionKey('operations', 'operations'),
  r: createViewKey('inactive', 'inactive resources'),
  R: createViewKey('detail', 'details'),
  t: timingKey,
  A: createSectionKey('attributes', 'node attributes'),
  L: createSectionKey('bans', 'bans'),
  D: headersKey,
  b: createViewKey('brief', 'counts of resources'),
  j: createViewKey('pending', 'pending operations'),
  m: fencingKey,
};

/** Returns the settings after a key press. Unknown keys change nothing. */
export const applyKey = (settings: Settings, key: string): Settings =>
  lookUp(KEYS, key)?.apply(settings) ?? settings;

/** Lists the keys. A star marks those that are switched on. */
export const formatKeyHelp = (settings: Settings): string =>
  [
    'Keys:\n\n',
    ...Object.entries(KEYS).map(
      ([key, { description, isOn }]) => `${isOn(settings) ? '*' : ' '} ${key}: ${description}\n`,
    ),
    '\narrows, page up, page down, space, home, end: scroll',
    '\nq: quit; any other key: return to the status\n',
  ].join('');
