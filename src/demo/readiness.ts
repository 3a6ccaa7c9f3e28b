/** Checks whether all nodes and resources of the demo cluster are running. */
import { get } from 'node:http';
import { connectToCluster } from '../client/open.ts';
import type { ControllerRequest } from '../core/messages/client.ts';
import { NODE_FOLDER_VARIABLE } from '../core/model/node-paths.ts';
import type { ClusterStatus, ResourceStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';
import { hostTime } from '../system/clock.ts';
import { type Endpoint, type Layout, nodeFolder } from './layout.ts';

const CONTROLLER_STATUS: ControllerRequest = { kind: 'controller', operation: 'who-am-i' };

interface NodeReply {
  readonly cib: XmlElement;
  readonly controller: XmlElement;
}

/** Returns undefined if the node does not respond yet. */
async function queryNode(folder: string): Promise<NodeReply | undefined> {
  const opened = await connectToCluster({
    environment: { [NODE_FOLDER_VARIABLE]: folder },
    name: 'pacemaker-demo',
  });
  if (!opened.ok) return undefined;
  const { connection } = opened;
  const controller = await connection.request(CONTROLLER_STATUS);
  const cib = await connection.request({ kind: 'cib', operation: 'query' });
  connection.close();
  if (!controller.ok || !cib.ok || controller.output === undefined || cib.output === undefined)
    return undefined;
  return { cib: cib.output, controller: controller.output };
}

/** Name of the DC, or undefined while not all nodes are online. */
export async function findDc(layout: Layout): Promise<string | undefined> {
  const [first] = layout.nodes;
  const reply = first === undefined ? undefined : await queryNode(nodeFolder(layout, first));
  if (reply === undefined) return undefined;
  const online = readClusterStatus({ cib: reply.cib, ...hostTime() }).nodes.filter(
    node => node.online && !node.pending,
  );
  return online.length === layout.nodes.length ? attribute(reply.controller, 'dc') : undefined;
}

/** Lists the reasons why the cluster is not ready. Empty if it is ready. */
export async function listPendingConditions(layout: Layout, endpoint: Endpoint): Promise<readonly string[]> {
  const dc = await findDc(layout);
  const node = layout.nodes.find(name => name === dc);
  if (node === undefined) return ['not all nodes are online'];
  const reply = await queryNode(nodeFolder(layout, node));
  if (reply === undefined) return [`node ${node} does not respond`];
  const status = readClusterStatus({ cib: reply.cib, ...hostTime() });
  const state = attribute(reply.controller, 'state');
  return [
    ...(state === 'S_IDLE' ? [] : [`the DC ${node} is busy (${state})`]),
    ...listResourceProblems(status),
    ...((await isWebServerReachable(endpoint))
      ? []
      : [`the web server ${endpoint.address}:${endpoint.port} does not respond`]),
  ];
}

function listResourceProblems({ nodes, resources }: ClusterStatus): readonly string[] {
  const offline = nodes
    .filter(node => !node.online || node.unclean)
    .map(({ name }) => `node ${name} is not online`);
  const inactive = resources
    .flatMap(listPrimitives)
    // Instances with the flag `removed` are not configured. They exist only in the history, because of a probe.
    .filter(resource => resource.flags.failed || (resource.activeOn.length !== 1 && !resource.flags.removed))
    .map(({ id }) => `${id} is not running`);
  const promotable = resources.filter(({ flags }) => flags.promotable);
  const unpromoted = promotable
    .filter(resource => listPrimitives(resource).filter(({ role }) => role === 'Promoted').length !== 1)
    .map(({ id }) => `${id} has no promoted instance`);
  return [
    ...(promotable.length === 0 ? ['the configuration is not loaded yet'] : []),
    ...offline,
    ...inactive,
    ...unpromoted,
  ];
}

const listPrimitives = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'primitive' ? [resource] : resource.children.flatMap(listPrimitives);

function isWebServerReachable({ address, port }: Endpoint): Promise<boolean> {
  return new Promise(resolve => {
    const request = get({ host: address, port, path: '/', timeout: 1000, agent: false }, response => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(false));
  });
}
