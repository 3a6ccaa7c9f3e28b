/** Addresses for load balancers, without login. The status is 200 for yes and 503 for no. */
import type { Context, Hono } from 'hono';
import { lookUp } from '../core/base/table.ts';
import { isUnfitForReads } from '../core/health/databases.ts';
import { isIncompleteOn } from '../core/health/expectations.ts';
import type { Overview } from '../core/health/overview.ts';
import { selectFailures } from '../core/health/problems.ts';
import { isStaleRedis } from '../core/health/redis.ts';
import type { CellState } from '../core/health/rows.ts';
import { describeWellCluster } from '../core/health/well-cluster.ts';
import type { Cluster, LocalNode } from './cluster.ts';

const ROLES: Readonly<Record<string, readonly CellState[]>> = {
  promoted: ['promoted'],
  unpromoted: ['unpromoted'],
  running: ['running', 'promoted', 'unpromoted'],
};

/** HAProxy sends OPTIONS by default. */
const METHODS = ['GET', 'OPTIONS'];

export function addHealthAddresses(app: Hono, cluster: Cluster): void {
  const answer = (context: Context, isTrue: boolean, text: string): Response =>
    context.text(`${text}\n`, isTrue ? 200 : 503);
  app.on(METHODS, '/health/live', context => answer(context, true, 'the server runs'));
  // A page whose server has failed looks here for another one.
  app.on(METHODS, '/health/member', async context => {
    const isMember = (await readAnsweringNode(cluster)) !== undefined;
    context.header('Access-Control-Allow-Origin', '*');
    return answer(
      context,
      isMember,
      isMember ? 'the node has quorum and a DC' : 'the node has no quorum or no DC',
    );
  });
  app.on(METHODS, '/health/ready', async context => {
    const node = await readAnsweringNode(cluster);
    const isReady = node !== undefined && findNodeState(cluster.state?.overview, node) === 'online';
    return answer(context, isReady, isReady ? 'the node accepts resources' : 'the node accepts no resources');
  });
  app.on(METHODS, '/health/cluster', async context => {
    const state = await cluster.readConfirmedState();
    if (state === undefined) return answer(context, false, 'pacemakerd does not answer');
    const [problem] = selectFailures(state.overview.problems);
    if (problem === undefined)
      return answer(context, true, describeWellCluster(state.status, state.overview));
    return answer(
      context,
      false,
      problem.kind === 'no-quorum' ? `${problem.text}\n${problem.details}` : problem.text,
    );
  });
  app.on(METHODS, '/role/:resource/:role', async context => {
    const { resource, role } = context.req.param();
    if (lookUp(ROLES, role) === undefined)
      return context.text(`unknown role ${role}: use ${Object.keys(ROLES).join(', ')}\n`, 404);
    const hasRole = await hasLocalRole(cluster, resource, role);
    return answer(context, hasRole, `${resource} is ${hasRole ? '' : 'not '}${role} here`);
  });
}

/**
 * Whether this node has the resource in the role. A load balancer must not use a former primary, so each request asks
 * `pacemakerd`: a node that hangs, has lost quorum or is leaving the cluster has no role.
 */
async function hasLocalRole(cluster: Cluster, resource: string, role: string): Promise<boolean> {
  const node = await readAnsweringNode(cluster);
  // Read after the reply: the state can have changed meanwhile.
  const { state } = cluster;
  if (node === undefined || state === undefined || !state.overview.cluster.quorate) return false;
  const { overview, status } = state;
  if (!['online', 'maintenance'].includes(findNodeState(overview, node) ?? '')) return false;
  const cell = overview.resources.find(({ id }) => id === resource)?.cells[node.name];
  if (cell === undefined || lookUp(ROLES, role)?.includes(cell) !== true) return false;
  const isStale = (): boolean =>
    isUnfitForReads(status, resource, node.name) || isStaleRedis(status, resource, node.name);
  if (role === 'unpromoted' && isStale()) return false;
  return !isIncompleteOn(status, resource, node.name);
}

async function readAnsweringNode(cluster: Cluster): Promise<LocalNode | undefined> {
  const node = await cluster.readLocalNode();
  return node?.quorate === true && node.hasDc ? node : undefined;
}

const findNodeState = (overview: Overview | undefined, { name }: LocalNode) =>
  overview?.nodes.find(node => node.name === name)?.state;
