/** The page of the recipes, from their definitions. */
import { listChecks, listInherent } from '../../src/core/crm-language/recipes/conditions.ts';
import { describeNeed, type Template } from '../../src/core/crm-language/recipes/definition.ts';
import { listShownParameters } from '../../src/core/crm-language/recipes/variables.ts';
import { SCRIPTS } from '../../src/crmsh/commands/script.ts';
import { escapeText, formatBullets } from './markdown.ts';

/** A parameter with the same meaning in so many recipes is described once. */
const MIN_SHARING_RECIPES = 3;

type NamedParameter = ReturnType<typeof listShownParameters>[number];

const formatMeaning = ([key, { help }]: NamedParameter): string => `\`${key}\`: ${escapeText(help)}`;

const formatKey = ([key, parameter]: NamedParameter): string =>
  parameter.isOptional ? `\`${key}\`` : `\`${key}\` (${escapeText(describeNeed(parameter))})`;

function listSharedMeanings(): readonly string[] {
  const uses = Map.groupBy(Object.values(SCRIPTS).flatMap(listShownParameters), formatMeaning);
  return [...uses].filter(([, users]) => users.length >= MIN_SHARING_RECIPES).map(([meaning]) => meaning);
}

function listParagraphs(
  name: string,
  template: Template,
  sharedMeanings: readonly string[],
): readonly string[] {
  const { shared = [], own = [] } = Object.groupBy(listShownParameters(template), parameter =>
    sharedMeanings.includes(formatMeaning(parameter)) ? 'shared' : 'own',
  );
  const parameters = [
    ...own.map(parameter => `${formatKey(parameter)}: ${escapeText(parameter[1].help)}`),
    ...(shared.length === 0 ? [] : [`[shared](#shared-parameters): ${shared.map(formatKey).join(', ')}`]),
  ];

  return [
    `## ${name}`,
    `\`crm script run ${name}\`: ${escapeText(template.summary)}.`,
    formatBullets(parameters),
    ...listInherent(template.conditions).map(condition => `**Condition:** ${escapeText(condition)}`),
  ];
}

function listRefusals(): readonly string[] {
  const texts = Object.values(SCRIPTS).flatMap(({ conditions }) => listChecks(conditions));
  return [...new Set(texts)].map(escapeText);
}

export function listRecipeParagraphs(): readonly string[] {
  const sharedMeanings = listSharedMeanings();
  return [
    '# Recipes',
    'All [recipes](../operating/recipes.md) of `crm script run`, with their parameters. A parameter is optional unless it is marked. A *condition* is something that you must do or accept, because the cluster cannot check it. On a server, `crm script show NAME` has all of this for one recipe, with its [refusals](#refusals).',
    Object.keys(SCRIPTS)
      .map(name => `[${name}](#${name})`)
      .join(', '),
    '## Shared parameters',
    formatBullets(['`id`, in each recipe: the name of its service', ...sharedMeanings]),
    ...Object.entries(SCRIPTS).flatMap(([name, template]) => listParagraphs(name, template, sharedMeanings)),
    '## Refusals',
    'A recipe is [refused](../operating/changes.md#refusals) if:',
    formatBullets(listRefusals()),
  ];
}
