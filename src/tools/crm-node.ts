import { compareNames } from '../core/base/text.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { nodeName } from '../core/model/names.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../core/xml/element.ts';
import { defineCommand, findLastOption } from './shared/command-line.ts';
import { type Session, withCluster } from './shared/session.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Report, type Tool, ToolError } from './shared/tool.ts';

const commandOption = (short: string, help: string) =>
  ({ short, takes: 'nothing', group: 'commands', help }) as const;

const definition = defineCommand({
  name: 'crm_node',
  summary: 'crm_node - query the cluster membership, and remove nodes',
  groups: {
    ...OUTPUT_GROUP,
    commands: { title: 'Commands', helpTopic: 'command help' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'Q', takes: 'nothing', help: 'Print only essential output' },
    'cluster-id': commandOption('i', 'Print the id of the local node'),
    list: commandOption('l', 'Print the id, name and state of all known nodes'),
    name: commandOption('n', 'Print the name of the local node'),
    partition: commandOption('p', 'Print the names of all members of the partition'),
    quorum: commandOption('q', 'Print 1 if the partition has quorum, otherwise 0'),
    'name-for-id': {
      short: 'N',
      takes: 'value',
      valueName: 'ID',
      group: 'commands',
      help: 'Print the name of the node with this id',
    },
    remove: {
      short: 'R',
      takes: 'value',
      valueName: 'NAME',
      group: 'commands',
      help: 'Remove the node with this name or id from the cluster, after it has been stopped and removed from the configuration of the cluster layer (requires --force)',
    },
    force: { short: 'f', takes: 'nothing', group: 'additional', help: 'Confirm a dangerous command' },
    corosync: { short: 'C', takes: 'nothing', hidden: true, help: 'Ignored' },
  },
});

const COMMANDS = ['cluster-id', 'list', 'name', 'partition', 'quorum', 'name-for-id', 'remove'] as const;

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: async ({ values, givenOptions }, report, invocation) => {
    const command = findLastOption(givenOptions, COMMANDS);
    if (command === undefined) throw new ToolError('usage', 'No command specified');
    // In the environment of an agent, this is the node on which the resource runs. It can be a remote node.
    const agentNode = invocation.environment.OCF_RESKEY_CRM_meta_on_node;
    if (command === 'name' && agentNode !== undefined) return printName(report, agentNode);
    if (command === 'remove' && !values.force) {
      throw new ToolError('usage', 'Removing a node is dangerous and requires --force', { bare: true });
    }
    return withCluster('crm_node', invocation, 'controller', session =>
      performCommand(session, report, command, values['name-for-id'] ?? values.remove ?? ''),
    );
  },
};

async function performCommand(
  session: Session,
  report: Report,
  command: (typeof COMMANDS)[number],
  argument: string,
): Promise<ExitCode> {
  const reply = await session.requestOutput({ kind: 'controller', operation: 'who-am-i' });
  const nodes = reply === undefined ? [] : childrenNamed(reply, 'node').toSorted(compareNodes);
  const read = (name: string) => (reply === undefined ? '' : (attribute(reply, name) ?? ''));
  switch (command) {
    case 'remove':
      return removeNode(session, nodes, argument);
    case 'name':
      return printName(report, read('node'));
    case 'cluster-id':
      report.line(read('id'));
      report.xml(element('node-info', { nodeid: read('id') }));
      return 'ok';
    case 'quorum':
      report.line(read('quorate') === 'true' ? '1' : '0');
      report.xml(element('cluster-info', { quorum: read('quorate') }));
      return 'ok';
    case 'name-for-id':
      return printNameForId(report, nodes, argument);
    case 'list':
      return printNodes(report, nodes);
    case 'partition':
      return printPartition(report, nodes);
  }
}

const compareNodes = (left: XmlElement, right: XmlElement): number =>
  compareNames(attribute(left, 'name') ?? '', attribute(right, 'name') ?? '');

async function removeNode(
  session: Session,
  nodes: readonly XmlElement[],
  nameOrId: string,
): Promise<ExitCode> {
  const known = nodes.map(readNode);
  const node = known.find(({ name }) => name === nameOrId) ?? known.find(({ id }) => id === nameOrId);
  const name = nodeName(node?.name ?? nameOrId);
  await session.requestOutput({ kind: 'controller', operation: 'remove-node', node: name });
  return 'ok';
}

function printName(report: Report, name: string): ExitCode {
  report.line(name);
  report.xml(element('node-info', { uname: name }));
  return 'ok';
}

function printNameForId(report: Report, nodes: readonly XmlElement[], id: string): ExitCode {
  if (!/^[1-9]\d*$/.test(id)) throw new ToolError('usage', `Invalid node ID: ${id}`);
  const node = nodes.find(node => attribute(node, 'id') === id);
  if (node === undefined) throw new ToolError('no-host', 'Node is not known to cluster', { bare: true });
  return printName(report, attribute(node, 'name') ?? '');
}

const readNode = (node: XmlElement) => ({
  id: attribute(node, 'id'),
  name: attribute(node, 'name'),
  state: attribute(node, 'state'),
});

function printNodes(report: Report, nodes: readonly XmlElement[]): ExitCode {
  for (const { id, name, state } of nodes.map(readNode)) report.line(`${id} ${name} ${state}`);
  report.xml(
    element(
      'nodes',
      {},
      nodes.map(node => element('node', readNode(node))),
    ),
  );
  return 'ok';
}

function printPartition(report: Report, nodes: readonly XmlElement[]): ExitCode {
  const members = nodes.map(readNode).filter(({ state }) => state === 'member');
  report.line(members.map(({ name }) => `${name} `).join(''));
  report.xml(
    element(
      'nodes',
      {},
      members.map(member => element('node', member)),
    ),
  );
  return 'ok';
}

if (import.meta.main) void main(tool);
