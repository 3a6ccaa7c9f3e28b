import { setTimeout as wait } from 'node:timers/promises';
import { seconds } from '../core/base/time.ts';
import { sectionOf } from '../core/cib/sections.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { parseInterval } from '../core/model/interval.ts';
import { nodeName } from '../core/model/names.ts';
import { DAEMON_STATES, readDaemonState } from '../core/report/status/daemon-state.ts';
import { formatDateTime } from '../core/report/status/operation-text.ts';
import { attribute, childrenNamed, element, idOf, walk, type XmlElement } from '../core/xml/element.ts';
import { hostTime } from '../system/clock.ts';
import { limitDelay } from '../system/timers.ts';
import { defineCommand, findLastOption, type OptionValues } from './shared/command-line.ts';
import { type Session, withCib, withCluster, withDeadline } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  type Invocation,
  main,
  OUTPUT_GROUP,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';

const definition = defineCommand({
  name: 'crmadmin',
  summary: 'crmadmin - query the controller, pacemakerd and the nodes of the cluster',
  groups: {
    ...OUTPUT_GROUP,
    command: { title: 'Commands', helpTopic: 'command options' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    quiet: { short: 'q', takes: 'nothing', help: 'Print only the requested value' },
    status: {
      short: 'S',
      takes: 'value',
      valueName: 'NODE',
      group: 'command',
      help: 'Print the state of the controller on this node',
    },
    pacemakerd: {
      short: 'P',
      takes: 'nothing',
      group: 'command',
      help: 'Print the state of the local pacemakerd',
    },
    dc_lookup: {
      short: 'D',
      takes: 'nothing',
      group: 'command',
      help: 'Print the name of the designated controller (DC)',
    },
    nodes: {
      short: 'N',
      takes: 'optional-value',
      valueName: 'TYPE',
      group: 'command',
      help: 'Print the names of all nodes, or only of these types (comma-separated): cluster, guest, remote',
    },
    'bash-export': {
      short: 'B',
      takes: 'nothing',
      group: 'additional',
      help: 'Print shell commands of the form "export NAME=ID" (with -N)',
    },
    timeout: {
      short: 't',
      takes: 'value',
      valueName: 'TIMESPEC',
      group: 'additional',
      help: 'Maximum time to wait for the reply, in seconds or with a unit (default with -S: 30)',
    },
    'ipc-name': {
      short: 'i',
      takes: 'value',
      valueName: 'NAME',
      group: 'additional',
      help: 'Ignored',
    },
  },
});

type Values = OptionValues<typeof definition.options>;

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values, givenOptions }, report, call) => {
    const invocation = withDeadline(call, values.timeout);
    switch (findLastOption(givenOptions, ['status', 'pacemakerd', 'dc_lookup', 'nodes'])) {
      case 'nodes':
        return withCib('crmadmin', invocation, session => printNodes(session, report, values));
      case 'dc_lookup':
        return callController(invocation, session => printDc(session, report, values));
      case 'status':
        return callController(invocation, session => printControllerState(session, report, values));
      case 'pacemakerd':
        return callController(invocation, session => printPacemakerdState(session, report, values));
      default:
        throw new ToolError('usage', 'error: Must specify a command option', { bare: true });
    }
  },
};

const callController = (
  invocation: Invocation,
  callback: (session: Session) => Promise<ExitCode>,
): Promise<ExitCode> => withCluster('crmadmin', invocation, 'controller', callback);

async function printNodes(session: Session, report: Report, values: Values): Promise<ExitCode> {
  const types = typeof values.nodes === 'string' ? values.nodes.split(',') : ['all'];
  const nodes = listNodes(await session.queryCib()).filter(
    ({ type }) => types.includes('all') || types.includes(type),
  );
  for (const { type, name, id } of nodes) {
    if (values['bash-export']) report.line(`export ${name}=${id}`);
    else if (values.quiet) report.line(name);
    else report.line(`${type} node: ${name} (${id})`);
  }
  if (nodes.length === 0 && !values.quiet) report.line('No nodes configured');
  report.xml(
    element(
      'nodes',
      {},
      nodes.map(node => element('node', { ...node })),
    ),
  );
  return 'ok';
}

interface ListedNode {
  readonly type: 'cluster' | 'guest' | 'remote';
  readonly name: string;
  /** The id of a guest or remote node is its name. */
  readonly id: string;
}

/** All configured nodes: first cluster nodes, then guest nodes, then remote nodes. */
function listNodes(cib: XmlElement): readonly ListedNode[] {
  const nodes = sectionOf(cib, 'nodes');
  const clusterNodes = (nodes === undefined ? [] : childrenNamed(nodes, 'node'))
    .filter(node => attribute(node, 'type') !== 'remote')
    .map((node): ListedNode => {
      const id = idOf(node) ?? '';
      return { type: 'cluster', name: attribute(node, 'uname') ?? id, id };
    });
  const resources = sectionOf(cib, 'resources');
  const elements = resources === undefined ? [] : [...walk(resources)];
  const guestNames = elements
    .filter(({ name }) => name === 'nvpair')
    .filter(pair => attribute(pair, 'name') === 'remote-node')
    .map(pair => attribute(pair, 'value') ?? '');
  const remoteNames = elements
    .filter(({ name }) => name === 'primitive')
    .filter(
      primitive =>
        attribute(primitive, 'provider') === 'pacemaker' && attribute(primitive, 'type') === 'remote',
    )
    .map(connection => idOf(connection) ?? '');
  return [
    ...clusterNodes,
    ...guestNames.map((name): ListedNode => ({ type: 'guest', name, id: name })),
    ...remoteNames.map((name): ListedNode => ({ type: 'remote', name, id: name })),
  ];
}

async function printDc(session: Session, report: Report, { quiet }: Values): Promise<ExitCode> {
  const reply = await session.requestOutput({ kind: 'controller', operation: 'dc' });
  const name = reply === undefined ? undefined : attribute(reply, 'dc');
  if (name === undefined) {
    report.line(quiet ? '' : 'DC not yet elected');
    throw new ToolError('disconnected', 'error: Command failed: Transport endpoint is not connected', {
      bare: true,
    });
  }
  report.line(quiet ? name : `Designated Controller is: ${name}`);
  report.xml(element('dc', { node_name: name }));
  return 'ok';
}

/** Maximum time to wait for the reply of another node. */
const DEFAULT_TIMEOUT = seconds(30);

async function printControllerState(session: Session, report: Report, values: Values): Promise<ExitCode> {
  const { status: node = '', timeout: timeoutText } = values;
  const timeout = timeoutText === undefined ? undefined : parseInterval(timeoutText);
  const reply = await Promise.race([
    session.request({ kind: 'controller', operation: 'ping', node: nodeName(node) }),
    wait(limitDelay(timeout || DEFAULT_TIMEOUT), undefined, { ref: false }),
  ]);
  const state = reply?.ok && reply.output !== undefined ? attribute(reply.output, 'state') : undefined;
  if (state === undefined) {
    throw new ToolError('timeout', 'error: Command failed: Timer expired', { bare: true });
  }
  report.line(values.quiet ? state : `Controller on ${node} in state ${state}: ok`);
  report.xml(element('crmd', { node_name: node, state, result: 'ok' }));
  return 'ok';
}

async function printPacemakerdState(session: Session, report: Report, { quiet }: Values): Promise<ExitCode> {
  const state = readDaemonState(await session.requestOutput({ kind: 'controller', operation: 'ping' }));
  const { now, timeZone } = hostTime();
  const updated = formatDateTime(now, timeZone);
  report.line(quiet ? state : `Status of pacemakerd: '${DAEMON_STATES[state]}' (last updated ${updated})`);
  report.xml(element('pacemakerd', { sys_from: 'pacemakerd', state, last_updated: updated }));
  return 'ok';
}

if (import.meta.main) void main(tool);
