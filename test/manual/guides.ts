/** The configurations that the pages of the manual create. */
import assert from 'node:assert/strict';
import { emptyCib } from '../../src/core/cib/empty.ts';
import { TEMPLATES } from '../../src/core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../src/core/crm-language/recipes/terminal-recipes.ts';
import { fillScript } from '../../src/crmsh/commands/script.ts';
import { adviseForUnit } from '../../src/planning/agents/advice.ts';
import { formatText } from '../../src/planning/change.ts';
import { applyFormEdit } from '../../src/planning/edits/form-edits.ts';
import { readFile, readPage } from './pages.ts';

export const RECIPES = { ...TEMPLATES, ...TERMINAL_RECIPES };

const CHANGE =
  /^crm (?:script run (?!postgresql-restore)(.*)(?<!--plan)|configure (?:load update - <<END\n([\s\S]*?)^END|load update \S+\/(docs\/\S+)|((?:primitive|group|clone|location|colocation|order|property|fencing_topology) .*)))$/gm;

function fillRecipe(words: string): string {
  const filled = fillScript(words.split(' '));
  return filled.ok ? filled.text : assert.fail(filled.message);
}

/** The shell gives the unit of a statement its operations. */
function completeUnit(statement: string): string {
  const agent = /^primitive \S+ (systemd:\S+)/.exec(statement)?.[1];
  if (agent === undefined) return statement;

  const completion = { origin: 'statement', advice: { [agent]: adviseForUnit([]) } } as const;
  return formatText(applyFormEdit(emptyCib(), { create: statement, completion }, 0).cib);
}

/** The statements of each command in the `sh` blocks of a page, in crm syntax. */
export function listChanges(page: string): readonly string[] {
  return [...page.matchAll(CHANGE)].map(([, recipe, text, file, line]) => {
    if (recipe !== undefined) return fillRecipe(recipe);
    if (line !== undefined) return completeUnit(line.replaceAll('\\$', '$'));
    return file === undefined ? text.replaceAll('\\$', '$') : readFile(file);
  });
}

export const readGuide = (link: string): readonly string[] => listChanges(readPage(link));

/** A new cluster. */
export function formatNodes(count: number): string {
  const nodes = Array.from({ length: count }, (_, i) => `node ${i + 1}: node${i + 1}\n`);
  return `${nodes.join('')}rsc_defaults resource-stickiness=1`;
}
