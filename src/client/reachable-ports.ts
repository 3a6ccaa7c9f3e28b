/** Lets the nodes test the addresses of a planned move: see `planning/procedures/reachability.ts`. The requests go through the cluster, so the page needs no ssh. */

import { findAcceptance } from '../core/health/acceptance.ts';
import {
  listUnreachedAddresses,
  nameUnreachedAttribute,
  UNREACHED,
  type UnreachedAddress,
} from '../core/health/unreached-addresses.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { decodeTaskAnswer } from '../core/messages/node-tasks.ts';
import { nodeName, resourceId } from '../core/model/names.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { OK } from '../planning/procedures/decision.ts';
import {
  type Arrival,
  isTested,
  judgeArrivals,
  listAddressesOn,
  listClientNodes,
  listClosedPorts,
  type ReachablePorts,
  type ServiceAddress,
} from '../planning/procedures/reachability.ts';
import { pause, type RunContext, type RunResult, runSteps } from './procedure-runner.ts';

interface PortClient extends RunContext {
  readonly readInput: () => Promise<ScheduleInput>;
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
}

/** Absent if no node has answered. */
type Ports = readonly number[] | undefined;

/** Tries once: a port that is closed on purpose must not delay each move. This is also a later test of an address that was not reached. */
export async function findReachablePorts(
  client: PortClient,
  addresses: readonly ServiceAddress[],
): Promise<readonly ReachablePorts[]> {
  if (addresses.length === 0) return [];
  const status = readClusterStatus(await client.readInput());

  // A node performs one task of a kind at a time.
  const reachable: ReachablePorts[] = [];
  for (const address of addresses) {
    const listening = await listPorts(client, address);
    const reached = await connect(client, status, { ...address, ports: listening ?? [] });

    const earlier = listUnreachedPorts(status, address.id);
    const stillClosed = earlier.filter(port => listClosedPorts({ listening, reached }).includes(port));
    const hasPassed = isTested({ listening, reached }) && stillClosed.length === 0;
    if (hasPassed) await recordTest(client, address, []);

    // The way back from behind a closed firewall begins without a reachable port, and must be tested all the same.
    const isAccepted = findAcceptance(status, UNREACHED, address.id) !== undefined;
    const doubted = hasPassed || isAccepted ? [] : earlier;
    const ports = [...new Set([...(reached ?? []), ...doubted])];
    if (ports.length > 0) reachable.push({ ...address, ports, wasClosed: doubted.length > 0 });
  }
  return reachable;
}

/** Tests the addresses again whose last test has failed, at their present nodes. */
export async function repeatFailedTests(client: PortClient, status: ClusterStatus): Promise<void> {
  const addresses = status.nodes.flatMap(({ name }) => listAddressesOn(status, name));
  await findReachablePorts(
    client,
    addresses.filter(({ id }) => listUnreachedPorts(status, id).length > 0),
  );
}

const listUnreachedPorts = (status: ClusterStatus, id: string): readonly number[] =>
  listUnreachedAddresses(status).flatMap(address => (address.id === id ? address.ports : []));

/** The attribute manager answers before it has written the CIB. */
const MAX_WRITE_DELAY_MS = 5000;

/** Replaces the result of the last test of an address, which the health shows. Without `closed` ports, the test has passed. */
async function recordTest(
  client: PortClient,
  { id, node }: Pick<ServiceAddress, 'id' | 'node'>,
  closed: readonly number[],
): Promise<void> {
  const readRecords = async () =>
    listUnreachedAddresses(readClusterStatus(await client.readInput())).filter(record => record.id === id);
  const isCurrent = (record: UnreachedAddress): boolean => closed.length > 0 && record.node === node;

  const attribute = { kind: 'attribute', name: nameUnreachedAttribute(id) } as const;
  const requests: ClientRequest[] = (await readRecords())
    .filter(record => !isCurrent(record))
    .map(record => ({ ...attribute, operation: 'delete', node: nodeName(record.node) }));
  if (closed.length > 0)
    requests.unshift({ ...attribute, operation: 'update', node: nodeName(node), value: closed.join(' ') });
  if (requests.length === 0) return;

  for (const request of requests) {
    const reply = await client.request(request);
    if (!reply.ok) return client.report(`WARNING: the health lacks this test of ${id}: ${reply.message}`);
  }

  // A script reads the health directly after the command.
  const end = client.elapsedMs() + MAX_WRITE_DELAY_MS;
  while (client.elapsedMs() < end) {
    const records = await readRecords();
    if (records.every(isCurrent) && records.length === Math.min(closed.length, 1)) return;
    await pause(client);
  }
}

/** Tests those addresses again that are on another node now, and records the results for the health. Moves nothing back. */
export async function verifyReachablePorts(
  client: PortClient,
  reachable: readonly ReachablePorts[],
): Promise<RunResult> {
  if (reachable.length === 0) return { outcome: 'done', lines: [] };

  let arrivals: readonly Arrival[] = [];
  const result = await runSteps<readonly Arrival[], never>(client, {
    observe: async () => {
      arrivals = await observeArrivals(client, reachable);
      return arrivals;
    },
    decide: judgeArrivals,
    perform: async () => OK,
  });

  for (const arrival of arrivals.filter(isTested)) {
    const closed = listClosedPorts(arrival);
    // A deployment that fails here gives the address back to its old node.
    if (closed.length > 0 && arrival.before.isHeld) continue;
    await recordTest(client, { id: arrival.before.id, node: arrival.node }, closed);
  }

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
