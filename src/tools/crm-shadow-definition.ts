import { defineCommand } from './shared/command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from './shared/tool.ts';

function query(short: string, help: string) {
  return { short, takes: 'nothing', group: 'queries', help } as const;
}

function command(short: string, help: string) {
  return { short, takes: 'value', valueName: 'NAME', group: 'commands', help } as const;
}

function option(short: string, help: string) {
  return { short, takes: 'nothing', group: 'additional', help } as const;
}

export const definition = defineCommand({
  name: 'crm_shadow',
  checksOperands: true,
  summary: 'crm_shadow - change a copy of the configuration before the cluster uses it',
  groups: {
    ...OUTPUT_GROUP,
    queries: { title: 'Queries', helpTopic: 'queries' },
    commands: { title: 'Commands', helpTopic: 'commands' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    which: query('w', 'Print the name of the active shadow CIB'),
    display: query('p', 'Print the active shadow CIB'),
    diff: query('d', 'Print the changes from the cluster to the active shadow CIB'),
    file: query('F', 'Print the path of the active shadow CIB'),
    create: command('c', 'Create a shadow CIB from the configuration of the cluster'),
    'create-empty': command('e', 'Create a shadow CIB with an empty configuration (see --validate-with)'),
    commit: command(
      'C',
      'Replace the configuration of the cluster by that of the shadow CIB (requires --force)',
    ),
    delete: command('D', 'Delete the shadow CIB (requires --force)'),
    edit: {
      short: 'E',
      takes: 'nothing',
      group: 'commands',
      help: 'Edit the active shadow CIB with $EDITOR',
    },
    reset: command('r', 'Replace the shadow CIB by the configuration of the cluster'),
    switch: command('s', 'Make the shadow CIB the active one'),
    force: option('f', 'Confirm a dangerous command'),
    batch: option('b', 'Do not start a shell, print the command that activates the shadow CIB'),
    all: option('a', 'Commit the whole CIB, including the status'),
    'validate-with': {
      short: 'v',
      takes: 'value',
      valueName: 'SCHEMA',
      group: 'additional',
      help: 'Schema version of the empty configuration',
    },
  },
  notes: `While the variable CIB_shadow contains the name of a shadow CIB, all tools read and change it instead of the cluster.

Examples:

  crm_shadow --create trial            Copy the configuration, and start a shell that uses the copy
  crm_shadow --create-empty trial      Begin with an empty configuration instead
  crm_shadow --display                 Show the copy
  crm_shadow --diff                    Show what has changed
  crm_simulate --live-check --simulate Show what the cluster would do
  crm_shadow --commit trial --force    Apply the changes to the cluster
  crm_shadow --delete trial --force    Delete the copy`,
});
