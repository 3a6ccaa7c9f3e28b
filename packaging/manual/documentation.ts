/** The installed documentation: manual pages, and completion in bash. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { CommandDefinition } from '../../src/tools/shared/command-line.ts';
import type { PackageFile } from '../file-list.ts';
import { formatCompletionScript } from './completion.ts';
import { createOptionPage, createOptionPart } from './option-pages.ts';
import { formatPage, type Page, type Part } from './page.ts';
import { createShellPage } from './shell-page.ts';
import { createToolPage } from './tool-page.ts';

const SOURCE = join(import.meta.dirname, '../../src');
export const COMPLETION_FOLDER = '/usr/share/bash-completion/completions';

const PACEMAKERD_PARTS: readonly Part[] = [
  {
    title: 'SERVICES',
    blocks: [
      {
        kind: 'paragraph',
        text: 'systemd starts pacemakerd as pacemaker.service, and the executor, which runs the agents, as pacemaker-execd.service.',
      },
      {
        kind: 'item',
        term: 'systemctl stop pacemaker',
        text: 'Stops the services of this node, or moves them to other nodes, and leaves the cluster.',
      },
      {
        kind: 'item',
        term: 'systemctl reload pacemaker',
        text: 'Replaces the running programs by the installed ones. Services continue to run.',
      },
    ],
  },
  createOptionPart('host'),
  {
    title: 'FILES',
    blocks: [
      { kind: 'item', term: '/etc/default/pacemaker', text: 'Values of the environment variables' },
      {
        kind: 'item',
        term: '/var/lib/pacemaker/cib/cib.xml',
        text: 'Configuration of the cluster, with backups',
      },
      { kind: 'item', term: '/var/log/pacemaker/pacemaker.log', text: 'Detailed log' },
    ],
  },
];

/** Parts of pages that are not in the definition of the command. */
const OTHER_PARTS: Readonly<Record<string, readonly Part[]>> = { pacemakerd: PACEMAKERD_PARTS };

/** `commands`: names of the installed tools and daemons, without the shell. */
export async function listDocumentation(commands: readonly string[]): Promise<readonly PackageFile[]> {
  const definitions = await Promise.all(commands.map(loadDefinition));
  const pages = [
    ...definitions.map(definition => createToolPage(definition, OTHER_PARTS[definition.name])),
    createOptionPage(),
    await createShellPage(),
  ];
  const [firstCommand = '', ...otherCommands] = commands;
  return [
    ...pages.map(createPageFile),
    { target: `${COMPLETION_FOLDER}/${firstCommand}`, content: formatCompletionScript(definitions) },
    ...otherCommands.map(name => ({ target: `${COMPLETION_FOLDER}/${name}`, link: firstCommand })),
  ];
}

const createPageFile = (page: Page): PackageFile => ({
  target: `/usr/share/man/man${page.section}/${page.name}.${page.section}.gz`,
  content: gzipSync(formatPage(page), { level: 9 }),
});

export async function loadDefinition(command: string): Promise<CommandDefinition> {
  const folder = readdirSync(join(SOURCE, 'programs')).includes(`${command}.ts`) ? 'programs' : 'tools';
  const file = join(SOURCE, folder, folder === 'tools' ? `${command.replace('_', '-')}.ts` : `${command}.ts`);
  const { tool } = (await import(file)) as { readonly tool: { readonly definition: CommandDefinition } };
  return tool.definition;
}
