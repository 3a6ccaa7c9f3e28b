/** Descriptions of options as metadata in the format of OCF agents, which cluster shells read. */
import { CLUSTER_OPTIONS } from '../../model/options/cluster-options.ts';
import type { OptionDefinition } from '../../model/options/definition.ts';
import { FENCE_DEVICE_OPTIONS } from '../../model/options/fence-device-options.ts';
import { SCHEDULER_OPTIONS } from '../../model/options/scheduler-options.ts';
import { element, type XmlElement } from '../../xml/element.ts';

interface OptionGroup {
  readonly summary: string;
  readonly options: readonly OptionDefinition[];
}

const CIB_MANAGER_OPTIONS = new Set(['enable-acl', 'cluster-ipc-limit']);

/** The options of each of Pacemaker's daemons. Here, `pacemakerd` uses them all. */
export const DAEMON_OPTIONS = {
  'pacemaker-based': {
    summary: 'Options of the CIB manager',
    options: CLUSTER_OPTIONS.filter(({ name }) => CIB_MANAGER_OPTIONS.has(name)),
  },
  'pacemaker-controld': {
    summary: 'Options of the controller',
    options: CLUSTER_OPTIONS.filter(({ name }) => !CIB_MANAGER_OPTIONS.has(name)),
  },
  'pacemaker-fenced': {
    summary: 'Parameters that all fence devices support',
    options: FENCE_DEVICE_OPTIONS,
  },
  'pacemaker-schedulerd': { summary: 'Options of the scheduler', options: SCHEDULER_OPTIONS },
} as const satisfies Readonly<Record<string, OptionGroup>>;

/** Options that Pacemaker 3.0.0, for which the shells were written, does not describe. */
const UNKNOWN_TO_SHELLS = new Set(['fence-remote-without-quorum', 'stonith-timeout']);

/** The release of Pacemaker that has these options and defaults. */
const OPTIONS_RELEASE = '3.0.0';

export function daemonMetadataElement(daemon: keyof typeof DAEMON_OPTIONS): XmlElement {
  const { summary, options } = DAEMON_OPTIONS[daemon];
  const parameters = options.filter(({ name }) => !UNKNOWN_TO_SHELLS.has(name)).map(parameterElement);
  return element('resource-agent', { name: daemon, version: OPTIONS_RELEASE }, [
    // As in Pacemaker 3, the text is in a line of its own.
    element('version', {}, [], '\n    1.1\n  '),
    ...descriptionElements(summary, summary),
    element('parameters', {}, parameters),
  ]);
}

const TYPE_NAMES: Readonly<Record<OptionDefinition['type'], string>> = {
  boolean: 'boolean',
  text: 'string',
  version: 'string',
  integer: 'integer',
  'nonnegative-integer': 'integer',
  score: 'integer',
  port: 'integer',
  percentage: 'percentage',
  duration: 'time',
  timeout: 'time',
  choice: 'select',
};

/** Shells recognize the category of an option by these words, and its values by those in the long description. */
const CATEGORY_MARKS: Readonly<Partial<Record<NonNullable<OptionDefinition['category']>, string>>> = {
  advanced: '*** Advanced Use Only *** ',
  deprecated: '*** Deprecated *** ',
};

function parameterElement(option: OptionDefinition): XmlElement {
  const { type, values = [], category = 'ordinary', summary, help = summary } = option;
  const isChoice = type === 'choice';
  return element('parameter', { name: getNameForShells(option) }, [
    ...descriptionElements(
      `${CATEGORY_MARKS[category] ?? ''}${summary}`,
      isChoice ? `${help}  Allowed values: ${values.join(', ')}` : help,
    ),
    element(
      'content',
      { type: TYPE_NAMES[type], default: option.default },
      isChoice ? values.map(value => element('option', { value })) : [],
    ),
  ]);
}

/** Shells know several options only by an older name. Names with `crmd-` are from before Pacemaker 2. */
const getNameForShells = ({ name, aliases = [] }: OptionDefinition): string =>
  aliases.find(alias => !alias.startsWith('crmd-')) ?? name;

const descriptionElements = (summary: string, text: string): readonly XmlElement[] => [
  element('longdesc', { lang: 'en' }, [], text),
  element('shortdesc', { lang: 'en' }, [], summary),
];
