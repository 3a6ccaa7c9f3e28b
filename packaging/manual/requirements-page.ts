/** The two pages on the check of a node: one for administrators, and one from its tables and limits. */
import { MAX_DIGESTED_BYTES, MAX_FOLDER_ENTRIES } from '../../src/node-check/file-facts.ts';
import { QUESTION_SECONDS } from '../../src/node-check/inquiry.ts';
import { MIN_FREE_BYTES } from '../../src/node-check/lacks.ts';
import { AGENT_NEEDS } from '../../src/node-check/needs.ts';
import { NODE_RULES } from '../../src/node-check/node-findings.ts';
import { MAX_PATHS } from '../../src/node-check/readiness.ts';
import { NEED_TEXTS, SETUP_TEXTS } from '../../src/node-check/requirements.ts';
import { SERVER_TESTS } from '../../src/node-check/servers.ts';

const formatItems = (items: readonly string[]): string => items.map(item => `- ${item}`).join('\n');
const formatNames = (names: readonly string[]): string => names.map(name => `\`${name}\``).join(', ');
const formatSize = (bytes: number): string => `${bytes / 2 ** 20} MB`;

const LEVELS = { error: ' (an error)', warning: '', advice: ' (a note)' };

const METHOD = [
  '# The rules of the node check',
  'The unit of the shop is still enabled on node2. Nothing shows that until node2 boots, and the shop runs twice. So each node [checks itself](../reference/requirements.md), by the code in `src/node-check`. This page lists all that it looks for.',
  '## The method',
  'Each result is [stored in the CIB](formats.md#the-result-of-a-nodes-check), where the scheduler ignores it.',
  formatItems([
    'A finding counts only if a second look has it too. That look waits for a running package manager.',
    'A service that starts or stops meanwhile keeps its previous result. One in maintenance gets no new finding about its start.',
    `An agent or a disk that does not answer within ${QUESTION_SECONDS} s makes the check incomplete, which is a finding.`,
    'What a node in standby lacks is only a note.',
  ]),
  'Of an agent, it calls only `meta-data`. It follows no path into an automount, or into a folder that the cluster mounts.',
];

const listStartParagraphs = (): readonly string[] => [
  '## What a start needs',
  'Each node that may run a service looks for:',
  formatItems([
    'the agent, and the secrets of `cibsecret`',
    ...Object.values(NEED_TEXTS),
    `room in the folders that the service names: an inode, and 1 % or ${formatSize(MIN_FREE_BYTES)}`,
  ]),
  `It knows the programs and accounts of these agents: ${formatNames(Object.keys(AGENT_NEEDS))}.`,
  'It also reports a second copy: a unit, address or mount that is active where the cluster has not started it. An IPv4 address on `lo` counts, unless it is set up for direct routing, as with `arp_ignore` or `lvs_support=true`.',
];

const listComparisonParagraphs = (): readonly string[] => [
  '## The comparison with the active node',
  'For everything else, the node on which the service runs is the model. The check compares these paths:',
  formatItems([
    'those in the meta attribute `same-files`',
    'the folder of configuration of nginx, Apache and HAProxy',
    'those that a parameter names',
    'those that the loaded unit names: its files, its conditions, the values of its variables, and the words of `ExecStart`, also relative to `WorkingDirectory`',
  ]),
  'A path that the spare lacks is a **warning** if it is declared, in a declared folder, a word of the command, or in `/etc` or `/usr`. Any other missing path is a note, and so is another mode, owner or content, and a file that is missing in the folder of a server. Logs, databases, and most of `/var` count only if you declare them. A difference counts once both nodes were checked after the change.',
  `These also warn if they pass only on the active node: the agent's \`meta-data\`, the right of the account to read the files in its command, a condition that a path does not exist, and the servers' own tests (${formatNames(Object.values(SERVER_TESTS))}). So does another uid of a unit's \`User\`, if its storage moves. A test that fails on the active node, too, is a note.`,
  "A server's test runs as root, and loads the server's modules. It is skipped for a unit with another `User`, and for a server whose storage moves; a note then says so.",
  `The CIB gets no content of a file, only digests with a secret key. For those, the hourly check needs \`/etc/corosync/authkey\`. A folder is one digest, and a declared one also has a short digest of each name in it. So only \`crm cluster health\` names the files that differ. In a folder, links compare as text, and no mount is entered. The limits are ${MAX_PATHS} paths for a service and ${MAX_FOLDER_ENTRIES.toLocaleString('en')} entries in a folder; a file above ${formatSize(MAX_DIGESTED_BYTES)} is compared by its size.`,
];

const listSetupParagraphs = (): readonly string[] => [
  '## How a service is set up',
  'The shell, the page and the API look for these before they add or change a primitive, and [refuse](../operating/changes.md#refusals) the harmful ones. `pcs` leaves them to the next check.',
  formatItems(Object.values(SETUP_TEXTS)),
  'An unmanaged resource may have another starter, and so may a clone that runs on all nodes and has no primary.',
  '## The node itself',
  formatItems([
    ...NODE_RULES.map(({ text, level }) => `${text}${LEVELS[level]}`),
    'an alert agent that `hacluster` cannot execute',
  ]),
  'An error fails `crm cluster health`. A remote or guest node checks only its services, and the contents of its files are not compared with those of cluster nodes.',
];

const OVERVIEW = [
  '# What the cluster needs, and what checks it',
  'Each node [checks itself](../operating/health.md#is-the-spare-node-ready) for the faults that would otherwise show only in a failover. [Safety](../concepts/safety.md#what-you-must-provide) has the conditions that stay with you, and [Problems](problems.md) the mistakes in a configuration.',
  '## The check of a node',
  'A timer runs `crm cluster health --local` two minutes after the start of a node, and then once an hour. To switch it off, run `systemctl mask --now pacemaker-check.timer`, and then `crm cluster health` once. **The check only looks,** for [these things](../internals/node-check.md):',
  formatItems([
    'what the start of each service needs: its agent, programs, accounts, folders, disks and secrets',
    'differences from the active node, in the files that the unit, a parameter or `same-files` names',
    'a second copy of a service, and anything else that could start it or mount its disk',
    "the node's own Corosync, `sbd`, disk and alert agents",
  ]),
  'It cannot know that an earlier service creates a file or an account. If that is so, [accept the finding](../operating/health.md#accept-a-finding).',
  '`crm cluster health` checks all nodes over ssh. It also tests [the fencing](../operating/fencing.md) and the settings of a replicated database. It compares the clocks, the releases, and the files and keys of Corosync, and explains why nodes do not see each other.',
];

const GAPS = [
  '## What no check can see',
  'Only a start on that node shows these. `crm cluster drill` or a switchover makes one.',
  formatItems([
    'A missing library, or a file that only the code or the configuration of your program names. Declare such a file in `same-files`.',
    'A file in the words of a command that the active node has lost, too.',
    'A wrong password, an expired certificate, a firewall, a port in use, too little memory, or a denial by SELinux.',
    'Anything on storage that the cluster mounts, in a container, or in a unit with its own root folder or bind mounts.',
    'A script, a job or a unit of another name that starts your service or mounts its disk.',
    'A path with a wildcard, and an edit of a unit that systemd has not loaded.',
  ]),
];

export const listRequirementParagraphs = (): readonly string[] => [...OVERVIEW, ...GAPS];

export const listNodeCheckParagraphs = (): readonly string[] => [
  ...METHOD,
  ...listStartParagraphs(),
  ...listComparisonParagraphs(),
  ...listSetupParagraphs(),
];
