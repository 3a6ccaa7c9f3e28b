/** The page of the recipes, from their definitions. */
import { describeNeed, type Template } from '../../src/core/crm-language/recipes/definition.ts';
import { SCRIPTS } from '../../src/crmsh/commands/script.ts';
import { escapeText, formatBullets, formatTable } from './markdown.ts';

function listParagraphs([name, { summary, conditions = [], parameters }]: [
  string,
  Template,
]): readonly string[] {
  const rows = Object.entries(parameters).map(([key, parameter]) => [
    `\`${key}\``,
    escapeText(parameter.help),
    escapeText(describeNeed(parameter)),
  ]);

  return [
    `## ${name}`,
    `\`crm script run ${name}\`: ${escapeText(summary)}.`,
    formatTable(['parameter', 'meaning', 'value'], rows),
    ...(conditions.length === 0 ? [] : ['Conditions:', formatBullets(conditions.map(escapeText))]),
  ];
}

export const listRecipeParagraphs = (): readonly string[] => [
  '# Recipes',
  'All [recipes](../operating/recipes.md), with their parameters and conditions. A *condition* is something that you must do or accept, and that the cluster cannot check. Each recipe also has the parameter `id`, the name of its service. On a server, `crm script show NAME` has the same text.',
  Object.keys(SCRIPTS)
    .map(name => `[${name}](#${name})`)
    .join(', '),
  ...Object.entries(SCRIPTS).flatMap(listParagraphs),
];
