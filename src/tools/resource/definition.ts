import { defineCommand, type OptionValues } from '../shared/command-line.ts';
import { listOptionsDefinition } from '../shared/print-option-list.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from '../shared/tool.ts';

const flag = <const Group extends string>(group: Group, help: string) =>
  ({ takes: 'nothing', group, help }) as const;

export const definition = defineCommand({
  name: 'crm_resource',
  checksOperands: true,
  summary: 'crm_resource - query and manage cluster resources',
  groups: {
    ...OUTPUT_GROUP,
    queries: { title: 'Queries', helpTopic: 'query help' },
    commands: { title: 'Commands', helpTopic: 'command help' },
    locations: { title: 'Locations', helpTopic: 'location help' },
    advanced: { title: 'Advanced', helpTopic: 'advanced option help' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  notes: `Examples:

  List the OCF agents of a provider:
    crm_resource --list-agents ocf:heartbeat

  Move a resource to a node, and end the effect of the move:
    crm_resource --resource web --move --node node2
    crm_resource --resource web --clear

  Stop a resource:
    crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped

  Delete the failures of a resource, so that the cluster tries again:
    crm_resource --resource web --cleanup --node node1`,
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'Q', takes: 'nothing', help: 'Print only essential output' },
    resource: { short: 'r', takes: 'value', valueName: 'ID', help: 'Id of the resource' },
    list: { short: 'L', ...flag('queries', 'List all resources with their status') },
    'list-raw': { short: 'l', ...flag('queries', 'List the ids of all primitives and their instances') },
    'list-operations': {
      short: 'O',
      ...flag(
        'queries',
        'List the operations of active resources since their last start (optionally only for -r or -N)',
      ),
    },
    'list-all-operations': {
      short: 'o',
      ...flag('queries', 'List all operations in the history of resources (optionally only for -r or -N)'),
    },
    'list-standards': flag('queries', 'List the supported agent standards'),
    'list-ocf-providers': flag('queries', 'List the installed providers of OCF agents'),
    'list-agents': {
      takes: 'value',
      valueName: 'STD:PROV',
      group: 'queries',
      help: 'List the installed agents of a standard, and optionally only of one provider',
    },
    'list-ocf-alternatives': {
      takes: 'value',
      valueName: 'AGENT',
      group: 'queries',
      help: 'List the providers of this OCF agent',
    },
    'list-options': { ...listOptionsDefinition(['primitive', 'fencing']), group: 'queries' },
    all: flag('queries', 'With --list-options: also advanced and deprecated options'),
    'show-metadata': {
      takes: 'value',
      valueName: 'SPEC',
      group: 'queries',
      help: 'Print the metadata of an agent, given as STANDARD:TYPE or ocf:PROVIDER:TYPE',
    },
    'query-xml': {
      short: 'q',
      ...flag('queries', 'Print the XML configuration of the resource, with its template expanded'),
    },
    'query-xml-raw': {
      short: 'w',
      ...flag('queries', 'Print the XML configuration of the resource as stored in the CIB'),
    },
    'get-parameter': {
      short: 'g',
      takes: 'value',
      valueName: 'PARAM',
      group: 'queries',
      help: 'Print the value of a resource parameter, meta-attribute (-m) or utilization attribute (-z)',
    },
    locate: { short: 'W', ...flag('queries', 'List the nodes on which the resource is active') },
    constraints: {
      short: 'a',
      ...flag('queries', 'List the location and colocation constraints of the resource'),
    },
    stack: {
      short: 'A',
      ...flag(
        'queries',
        'List the constraints of the resource and of all resources that are colocated with it',
      ),
    },
    why: {
      short: 'Y',
      ...flag(
        'queries',
        'Explain where resources will run, or why they will not run (optionally only for -r or -N; for -r also with --output-as=json)',
      ),
    },
    'why-action': {
      takes: 'value',
      valueName: 'KEY',
      group: 'queries',
      help: 'Explain why this action is planned, for example web_stop_0 (optionally only on -N)',
    },
    cleanup: {
      short: 'C',
      ...flag(
        'commands',
        'Delete failures from the history, and probe the affected resources again (optionally only for -r, -N, -n and -I)',
      ),
    },
    refresh: {
      short: 'R',
      ...flag(
        'commands',
        'Delete the entire history, and probe all resources again (optionally only for -r or -N)',
      ),
    },
    'set-parameter': {
      short: 'p',
      takes: 'value',
      valueName: 'PARAM',
      group: 'commands',
      help: 'Set a resource parameter, meta-attribute (-m) or utilization attribute (-z) to the value of -v',
    },
    'delete-parameter': {
      short: 'd',
      takes: 'value',
      valueName: 'PARAM',
      group: 'commands',
      help: 'Delete a resource parameter, meta-attribute (-m) or utilization attribute (-z)',
    },
    move: {
      short: 'M',
      ...flag(
        'locations',
        'Create a constraint that prefers the node of -N; without -N, ban the resource from its current node',
      ),
    },
    ban: {
      short: 'B',
      ...flag(
        'locations',
        'Create a constraint that bans the resource from the node of -N (default: its current node)',
      ),
    },
    clear: {
      short: 'U',
      ...flag(
        'locations',
        'Delete the constraints that --move and --ban have created (optionally only those for -N)',
      ),
    },
    expired: { short: 'e', ...flag('locations', 'Delete only expired constraints (with -U)') },
    lifetime: {
      short: 'u',
      takes: 'value',
      valueName: 'TIMESPEC',
      group: 'locations',
      help: 'Lifetime of the constraint as an ISO 8601 duration, for example PT1H (default: unlimited; with -M and -B)',
    },
    promoted: {
      ...flag('locations', 'Apply the constraint only to the promoted role (with -M, -B and -U)'),
      aliases: ['master'],
    },
    delete: { short: 'D', ...flag('advanced', '(Advanced) Delete the resource from the CIB (requires -t)') },
    fail: {
      short: 'F',
      ...flag('advanced', '(Advanced) Report a failure of the resource on the node of -N to the cluster'),
    },
    hint: flag(
      'advanced',
      '(Advanced) Run the recurring monitor of the resource on this host now; it needs early-monitor=true',
    ),
    restart: flag(
      'advanced',
      '(Advanced) Restart the resource and all resources that depend on it; with -N, only the instances of a clone on that node',
    ),
    wait: flag('advanced', '(Advanced) Wait until the cluster has no pending actions'),
    digests: flag(
      'advanced',
      '(Advanced) Print the parameter digests of the resource on the node of -N; operands of the form NAME=VALUE replace parameters',
    ),
    validate: {
      takes: 'optional-value',
      valueName: 'LEVEL',
      group: 'commands',
      help: 'Validate the parameters of the resource with its agent, at this check level if given; operands of the form NAME=VALUE replace parameters',
    },
    'force-demote': flag('advanced', '(Advanced) Demote the resource on this host, without the cluster'),
    'force-stop': flag('advanced', '(Advanced) Stop the resource on this host, without the cluster'),
    'force-start': flag('advanced', '(Advanced) Start the resource on this host, without the cluster'),
    'force-promote': flag('advanced', '(Advanced) Promote the resource on this host, without the cluster'),
    'force-kill': flag(
      'advanced',
      '(Advanced) Kill the processes of the resource on this host, without the cluster, as stop-escalation does',
    ),
    'force-check': {
      takes: 'optional-value',
      valueName: 'LEVEL',
      group: 'advanced',
      help: '(Advanced) Check the resource on this host, without the cluster, at this check level if given',
    },
    class: {
      takes: 'value',
      valueName: 'CLASS',
      group: 'additional',
      help: 'Standard of the agent to use instead of a resource (with --validate and --force-*)',
    },
    provider: {
      takes: 'value',
      valueName: 'PROVIDER',
      group: 'additional',
      help: 'Provider of the agent to use instead of a resource (with --validate and --force-*)',
    },
    agent: {
      takes: 'value',
      valueName: 'AGENT',
      group: 'additional',
      help: 'Type of the agent to use instead of a resource (with --validate and --force-*)',
    },
    option: {
      takes: 'values',
      valueName: 'NAME=VALUE',
      group: 'additional',
      help: 'Parameter for the agent of --agent (can be repeated)',
    },
    node: {
      short: 'N',
      takes: 'value',
      valueName: 'NAME',
      group: 'additional',
      help: 'Name of the node',
      aliases: ['H', 'host-uname', 'on'],
    },
    recursive: flag('additional', 'Include the constraints of colocated resources (with -a)'),
    'resource-type': {
      short: 't',
      takes: 'value',
      valueName: 'ELEMENT',
      group: 'additional',
      help: 'XML element of the resource: primitive, group, clone or bundle (with -D)',
    },
    'parameter-value': {
      short: 'v',
      takes: 'value',
      valueName: 'VALUE',
      group: 'additional',
      help: 'New value (with -p)',
    },
    meta: {
      short: 'm',
      ...flag('additional', 'Use a meta-attribute instead of a resource parameter (with -p, -g and -d)'),
    },
    element: flag(
      'additional',
      'Use an XML attribute of the resource, such as its description (with -p, -g and -d)',
    ),
    utilization: {
      short: 'z',
      ...flag(
        'additional',
        'Use a utilization attribute instead of a resource parameter (with -p, -g and -d)',
      ),
    },
    operation: {
      short: 'n',
      takes: 'value',
      group: 'additional',
      help: 'Delete only failures of this operation (with -C and -r)',
    },
    interval: {
      short: 'I',
      takes: 'value',
      valueName: 'N',
      group: 'additional',
      help: 'Delete only failures of the operation with this interval, in seconds or with a unit (with -C, -r and -n)',
    },
    'set-name': {
      short: 's',
      takes: 'value',
      valueName: 'ID',
      group: 'additional',
      help: '(Advanced) XML id of the attribute set (with -p and -d)',
    },
    nvpair: {
      short: 'i',
      takes: 'value',
      valueName: 'ID',
      group: 'additional',
      help: '(Advanced) XML id of the attribute (with -p and -d)',
    },
    timeout: {
      short: 'T',
      takes: 'value',
      valueName: 'N',
      group: 'additional',
      help: '(Advanced) Maximum duration, in seconds or with a unit (default: 1 hour with --restart and --wait, 20 seconds with --validate and --force-*)',
    },
    force: {
      short: 'f',
      ...flag(
        'additional',
        'Skip safety checks, and use exactly the resource of -r instead of the clone, group or bundle that contains it',
      ),
    },
  },
});

export type Options = typeof definition.options;
export type Values = OptionValues<Options>;
