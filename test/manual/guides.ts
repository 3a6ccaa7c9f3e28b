/** The configurations that the pages of the manual create. */
import assert from 'node:assert/strict';
import { SETUP } from '../../src/core/crm-language/recipes/postgresql.ts';
import { TEMPLATES } from '../../src/core/crm-language/recipes/templates.ts';
import { fillScript } from '../../src/crmsh/commands/script.ts';
import { readFile, readPage } from './pages.ts';

export const RECIPES = { ...TEMPLATES, postgresql: SETUP };

const CHANGE =
  /^crm (?:script run (?!postgresql-restore)(.*)(?<!--plan)|configure (?:load update - <<END\n([\s\S]*?)^END|load update \S+\/(docs\/\S+)|((?:primitive|group|clone|location|colocation|order|property|fencing_topology) .*)))$/gm;

function fillRecipe(words: string): string {
  const filled = fillScript(words.split(' '));
  return filled.ok ? filled.text : assert.fail(filled.message);
}

/** The statements of each command in the `sh` blocks of a page, in crm syntax. */
export function listChanges(page: string): readonly string[] {
  return [...page.matchAll(CHANGE)].map(([, recipe, text, file, line]) => {
    if (recipe !== undefined) return fillRecipe(recipe);
    return file === undefined ? (text ?? line).replaceAll('\\$', '$') : readFile(file);
  });
}

export const readGuide = (link: string): readonly string[] => listChanges(readPage(link));

/** A new cluster. */
export function formatNodes(count: number): string {
  const nodes = Array.from({ length: count }, (_, i) => `node ${i + 1}: node${i + 1}\n`);
  return `${nodes.join('')}rsc_defaults resource-stickiness=1`;
}
