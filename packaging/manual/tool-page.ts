import type { CommandDefinition, OptionDefinition } from '../../src/tools/shared/command-line.ts';
import type { Block, Page, Part } from './page.ts';

/** The manual page of a command-line tool or daemon. */
export function createToolPage(definition: CommandDefinition, otherParts: readonly Part[] = []): Page {
  const { name, summary, operands, groups, notes } = definition;
  const options = Object.entries(definition.options).filter(([, { hidden }]) => hidden === undefined);
  const listGroup = (key: string | undefined): readonly Block[] =>
    options.filter(([, { group }]) => group === key).map(entry => createItem(...entry));
  return {
    name,
    section: 8,
    summary: summary.replace(`${name} - `, ''),
    parts: [
      {
        title: 'SYNOPSIS',
        blocks: [{ kind: 'paragraph', text: `${name} [OPTION…] ${operands ?? ''}` }],
      },
      {
        title: 'OPTIONS',
        blocks: [
          { kind: 'item', term: '-h, --help', text: 'Show the most important options' },
          { kind: 'item', term: '--help-all', text: 'Show all options' },
          ...listGroup(undefined),
          ...Object.entries(groups).flatMap(([key, { title }]): readonly Block[] => [
            { kind: 'heading', text: title },
            ...listGroup(key),
          ]),
        ],
      },
      ...(notes === undefined
        ? []
        : [{ title: 'NOTES', blocks: [{ kind: 'verbatim', text: notes } as const] }]),
      ...otherParts,
    ],
  };
}

function createItem(name: string, { short, takes, valueName = 'VALUE', help }: OptionDefinition): Block {
  const value = takes === 'nothing' || takes === 'count' ? '' : `=${valueName}`;
  return { kind: 'item', term: `${short === undefined ? '' : `-${short}, `}--${name}${value}`, text: help };
}
