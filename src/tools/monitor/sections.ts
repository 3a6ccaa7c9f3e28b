/** The sections of the displayed status, and their selection by `--include` and `--exclude`. */
import { lookUp } from '../../core/base/table.ts';
import { UsageError } from '../shared/command-line.ts';

export const SECTIONS = [
  'attributes',
  'bans',
  'counts',
  'dc',
  'failcounts',
  'failures',
  'fencing-failed',
  'fencing-pending',
  'fencing-succeeded',
  'maint-mode',
  'nodes',
  'operations',
  'options',
  'resources',
  'stack',
  'tickets',
  'times',
] as const;

/** Pacemaker has no section `health`, so it is not part of `all` or `default`. */
export type Section = (typeof SECTIONS)[number] | 'health';

/** Sections that `--hide-headers` removes. */
export const SUMMARY_SECTIONS: readonly Section[] = ['stack', 'dc', 'times', 'counts', 'maint-mode'];
export const FENCING_SECTIONS: readonly Section[] = [
  'fencing-failed',
  'fencing-pending',
  'fencing-succeeded',
];
const DEFAULT_TEXT_SECTIONS: readonly Section[] = [
  ...SUMMARY_SECTIONS,
  'nodes',
  'resources',
  'failures',
  'fencing-failed',
  'fencing-pending',
];

export const getDefaultSections = (format: 'text' | 'xml'): ReadonlySet<Section> =>
  new Set(format === 'xml' ? SECTIONS : DEFAULT_TEXT_SECTIONS);

const SECTION_GROUPS: Readonly<Record<string, readonly Section[]>> = {
  all: SECTIONS,
  health: ['health'],
  summary: SUMMARY_SECTIONS,
  fencing: FENCING_SECTIONS,
};

export interface SectionSelection {
  readonly sections: ReadonlySet<Section>;
  /** Show only bans whose ids begin with this prefix. */
  readonly banPrefix?: string;
}

/** Applies the comma-separated list of `--include` or `--exclude`. Throws `UsageError`. */
export function applySectionList(
  selection: SectionSelection,
  list: string,
  { include, format }: { readonly include: boolean; readonly format: 'text' | 'xml' },
): SectionSelection {
  const changeSections = include ? addSections : removeSections;
  let { sections, banPrefix } = selection;
  for (const entry of list.split(',')) {
    const [name = '', prefix] = entry.split(':');
    // In text output, `all` does not include the cluster options. They have to be named.
    if (name === 'all' && include && format === 'text')
      sections = removeSections(new Set(SECTIONS), ['options']);
    else if (name === 'none') sections = include ? new Set() : new Set(SECTIONS);
    else if (/^defaults?$/.test(name) && include)
      sections = addSections(sections, [...getDefaultSections(format)]);
    else if (name === 'bans') {
      if (include && prefix !== undefined) banPrefix = prefix;
      sections = changeSections(sections, ['bans']);
    } else sections = changeSections(sections, parseSectionName(name, include));
  }
  return { sections, ...(banPrefix === undefined ? {} : { banPrefix }) };
}

/** Returns the section or the sections of the group with this name. */
function parseSectionName(name: string, include: boolean): readonly Section[] {
  const group = lookUp(SECTION_GROUPS, name);
  if (group !== undefined) return group;
  const section = SECTIONS.find(section => section === name);
  if (section !== undefined) return [section];
  const names = include
    ? ['all', 'bans[:PREFIX]', 'default', 'fencing', 'none', 'summary', ...SECTIONS].filter(
        name => name !== 'bans',
      )
    : ['all', 'fencing', 'none', 'summary', ...SECTIONS];
  throw new UsageError(`${include ? '--include' : '--exclude'} options: ${names.sort().join(', ')}`);
}

export const addSections = (
  sections: ReadonlySet<Section>,
  addedSections: readonly Section[],
): ReadonlySet<Section> => new Set([...sections, ...addedSections]);

export const removeSections = (
  sections: ReadonlySet<Section>,
  removedSections: readonly Section[],
): ReadonlySet<Section> => new Set([...sections].filter(section => !removedSections.includes(section)));
