import { defineCommand } from '../shared/command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from '../shared/tool.ts';

function displayOption(short: string, help: string) {
  return { short, takes: 'nothing', help, group: 'display' } as const;
}

function sectionListOption(short: string, help: string) {
  return { short, takes: 'values', valueName: 'SECTION(s)', help, group: 'display' } as const;
}

function filterOption(valueName: string, help: string) {
  return { takes: 'value', valueName, help, group: 'display' } as const;
}

export const definition = defineCommand({
  name: 'crm_mon',
  summary: 'crm_mon - display the status of the cluster',
  groups: {
    ...OUTPUT_GROUP,
    display: { title: 'Display Options', helpTopic: 'display options' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
    deprecated: { title: 'Deprecated Options', helpTopic: 'deprecated options' },
  },
  options: {
    ...COMMON_OPTIONS,
    'output-as': {
      takes: 'value',
      valueName: 'FORMAT',
      help: 'Output format: console (default), text, html or xml',
      group: 'output',
    },
    'html-cgi': {
      takes: 'nothing',
      help: 'Print an HTTP header before the page, for use as a CGI program (with html)',
      group: 'output',
    },
    'html-stylesheet': {
      takes: 'value',
      valueName: 'URI',
      help: 'URI of a CSS style sheet for the page (with html)',
      group: 'output',
    },
    'html-title': {
      takes: 'value',
      valueName: 'TITLE',
      help: 'Title of the page (default: Cluster Status; with html)',
      group: 'output',
    },
    quiet: { short: 'Q', takes: 'nothing', help: 'Omit the times from the cluster summary' },
    include: sectionListOption('I', 'Show these sections, too (comma-separated list, see below)'),
    exclude: sectionListOption('U', 'Hide these sections (comma-separated list, see below)'),
    node: filterOption('NODE', 'Show only this node, or the nodes with this tag'),
    resource: filterOption('RSC', 'Show only this resource, or the resources with this tag'),
    'group-by-node': displayOption('n', 'List resources below the node on which they are active'),
    inactive: displayOption('r', 'Show inactive resources, too'),
    failcounts: displayOption('f', 'Show the fail counts of resources'),
    operations: displayOption('o', 'Show the operation history of resources'),
    'timing-details': displayOption('t', 'Show the operation history of resources with times'),
    tickets: displayOption('c', 'Show cluster tickets'),
    'fence-history': {
      short: 'm',
      takes: 'optional-value',
      valueName: 'LEVEL',
      help: 'Show the fencing history: 0=none, 1=failed and pending (default), 2=also successful (default if LEVEL is missing), 3=all events, even if similar',
      group: 'display',
    },
    'neg-locations': {
      short: 'L',
      takes: 'optional-value',
      valueName: 'PREFIX',
      help: 'Show constraints that ban resources from nodes, or only those whose ids begin with PREFIX',
      group: 'display',
    },
    'show-node-attributes': displayOption('A', 'Show node attributes'),
    'hide-headers': displayOption('D', 'Hide the cluster summary'),
    'show-detail': displayOption('R', 'Show more details, such as node ids and each clone instance'),
    'show-description': { takes: 'nothing', help: 'Show the descriptions of resources', group: 'display' },
    brief: displayOption('b', 'Show the number of resources instead of each resource'),
    pending: {
      short: 'j',
      takes: 'nothing',
      help: 'Ignored: pending operations are always shown',
      hidden: true,
    },
    interval: {
      short: 'i',
      takes: 'value',
      valueName: 'TIMESPEC',
      help: 'Maximum time between two updates (default: 5 seconds)',
      group: 'additional',
    },
    'external-agent': {
      short: 'E',
      takes: 'value',
      valueName: 'FILE',
      help: 'While the display is updated, run this program for each new operation result, which is in the environment variables CRM_notify_*',
      group: 'additional',
    },
    'watch-fencing': {
      short: 'W',
      takes: 'nothing',
      help: 'Also run the program of -E for the result of each fencing',
      group: 'additional',
    },
    'external-recipient': {
      short: 'e',
      takes: 'value',
      valueName: 'RCPT',
      help: 'Value of the environment variable CRM_notify_recipient (with -E)',
      group: 'additional',
    },
    'simple-status': {
      short: 's',
      takes: 'nothing',
      help: 'Print the status once, as one line for monitoring systems; the exit code is 0 for CLUSTER OK and CLUSTER WARN, and 2 without a cluster',
      group: 'additional',
    },
    'one-shot': { short: '1', takes: 'nothing', help: 'Print the status once and exit', group: 'additional' },
    daemonize: {
      short: 'd',
      takes: 'nothing',
      help: 'Run in the background and update the file of --output-to',
      group: 'additional',
    },
    'pid-file': {
      short: 'p',
      takes: 'value',
      valueName: 'FILE',
      help: 'File for the process id of the background process (with --daemonize)',
      group: 'additional',
    },
    'xml-file': {
      short: 'x',
      takes: 'value',
      valueName: 'FILE',
      help: 'Use the CIB in this file',
      hidden: true,
    },
    'as-html': {
      short: 'h',
      takes: 'value',
      valueName: 'FILE',
      help: 'Write an HTML page to this file (use --output-as=html --output-to=FILE)',
      group: 'deprecated',
    },
    'as-xml': {
      short: 'X',
      takes: 'nothing',
      help: 'Print the status once, as XML in an old format (use --output-as=xml)',
      group: 'deprecated',
    },
    'disable-ncurses': {
      short: 'N',
      takes: 'nothing',
      help: 'Ignored (use --output-as=text)',
      group: 'deprecated',
    },
  },
  notes: [
    'Sections: all, attributes, bans[:PREFIX], counts, dc, default, failcounts, failures, fencing,\n',
    'fencing-failed, fencing-pending, fencing-succeeded, health, maint-mode, nodes, none, operations, options,\n',
    'resources, stack, summary, tickets, times. --include and --exclude are applied in the given order.\n\n',
    'Without --one-shot, the display is updated when the status changes. On a terminal, press ? for help.\n\n',
    'TIMESPEC is a number of seconds, a number with a unit (ms, s, min, h), or an ISO 8601 duration.\n',
  ].join(''),
});
