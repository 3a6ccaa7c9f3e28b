import { type Failure, failWith } from '../../core/base/failure.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { addNodeEntries, listRemoteNodeNames } from '../../core/cib/node-entries.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import type { FencerRequest } from '../../core/messages/client.ts';
import { isSameNodeName, nodeName } from '../../core/model/names.ts';
import { attribute, childrenNamed, type XmlElement } from '../../core/xml/element.ts';
import { admitCommand, admitToolWrite } from '../cib/admit.ts';
import { changeConfiguration } from '../cib/commit.ts';
import { listNodes } from '../cib/list-ids.ts';
import { runTool, waitIfRequested } from '../cib/tool.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { createAttributeCommand } from './attribute-command.ts';
import { deleteTransientAttributes, setTransientAttribute } from './transient-attributes.ts';

/** Returns the given nodes, all nodes for `--all`, or the local node. */
async function selectNodes(
  session: Session,
  cib: XmlElement,
  operands: readonly string[],
): Promise<readonly string[] | Failure> {
  const words = operands.filter(word => !['--all', '--force', '-F'].includes(word));
  const complete = addNodeEntries(cib, operands.includes('--all') ? listRemoteNodeNames(cib) : words);
  const nodes = listObjects(complete)
    .filter(({ kind }) => kind === 'node')
    .map(({ id }) => id);
  const names = words.map(word => resolveNodeNameInCib(complete, word));
  const selectedNodes = operands.includes('--all') ? nodes : names;
  const unknownNode = names.find(node => !nodes.includes(node));
  if (unknownNode !== undefined) return failWith(`node ${unknownNode} does not exist`);
  if (selectedNodes.length > 0) return selectedNodes;
  const localNode = await session.findLocalNode();
  return localNode === undefined
    ? failWith('the local node is unknown; give the name of a node')
    : [localNode];
}

async function changeNodes(
  session: Session,
  operands: readonly string[],
  change: (nodes: readonly string[]) => Promise<boolean>,
): Promise<boolean> {
  const cib = await session.queryCib();
  const nodes = cib && session.accept(await selectNodes(session, cib, operands));
  return nodes !== undefined && change(nodes);
}

const SELECTION_USAGE = '[NODE … | --all]';
const completeSelection = async (session: Session) => ['--all', ...(await listNodes(session))];

const setNodeAttribute = (
  session: Session,
  nodes: readonly string[],
  name: string,
  value: string,
): Promise<boolean> =>
  changeConfiguration(session, cib => ({
    cib: nodes.reduce(
      (changedCib, node) =>
        setAttributeValue(
          changedCib,
          { kind: 'node', object: node, set: 'instance_attributes', name },
          value,
        ),
      addNodeEntries(cib, nodes),
    ),
  }));

const setMaintenance = (
  session: Session,
  selection: readonly string[],
  { isOn }: { readonly isOn: boolean },
): Promise<boolean> =>
  changeNodes(session, selection, nodes => setNodeAttribute(session, nodes, 'maintenance', String(isOn)));

const SWITCH_WORDS = ['on', 'off'];

/** Takes `on` or `off` from the end of the operands. Without either, the switch is on. */
function splitSwitch(operands: readonly string[]): {
  readonly selection: readonly string[];
  readonly isOn: boolean;
} {
  const position = operands.findLastIndex(word => !word.startsWith('-'));
  const word = operands[position] ?? '';
  if (!SWITCH_WORDS.includes(word)) return { selection: operands, isOn: true };
  return { selection: operands.toSpliced(position, 1), isOn: word === 'on' };
}

const NEEDS_CLUSTER =
  'the command acts on the running cluster, but the shell uses a shadow CIB or a CIB file';

const STANDBY_LIFETIMES = ['reboot', 'forever'];

const STATUS_ATTRIBUTE_USAGE = 'NODE {set NAME VALUE | delete NAME | show NAME}';

export const NODE_LEVEL: Level = {
  name: 'node',
  commands: {
    show: {
      usage: '[NODE]',
      summary: 'show nodes and their attributes',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      aliases: ['list', 'status'],
      run: (session, { words }) => printNodes(session, words[1]),
      complete: listNodes,
    },
    standby: {
      usage: `${SELECTION_USAGE} [on | off] [reboot | forever]`,
      summary: 'put nodes into standby: all resources are moved to other nodes or stopped',
      effect: 'vacated',
      hasPlan: true,
      disturbsProcedures: true,
      help: `"forever" (default): until "node online". "reboot": until the node leaves the cluster. "off" is the same as "node online".`,
      run: (session, { words }) => {
        const operands = words.slice(1);
        const lifetime = operands.findLast(word => STANDBY_LIFETIMES.includes(word)) ?? 'forever';
        const { selection, isOn } = splitSwitch(operands.filter(word => !STANDBY_LIFETIMES.includes(word)));
        if (!isOn) return changeNodes(session, selection, nodes => endStandby(session, nodes));

        return changeNodes(session, selection, nodes =>
          lifetime === 'reboot'
            ? beginTransientStandby(session, nodes)
            : setNodeAttribute(session, nodes, 'standby', 'on'),
        );
      },
      complete: async session => [
        ...SWITCH_WORDS,
        ...STANDBY_LIFETIMES,
        ...(await completeSelection(session)),
      ],
    },
    online: {
      usage: SELECTION_USAGE,
      summary: 'end the standby of nodes',
      effect: 'up',
      hasPlan: true,
      disturbsProcedures: true,
      run: (session, { words }) => changeNodes(session, words.slice(1), nodes => endStandby(session, nodes)),
      complete: completeSelection,
    },
    maintenance: {
      usage: `${SELECTION_USAGE} [on | off]`,
      summary: 'put nodes into maintenance: their resources are not started, stopped or monitored',
      effect: 'same',
      hasPlan: true,
      disturbsProcedures: true,
      help: '"off" is the same as "node ready".',
      run: (session, { words }) => {
        const { selection, isOn } = splitSwitch(words.slice(1));
        return setMaintenance(session, selection, { isOn });
      },
      complete: async session => [...SWITCH_WORDS, ...(await completeSelection(session))],
    },
    ready: {
      usage: SELECTION_USAGE,
      summary: 'end the maintenance of nodes',
      effect: 'up',
      hasPlan: true,
      disturbsProcedures: true,
      run: (session, { words }) => setMaintenance(session, words.slice(1), { isOn: false }),
      complete: completeSelection,
    },
    fence: {
      usage: 'NODE',
      summary: 'fence a node: its fence device reboots it',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: true,
      run: async (session, { words }) => {
        const node = words[1];
        if (node === undefined) return session.error('usage: fence NODE');
        if (!(await admitCommand(session, { verb: 'fence', subject: node }, { isConfirmed: true })))
          return false;
        if (!(await session.confirm(`Fencing reboots ${node} and stops all its services. Continue`))) {
          return session.error(`node ${node} was not fenced; "crm --yes" confirms that`);
        }
        return requestFencing(session, {
          kind: 'fencer',
          operation: 'fence',
          target: nodeName(node),
          action: 'reboot',
        });
      },
      complete: listNodes,
    },
    clearstate: {
      usage: 'NODE',
      summary: 'confirm that a node is down, if it cannot be fenced',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: false,
      help: 'The cluster then starts the resources of the node elsewhere. If the node is still running, data can be lost.',
      run: async (session, { words }) => {
        const node = words.slice(1).find(word => !word.startsWith('-'));
        if (node === undefined) return session.error('usage: clearstate NODE');
        if (!(await admitCommand(session, { verb: 'confirm', subject: node }, { isConfirmed: true })))
          return false;
        if (!(await session.confirm(`Data can be lost if ${node} is still running. Is it down`))) {
          return session.error(`node ${node} was not confirmed as down; "crm --yes" confirms that`);
        }
        return requestFencing(session, { kind: 'fencer', operation: 'confirm', target: nodeName(node) });
      },
      complete: listNodes,
    },
    delete: {
      usage: 'NODE',
      summary: 'remove a node from the cluster',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: true,
      run: async (session, { words }) => {
        const node = words[1];
        if (node === undefined) return session.error('usage: delete NODE');
        if (session.usesCibFile)
          return session.error(`${NEEDS_CLUSTER}; "configure delete" removes a node from the configuration`);
        return (await admitToolWrite(session)) && runTool(session, 'crm_node', ['--force', '--remove', node]);
      },
      complete: listNodes,
    },
    'add-remote': {
      usage: 'HOST [-n NAME] [-g RESOURCE] [--standby] [-y]',
      checksOperands: true,
      summary: 'add a host as a remote or guest node, which runs services without being a member',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: false,
      help: `Gives the host and all nodes a common key, starts pacemaker_remote on the host, and connects to it.

-n, --name NAME       name of the node (default: HOST, or the host's own name if HOST is an address)
-g, --guest RESOURCE  the host is this running resource of the cluster, usually a virtual machine
--standby             no service moves there before "node online"
-y, --yes             replace the key of another cluster without a confirmation`,
      run: async (session, { words }) =>
        session.usesCibFile
          ? session.error(NEEDS_CLUSTER)
          : (await import('../setup/arguments.ts')).runAddRemote(session, words.slice(1)),
    },
    'remove-remote': {
      usage: '[-y] NODE',
      checksOperands: true,
      summary: 'move all services away from a remote or guest node, remove it, and delete its key',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: true,
      run: async (session, { words }) =>
        session.usesCibFile
          ? session.error(NEEDS_CLUSTER)
          : (await import('../setup/arguments.ts')).runRemoveRemote(session, words.slice(1)),
      complete: listNodes,
    },
    attribute: createAttributeCommand({
      target: 'node',
      set: 'instance_attributes',
      term: 'permanent attribute',
    }),
    utilization: createAttributeCommand({
      target: 'node',
      set: 'utilization',
      term: 'utilization attribute',
    }),
    'status-attr': {
      usage: STATUS_ATTRIBUTE_USAGE,
      summary: 'show, set or delete a transient attribute of a node',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      help: 'A transient attribute is deleted when the node leaves the cluster.',
      run: async (session, { words }) => {
        const [, node, action, name, value] = words;
        const isValid = action === 'set' ? value !== undefined : action === 'show' || action === 'delete';
        if (node === undefined || name === undefined || !isValid) {
          return session.error(`usage: status-attr ${STATUS_ATTRIBUTE_USAGE}`);
        }
        const location = ['--name', name, '--node', node];
        if (action === 'show') {
          return runTool(session, 'crm_attribute', ['--lifetime', 'reboot', ...location, '--query']);
        }
        return setTransientAttribute(session, { node, name }, action === 'set' ? value : undefined);
      },
      complete: listNodes,
    },
    server: {
      usage: '[NODE …]',
      summary: 'show the network address of remote nodes and the name of other nodes',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words }) => printAddresses(session, words.slice(1)),
      complete: listNodes,
    },
  },
};

async function requestFencing(
  session: Session,
  request: Extract<FencerRequest, { readonly operation: 'fence' | 'confirm' }>,
): Promise<boolean> {
  if (session.usesCibFile) return session.error(NEEDS_CLUSTER);
  const reply = await session.request(request);
  if (!reply.ok && reply.refusal === 'not-connected') {
    await session.close();
    return session.error(
      `the connection to the cluster was lost and the result is unknown; check "stonith_admin --history ${request.target}" on another node`,
    );
  }
  if (!reply.ok)
    return session.error(`the fencer refused the request for ${request.target}: ${reply.message}`);
  return waitIfRequested(session);
}

/** Ends both kinds of standby: `forever` and `reboot`. */
async function endStandby(session: Session, nodes: readonly string[]): Promise<boolean> {
  if (!(await setNodeAttribute(session, nodes, 'standby', 'off'))) return false;
  for (const node of nodes) await deleteTransientAttributes(session, node, '^standby$');
  return true;
}

async function beginTransientStandby(session: Session, nodes: readonly string[]): Promise<boolean> {
  for (const node of nodes)
    if (!(await setTransientAttribute(session, { node, name: 'standby' }, 'on'))) return false;
  return true;
}

async function printNodes(session: Session, selectedNode: string | undefined): Promise<boolean> {
  const cib = await session.queryCib();
  const nodes =
    cib === undefined
      ? []
      : listObjects(addNodeEntries(cib, listRemoteNodeNames(cib))).filter(({ kind }) => kind === 'node');
  const shownNodes = nodes.filter(({ id }) => selectedNode === undefined || isSameNodeName(id, selectedNode));
  if (selectedNode !== undefined && shownNodes.length === 0) {
    return session.error(`node ${selectedNode} does not exist`);
  }
  for (const { id: name, element } of shownNodes) {
    const id = attribute(element, 'id') ?? name;
    const type = attribute(element, 'type') ?? 'member';
    session.writeLine(`${name}${id === name ? '' : `(${id})`}: ${type === 'normal' ? 'member' : type}`);
    for (const nvpair of element.children.flatMap(set => childrenNamed(set, 'nvpair'))) {
      session.writeLine(`\t${attribute(nvpair, 'name')}=${attribute(nvpair, 'value')}`);
    }
  }
  return true;
}

/** Prints the address of a remote node from the parameters of its connection resource. */
async function printAddresses(session: Session, selectedNodes: readonly string[]): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const objects = listObjects(cib);
  for (const node of selectedNodes.length > 0 ? selectedNodes : await listNodes(session)) {
    const connection = objects.find(({ kind, id }) => kind === 'primitive' && id === node);
    const address = (connection?.element.children ?? [])
      .flatMap(set => childrenNamed(set, 'nvpair'))
      .find(nvpair => ['server', 'addr'].includes(attribute(nvpair, 'name') ?? ''));
    session.writeLine(address === undefined ? node : (attribute(address, 'value') ?? node));
  }
  return true;
}
