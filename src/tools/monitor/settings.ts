/** The selected parts and details of the displayed status. Command-line options set them, keys change them. */
import { PLAIN_VIEW, type View } from '../../core/report/status/view.ts';
import { type CommandLine, UsageError } from '../shared/command-line.ts';
import type { definition } from './definition.ts';
import {
  addSections,
  applySectionList,
  FENCING_SECTIONS,
  getDefaultSections,
  removeSections,
  type Section,
  type SectionSelection,
  SUMMARY_SECTIONS,
} from './sections.ts';

export interface Settings {
  readonly view: View;
  readonly sections: ReadonlySet<Section>;
  /** Show every event of the fencing history, not only the latest of equal ones. */
  readonly isFullFencingHistory: boolean;
}

const SECTION_OF_OPTION = {
  failcounts: 'failcounts',
  operations: 'operations',
  'timing-details': 'operations',
  tickets: 'tickets',
  'show-node-attributes': 'attributes',
  'neg-locations': 'bans',
} as const;

type MonitorCommandLine = CommandLine<typeof definition.options>;

/** Applies the options in the order of the command line. Throws `UsageError`. */
export function getSettings({ values, givenOptions }: MonitorCommandLine, format: 'text' | 'xml'): Settings {
  let selection: SectionSelection = { sections: getDefaultSections(format) };
  let isFullFencingHistory = false;
  const listIndexes = { include: 0, exclude: 0 };
  for (const option of givenOptions) {
    const { sections } = selection;
    if (option === 'include' || option === 'exclude') {
      const list = values[option][listIndexes[option]++] ?? '';
      selection = applySectionList(selection, list, { include: option === 'include', format });
    } else if (option === 'hide-headers') {
      selection = { ...selection, sections: removeSections(sections, SUMMARY_SECTIONS) };
    } else if (option === 'fence-history') {
      const level = parseFencingLevel(values['fence-history']);
      selection = { ...selection, sections: selectFencingSections(sections, level) };
      isFullFencingHistory = level === 3;
    } else if (Object.hasOwn(SECTION_OF_OPTION, option)) {
      const section = SECTION_OF_OPTION[option as keyof typeof SECTION_OF_OPTION];
      selection = { ...selection, sections: addSections(sections, [section]) };
    }
  }
  const prefix = values['neg-locations'];
  const banPrefix = typeof prefix === 'string' ? prefix : selection.banPrefix;
  return { sections: selection.sections, isFullFencingHistory, view: getView(values, format, banPrefix) };
}

const getView = (
  values: MonitorCommandLine['values'],
  format: 'text' | 'xml',
  banPrefix: string | undefined,
): View => ({
  ...PLAIN_VIEW,
  inactive: values.inactive || format === 'xml',
  detail: values['show-detail'],
  byNode: values['group-by-node'],
  brief: values.brief,
  description: values['show-description'],
  timing: values['timing-details'] || format === 'xml',
  quiet: values.quiet,
  onlyNode: values.node,
  onlyResource: values.resource,
  banPrefix,
});

function parseFencingLevel(text: string | true | undefined): number {
  const level = text === true || text === undefined ? 2 : Number(text);
  if (![0, 1, 2, 3].includes(level)) throw new UsageError(`Fence history must be 0-3, not ${text}`);
  return level;
}

/** Selects the fencing sections for a level of `--fence-history`. */
export function selectFencingSections(sections: ReadonlySet<Section>, level: number): ReadonlySet<Section> {
  const otherSections = removeSections(sections, FENCING_SECTIONS);
  if (level === 0) return otherSections;
  return addSections(otherSections, level === 1 ? ['fencing-failed', 'fencing-pending'] : FENCING_SECTIONS);
}
