/** The page of the recipes, from their definitions. */
import { listChecks, listInherent } from '../../src/core/crm-language/recipes/conditions.ts';
import { describeNeed, type Template } from '../../src/core/crm-language/recipes/definition.ts';
import { listShownParameters } from '../../src/core/crm-language/recipes/variables.ts';
import { SCRIPTS } from '../../src/crmsh/commands/script.ts';
import { escapeText, formatBullets, formatTable } from './markdown.ts';

const formatList = (title: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [title, formatBullets(lines.map(escapeText))];

function listParagraphs([name, template]: [string, Template]): readonly string[] {
  const { summary, conditions } = template;
  const rows = listShownParameters(template).map(([key, parameter]) => [
    `\`${key}\``,
    escapeText(parameter.help),
    escapeText(describeNeed(parameter)),
  ]);

  return [
    `## ${name}`,
    `\`crm script run ${name}\`: ${escapeText(summary)}.`,
    formatTable(['parameter', 'meaning', 'value'], rows),
    ...formatList('It is refused if:', listChecks(conditions)),
    ...formatList('Conditions:', listInherent(conditions)),
  ];
}

export const listRecipeParagraphs = (): readonly string[] => [
  '# Recipes',
  'All [recipes](../operating/recipes.md), with their parameters, the [refusals](../operating/changes.md#refusals) that concern them, and their conditions. A *condition* is something that you must do or accept, because the cluster cannot check it. Each recipe also has the parameter `id`, the name of its service. On a server, `crm script show NAME` has the same text.',
  Object.keys(SCRIPTS)
    .map(name => `[${name}](#${name})`)
    .join(', '),
  ...Object.entries(SCRIPTS).flatMap(listParagraphs),
];
