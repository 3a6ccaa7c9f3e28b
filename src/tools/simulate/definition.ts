import { defineCommand } from '../shared/command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from '../shared/tool.ts';

function eventOption(short: string, valueName: string, help: string) {
  return { short, takes: 'values', valueName, help, group: 'synthetic' } as const;
}

function fileOption(short: string, help: string) {
  return { short, takes: 'value', valueName: 'FILE', help, group: 'artifact' } as const;
}

function operationOption(short: string, help: string) {
  return { short, takes: 'nothing', help, group: 'operations' } as const;
}

export const definition = defineCommand({
  name: 'crm_simulate',
  summary: 'crm_simulate - simulate how the cluster responds to events',
  groups: {
    ...OUTPUT_GROUP,
    operations: { title: 'Operations', helpTopic: 'operations options' },
    synthetic: { title: 'Synthetic Cluster Events', helpTopic: 'synthetic cluster event options' },
    artifact: { title: 'Artifact Options', helpTopic: 'artifact options' },
    source: { title: 'Data Source', helpTopic: 'data source options' },
  },
  options: {
    ...COMMON_OPTIONS,
    quiet: {
      short: 'Q',
      takes: 'nothing',
      help: 'Print only assignment scores and utilization (with -s and -U)',
    },
    run: operationOption('R', 'Calculate the transition, and print its actions'),
    simulate: operationOption(
      'S',
      'Calculate the transition, simulate its execution, and print the resulting status',
    ),
    'in-place': operationOption('X', 'Same as --simulate, and write the resulting CIB to the input file'),
    'show-attrs': operationOption('A', 'Show node attributes'),
    'show-failcounts': operationOption('c', 'Show fail counts and failed actions of resources'),
    'show-scores': operationOption('s', 'Show the assignment scores of resources'),
    'show-utilization': operationOption('U', 'Show the capacity of nodes and the utilization by resources'),
    profile: {
      short: 'P',
      takes: 'value',
      valueName: 'DIR',
      help: 'Calculate the transition for each XML file in this folder, and print the processor time',
      group: 'operations',
    },
    repeat: {
      short: 'N',
      takes: 'integer',
      valueName: 'N',
      help: 'Number of calculations for each file (default: 1; with --profile)',
      group: 'operations',
    },
    why: {
      takes: 'value',
      valueName: 'RESOURCE',
      help: 'Explain where this resource will run, or why it will not run (also with --output-as=json)',
      group: 'operations',
    },
    on: {
      takes: 'value',
      valueName: 'NODE',
      help: 'Explain only this node (with --why), or the action on this node (with --why-action)',
      group: 'operations',
    },
    'why-action': {
      takes: 'value',
      valueName: 'KEY',
      help: 'Explain why this action is planned, for example web_stop_0',
      group: 'operations',
    },
    pending: {
      short: 'j',
      takes: 'nothing',
      help: 'Ignored: pending operations are always shown',
      hidden: true,
    },
    'node-up': eventOption('u', 'NODE', 'Simulate that this node comes online'),
    'node-down': eventOption('d', 'NODE', 'Simulate that this node shuts down'),
    'node-fail': eventOption('f', 'NODE', 'Simulate that this node fails'),
    'op-inject': eventOption(
      'i',
      'OPSPEC',
      'Inject this operation result before the transition is calculated',
    ),
    'op-fail': eventOption('F', 'OPSPEC', 'Simulate this operation result while the transition is executed'),
    'set-datetime': {
      short: 't',
      takes: 'value',
      valueName: 'DATETIME',
      help: 'Simulate this date and time (ISO 8601) instead of the current time',
      group: 'synthetic',
    },
    quorum: {
      short: 'q',
      takes: 'value',
      valueName: 'QUORUM',
      help: 'Simulate a cluster with quorum (true) or without quorum (false)',
      group: 'synthetic',
    },
    watchdog: {
      short: 'w',
      takes: 'value',
      valueName: 'DEVICE',
      help: 'Simulate an active watchdog device (true) or none (false)',
      group: 'synthetic',
    },
    'ticket-grant': eventOption('g', 'TICKET', 'Simulate that this ticket is granted'),
    'ticket-revoke': eventOption('r', 'TICKET', 'Simulate that this ticket is revoked'),
    'ticket-standby': eventOption('b', 'TICKET', 'Simulate that this ticket is put in standby'),
    'ticket-activate': eventOption('e', 'TICKET', 'Simulate that this ticket is activated after standby'),
    'save-input': fileOption('I', 'Save the CIB before the transition, including injected events'),
    'save-output': fileOption('O', 'Save the CIB after the simulated transition'),
    'save-graph': fileOption('G', 'Save the transition graph as XML'),
    'save-dotfile': fileOption('D', 'Save the transition graph in DOT format'),
    'all-actions': {
      short: 'a',
      takes: 'nothing',
      help: 'Add actions to the DOT file that are possible, but not part of the transition',
      group: 'artifact',
    },
    'live-check': {
      short: 'L',
      takes: 'nothing',
      help: 'Use the CIB of the running cluster (default if standard input is a terminal)',
      group: 'source',
    },
    'xml-file': {
      short: 'x',
      takes: 'value',
      valueName: 'FILE',
      help: 'Use the CIB in this file, which can be compressed (.bz2, .gz)',
      group: 'source',
    },
    'xml-pipe': {
      short: 'p',
      takes: 'nothing',
      help: 'Use the CIB on standard input (default if this is not a terminal)',
      group: 'source',
    },
  },
  notes: [
    'OPSPEC is RESOURCE_OPERATION_INTERVAL@NODE=STATUS, with the interval in milliseconds and the exit status of the agent.\n\n',
    'Example: a monitor finds the resource web stopped on node1, and the following stop fails:\n\n',
    '\tcrm_simulate -LS --op-inject web_monitor_20000@node1=7 --op-fail web_stop_0@node1=1\n\n',
    'Example: save the resulting CIB, print nothing else, and continue from there:\n\n',
    '\tcrm_simulate --live-check --simulate --quiet --save-output result.xml\n',
    '\tcrm_simulate --xml-file result.xml --simulate\n',
  ].join(''),
});
