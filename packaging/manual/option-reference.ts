/** The paragraphs of docs/reference/options.md. */
import type { OptionDefinition, OptionScope } from '../../src/core/model/options/definition.ts';
import { OPTIONS } from '../../src/core/model/options/registry.ts';
import { escapeText, formatBullets } from './markdown.ts';
import { describeOption } from './option-pages.ts';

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

/** Options that differ only in one word of their names share an entry. */
const FAMILIES = [
  {
    pattern: /^accept-/,
    text: 'Your reason for [accepting that finding](../operating/health.md#accept-a-finding), which is then a note.',
    formatTerm: (options: readonly OptionDefinition[]) => formatNames(options),
  },
  {
    pattern: /^pcmk_[a-z]+_(?:action|timeout|retries)$/,
    text: "ACTION is `reboot`, `off`, `on`, `list`, `monitor` or `status`. They set the agent's action that is run in its place, its maximum duration, and the number of attempts within that time.",
    formatTerm: () => '`pcmk_ACTION_action`, `pcmk_ACTION_timeout`, `pcmk_ACTION_retries`',
  },
];

const formatNames = (options: readonly OptionDefinition[]): string =>
  options.map(({ name }) => `\`${name}\``).join(', ');

const formatLink = (title: string): string => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;

/** An administrator sets no option of these categories, so the page only names them. */
const NAMED_CATEGORIES = { generated: 'Set by the cluster', deprecated: 'Deprecated' };

const hasOwnEntry = ({ name, category = 'ordinary' }: OptionDefinition): boolean =>
  !(category in NAMED_CATEGORIES) && !FAMILIES.some(({ pattern }) => pattern.test(name));

function listEntries(scope: OptionScope): readonly string[] {
  const options = OPTIONS[scope];
  const entries = options
    .filter(hasOwnEntry)
    .map(option => `**\`${option.name}\`**: ${escapeText(describeOption(option))}`);

  const families = FAMILIES.flatMap(({ pattern, text, formatTerm }) => {
    const members = options.filter(({ name }) => pattern.test(name));
    return members.length === 0 ? [] : `**${formatTerm(members)}**: ${text}`;
  });

  const named = Object.entries(NAMED_CATEGORIES).flatMap(([category, title]) => {
    const members = options.filter(option => option.category === category);
    return members.length === 0 ? [] : `${title}: ${formatNames(members)}.`;
  });

  return [...entries, ...families, ...named];
}

export const listOptionParagraphs = (): readonly string[] => [
  '# Options',
  'The options, with their defaults. On a server, `man pacemaker-options` and `man pacemakerd` also describe those that this page only names.',
  formatBullets(OPTION_SCOPES.map(([, title]) => formatLink(title))),
  ...OPTION_SCOPES.flatMap(([scope, title, place]) => [`## ${title}`, place, ...listEntries(scope)]),
];
