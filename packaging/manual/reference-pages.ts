/** The generated pages of docs/reference. Those of the options and the shell have the source of the manual pages. */
import { USAGE } from '../../src/crmsh/arguments.ts';
import { METRICS } from '../../src/web/metric-definitions.ts';
import { listEventParagraphs } from './event-page.ts';
import { escapeText, formatTable } from './markdown.ts';
import { createOptionPart } from './option-pages.ts';
import type { Block, Part } from './page.ts';
import { listProblemParagraphs } from './problem-page.ts';
import { listRecipeParagraphs } from './recipe-page.ts';
import { listRequirementParagraphs } from './requirements-page.ts';
import { createShellPage } from './shell-page.ts';

export const GENERATED_MARK = '<!-- Written by "npm run reference". Change the source, not this page. -->';

/** The title of each scope, and where its options are set. */
const OPTION_SCOPES = [
  ['cluster', 'Cluster options', 'For the whole cluster: `crm configure property maintenance-mode=true`.'],
  [
    'resource',
    'Meta attributes of resources',
    'For one resource: `crm resource meta web set migration-threshold 3`. For all: `crm configure rsc_defaults migration-threshold=3`.',
  ],
  [
    'operation',
    'Options of operations',
    'After `op` in a resource: `op monitor interval=10s timeout=30s`. For all: `crm configure op_defaults timeout=60s`.',
  ],
  [
    'fence-device',
    'Parameters of fence devices',
    "After `params` in a [fence device](../operating/fencing.md), beside the agent's own parameters.",
  ],
  [
    'host',
    'Settings of a host',
    'In `/etc/default/pacemaker` (on RHEL and SUSE: `/etc/sysconfig/pacemaker`). The daemons read them at their start.',
  ],
] as const;

const formatVerbatim = (text: string): string => `\`\`\`text\n${text.trimEnd()}\n\`\`\``;

const formatLink = (title: string): string => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;

const listItems = ({ blocks }: Part): readonly Extract<Block, { readonly kind: 'item' }>[] =>
  blocks.filter(block => block.kind === 'item');

function listOptionParagraphs(): readonly string[] {
  return [
    '# Options',
    'All options, with their defaults. On a server, `man pacemaker-options` and `man pacemakerd` have the same text.',
    OPTION_SCOPES.map(([, title]) => `- ${formatLink(title)}`).join('\n'),
    ...OPTION_SCOPES.flatMap(([scope, title, place]) => [
      `## ${title}`,
      place,
      ...listItems(createOptionPart(scope)).map(({ term, text }) => `**\`${term}\`**: ${escapeText(text)}`),
    ]),
  ];
}

const MAX_REPEATED_CHARACTERS = 300;

/** The help of each command is complete. On one page, a long paragraph such as the syntax of rules is needed only once. */
function replaceRepetitions(details: string, usage: string, firstUses: Map<string, string>): string {
  const paragraphs = details.split('\n\n').map(paragraph => {
    const command = firstUses.get(paragraph);
    if (command !== undefined) return `See also "${command}".`;
    if (paragraph.length > MAX_REPEATED_CHARACTERS) firstUses.set(paragraph, usage.replace(/ [^a-z].*/, ''));
    return paragraph;
  });
  return [...new Set(paragraphs)].join('\n\n');
}

async function listShellParagraphs(): Promise<readonly string[]> {
  const levels = (await createShellPage()).parts.filter(part => listItems(part).length > 0);
  const firstUses = new Map<string, string>();
  return [
    '# The shell `crm`',
    'All commands of the shell. On a server, `man crm` and `crm help LEVEL COMMAND` have the same text. The syntax of resources, constraints and alerts is under [crm configure](#crm-configure).',
    formatVerbatim(USAGE),
    levels.map(({ title }) => `- ${formatLink(title.toLowerCase())}`).join('\n'),
    ...levels.flatMap(level => [
      `## ${level.title.toLowerCase()}`,
      ...listItems(level).flatMap(({ term, text, details }) => [
        `**\`${term}\`**: ${escapeText(text)}.`,
        ...(details === undefined ? [] : [formatVerbatim(replaceRepetitions(details, term, firstUses))]),
      ]),
    ]),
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
    problems: listProblemParagraphs(),
    events: listEventParagraphs(),
    options: listOptionParagraphs(),
    shell: await listShellParagraphs(),
    recipes: listRecipeParagraphs(),
    metrics: listMetricParagraphs(),
    requirements: listRequirementParagraphs(),
  };
  return new Map(
    Object.entries(pages).map(([name, paragraphs]) => [
      `docs/reference/${name}.md`,
      `${GENERATED_MARK}\n${paragraphs.join('\n\n')}\n`,
    ]),
  );
}
