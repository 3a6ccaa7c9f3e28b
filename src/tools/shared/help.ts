/** Help and version texts in the layout of Pacemaker's tools. */
import { AUTHORS, BUILD, FEATURE_SET, FEATURES, PACEMAKER_VERSION } from '../../core/model/version.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import type { CommandDefinition, OptionDefinition } from './command-line.ts';

/** Width of the help text in characters. */
const WIDTH = 100;

type OptionEntry = readonly [name: string, option: OptionDefinition];

/** The output of `--help` (topic `main`), `--help-all` (`all`) or `--help-GROUP` (the key of the group). */
export function formatHelp(command: CommandDefinition, topic: string): string {
  const isScript = command.script !== undefined;
  const options = Object.entries(command.options)
    .filter(([, { hidden, group }]) => hidden === undefined && !(isScript && group === 'output'))
    .map(([name, option]): OptionEntry => [name, isScript ? asScriptOption(option) : option]);
  const helpOptions = listHelpOptions(command);
  const nameLengths = [...helpOptions, ...options].map(entry => formatOptionNames(...entry).length);
  const column = Math.max(...nameLengths) + 5;
  const formatSection = (title: string, entries: readonly OptionEntry[]): string =>
    entries.length === 0 ? '' : `${title}:\n${entries.map(entry => formatOption(entry, column)).join('')}\n`;
  const optionsInGroup = (key: string | undefined) => options.filter(([, { group }]) => group === key);
  const groups = Object.entries(command.groups)
    .filter(([key]) => topic === 'all' || topic === key)
    .map(([key, { title }]) => formatSection(title, optionsInGroup(key)));
  const hasMainSections = topic === 'main' || topic === 'all';
  const operands = command.operands === undefined ? '' : ` ${command.operands}`;
  return [
    `Usage:\n  ${command.name} [OPTION…]${operands}\n\n${command.summary}\n\n`,
    hasMainSections ? formatSection('Help Options', helpOptions) : '',
    ...groups,
    hasMainSections ? formatSection('Application Options', optionsInGroup(undefined)) : '',
    command.notes === undefined ? '' : `${command.notes}\n`,
  ].join('');
}

/** Scripts have neither groups of options nor `-$`. */
function asScriptOption({ group: _, short, ...option }: OptionDefinition): OptionDefinition {
  return short === undefined || short === '$' ? option : { ...option, short };
}

function listHelpOptions(command: CommandDefinition): readonly OptionEntry[] {
  const isLetterUsed = Object.values(command.options).some(({ short }) => short === 'h');
  const groups = Object.entries(command.groups).map(
    ([key, { helpTopic }]): OptionEntry => [`help-${key}`, { takes: 'nothing', help: `Show ${helpTopic}` }],
  );
  const help: OptionEntry = [
    'help',
    { short: isLetterUsed ? '?' : 'h', takes: 'nothing', help: 'Show help options' },
  ];
  if (command.script !== undefined) return [help];
  return [help, ['help-all', { takes: 'nothing', help: 'Show all help options' }], ...groups];
}

function formatOptionNames(name: string, { short, valueName, takes }: OptionDefinition): string {
  const value = takes === 'nothing' || takes === 'count' ? '' : `=${valueName ?? 'VALUE'}`;
  return `${short === undefined ? '' : `-${short}, `}--${name}${value}`;
}

function formatOption([name, option]: OptionEntry, column: number): string {
  const indent = `\n${' '.repeat(column + 2)}`;
  return `  ${formatOptionNames(name, option).padEnd(column)}${wrapText(option.help, WIDTH - column).join(indent)}\n`;
}

function wrapText(text: string, width: number): string[] {
  const lines: string[] = [''];
  for (const word of text.split(' ')) {
    const last = lines.at(-1) as string;
    if (last === '') lines[lines.length - 1] = word;
    else if (last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

export const featuresElement = (): XmlElement =>
  element('pacemakerd', { version: PACEMAKER_VERSION, build: BUILD, feature_set: FEATURE_SET }, [
    element(
      'features',
      {},
      FEATURES.split(' ').map(feature => element('feature', {}, [], feature)),
    ),
  ]);

export const versionElement = (): XmlElement =>
  element('version', {
    program: 'Pacemaker',
    version: PACEMAKER_VERSION,
    author: AUTHORS,
    build: BUILD,
    features: FEATURES,
  });
