/** Lets the nodes test the addresses of a planned move: see `planning/procedures/reachability.ts`. The requests go through the cluster, so the page needs no ssh. */

import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { decodeTaskAnswer } from '../core/messages/node-tasks.ts';
import { nodeName, resourceId } from '../core/model/names.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { OK } from '../planning/procedures/decision.ts';
import {
  type Arrival,
  judgeArrivals,
  listClientNodes,
  type ReachablePorts,
  type ServiceAddress,
} from '../planning/procedures/reachability.ts';
import { type RunContext, type RunResult, runSteps } from './procedure-runner.ts';

interface PortClient extends RunContext {
  readonly readInput: () => Promise<ScheduleInput>;
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
}

/** Absent if no node has answered. */
type Ports = readonly number[] | undefined;

/** Tries once: a port that is closed on purpose must not delay each move. */
export async function findReachablePorts(
  client: PortClient,
  addresses: readonly ServiceAddress[],
): Promise<readonly ReachablePorts[]> {
  if (addresses.length === 0) return [];
  const status = readClusterStatus(await client.readInput());

  // A node performs one task of a kind at a time.
  const reachable: ReachablePorts[] = [];
  for (const address of addresses) {
    const listening = (await listPorts(client, address)) ?? [];
    const ports = (await connect(client, status, { ...address, ports: listening })) ?? [];
    if (ports.length > 0) reachable.push({ ...address, ports });
  }
  return reachable;
}

/** Tests those addresses again that are on another node now. Changes nothing. */
export async function verifyReachablePorts(
  client: PortClient,
  reachable: readonly ReachablePorts[],
): Promise<RunResult> {
  if (reachable.length === 0) return { outcome: 'done', lines: [] };

  const result = await runSteps<readonly Arrival[], never>(client, {
    observe: () => observeArrivals(client, reachable),
    decide: judgeArrivals,
    perform: async () => OK,
  });
  // These steps have no action, but the move before them has changed the cluster.
  return result.outcome === 'refused' ? { ...result, outcome: 'failed' } : result;
}

async function observeArrivals(
  client: PortClient,
  reachable: readonly ReachablePorts[],
): Promise<readonly Arrival[]> {
  const status = readClusterStatus(await client.readInput());

  const arrivals: Arrival[] = [];
  for (const before of reachable) {
    const node = status.resourceById.get(before.id)?.activeOn[0]?.name;
    if (node === undefined || node === before.node) continue;

    const present = await listPorts(client, { ...before, node });
    const listening = present?.filter(port => before.ports.includes(port));
    const reached = await connect(client, status, { ...before, node, ports: listening ?? [] });
    arrivals.push({ before, node, listening, reached });
  }
  return arrivals;
}

async function listPorts(client: PortClient, { programs, node }: ServiceAddress): Promise<Ports> {
  const answers: Ports[] = [];
  for (const program of programs)
    answers.push(
      await requestPorts(client, { kind: 'list-ports', resource: resourceId(program), node: nodeName(node) }),
    );
  return unite(answers);
}

/** Returns the ports that any other node reaches. */
async function connect(
  client: PortClient,
  status: ClusterStatus,
  { id, node, ports }: ReachablePorts,
): Promise<Ports> {
  if (ports.length === 0) return [];

  const requests = listClientNodes(status)
    .filter(other => other !== node)
    .map(other =>
      requestPorts(client, { kind: 'connect', resource: resourceId(id), node: nodeName(other), ports }),
    );
  return unite(await Promise.all(requests));
}

async function requestPorts(client: PortClient, request: ClientRequest): Promise<Ports> {
  const reply = await client.request(request);
  const answer = reply.ok && reply.output !== undefined ? decodeTaskAnswer(reply.output) : undefined;
  return answer?.kind === 'ports' ? answer.ports : undefined;
}

const unite = (answers: readonly Ports[]): Ports =>
  answers.every(ports => ports === undefined)
    ? undefined
    : [...new Set(answers.flatMap(ports => ports ?? []))];
