/** The generated pages of the manual. Those of the options and the shell are extracts of the manual pages. */
import { METRICS } from '../../src/web/metric-definitions.ts';
import { listEventParagraphs } from './event-page.ts';
import { escapeText, formatBullets, formatTable } from './markdown.ts';
import { listOptionParagraphs } from './option-reference.ts';
import { listProblemParagraphs } from './problem-page.ts';
import { listRecipeParagraphs } from './recipe-page.ts';
import { listNodeCheckParagraphs, listRequirementParagraphs } from './requirements-page.ts';
import { createShellPage } from './shell-page.ts';

export const GENERATED_MARK = '<!-- Written by "npm run reference". Change the source, not this page. -->';

/** Leaves out the optional words, which have brackets around them, also within other brackets. */
function shortenUsage(usage: string): string {
  const shorter = usage.replace(/ ?\[[^[\]]*\]/g, '');
  return shorter === usage ? usage : shortenUsage(shorter);
}

async function listShellParagraphs(): Promise<readonly string[]> {
  const levels = (await createShellPage()).parts.flatMap(({ title, blocks }) => {
    const commands = blocks
      .filter(block => block.kind === 'item')
      .map(({ term, text }) => `\`${shortenUsage(term).slice(title.length + 1)}\`: ${escapeText(text)}`);
    return commands.length === 0 ? [] : [`## ${title.toLowerCase()}`, formatBullets(commands)];
  });

  return [
    '# The shell `crm`',
    'All commands of the shell, with the operands that they require. `crm help cluster init` shows the options, the details and the exit statuses of one command, and `man crm` those of all. `crm --help` lists the options that precede any command, such as `--plan`, `--yes` and `--wait`.',
    ...levels,
  ];
}

function listMetricParagraphs(): readonly string[] {
  const rows = Object.entries(METRICS).map(([name, { type, labels, help }]) => {
    const sampleName = type === 'counter' ? `${name}_total` : name;
    return [`\`${sampleName}\``, type, labels.map(label => `\`${label}\``).join(', '), help];
  });
  return [
    '# Metrics',
    'What `pacemaker-web` serves at `/metrics`. [Monitoring](../operating/monitoring.md) shows how to collect them. Counters and histograms begin with the start of that server.',
    formatTable(['metric', 'type', 'labels', 'meaning'], rows),
  ];
}

/** The text of each page, by its path in the project. */
export async function createReferencePages(): Promise<ReadonlyMap<string, string>> {
  const pages = {
    'reference/problems': listProblemParagraphs(),
    'reference/events': listEventParagraphs(),
    'reference/options': listOptionParagraphs(),
    'reference/shell': await listShellParagraphs(),
    'reference/recipes': listRecipeParagraphs(),
    'reference/metrics': listMetricParagraphs(),
    'reference/requirements': listRequirementParagraphs(),
    'internals/node-check': listNodeCheckParagraphs(),
  };
  return new Map(
    Object.entries(pages).map(([name, paragraphs]) => [
      `docs/${name}.md`,
      `${GENERATED_MARK}\n${paragraphs.join('\n\n')}\n`,
    ]),
  );
}
