/**
 * Each host checks only itself, so a service behind a closed firewall looks well. A planned move therefore lets other nodes connect to
 * the address of the service, before and after. This file has the addresses and the judgement; `client/reachable-ports.ts` has the requests.
 */

import { formatSeconds } from '../../core/base/duration-text.ts';
import { listCompanions, listPrimitiveIds } from '../../core/health/ties.ts';
import { formatPorts } from '../../core/health/unreached-addresses.ts';
import { getIpParameter, isServiceAddress } from '../../core/model/known-agents.ts';
import { getDisplayId, getTopResource } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { findService } from './copies.ts';
import { type Decision, done, type Past, stop, waitAtMost } from './decision.ts';

/** A neighbour can keep the old hardware address for a while, and a program can need time until it listens. */
const REACH_PATIENCE_MS = 60_000;
const ANSWER_PATIENCE_MS = 5000;

export interface ServiceAddress {
  /** The id of the primitive. */
  readonly id: string;
  readonly ip: string;
  readonly node: string;
  /** The other primitives that must run on its node. Their ports are those of the service. */
  readonly programs: readonly string[];
  /** The service whose switchover moves the address. */
  readonly service: string;
  /** The constraints of a deployment place the service, so a switchover is no way back. */
  readonly isHeld?: boolean;
}

/** Before the move, another node has reached these ports of the address. */
export interface ReachablePorts extends ServiceAddress {
  readonly ports: readonly number[];
  /** Some of them have only been reached before an earlier move, whose test has failed. */
  readonly wasClosed?: boolean;
}

/** An address of a clone has no single node that could be compared. */
const isSingleAddress = (resource: ResourceStatus): boolean =>
  resource.agent !== undefined &&
  isServiceAddress(resource.agent) &&
  getTopResource(resource).clone === undefined;

/** The online cluster nodes, which can stand in for clients. */
export const listClientNodes = ({ nodes }: ClusterStatus): readonly string[] =>
  nodes.flatMap(({ name, kind, online, pending, unclean }) =>
    kind === 'cluster' && online && !pending && !unclean ? name : [],
  );

export function listAddressesOn(status: ClusterStatus, node: string): readonly ServiceAddress[] {
  const { activeResources = [] } = status.nodeByName.get(node) ?? {};
  const addresses = activeResources.filter(isSingleAddress);
  const others = activeResources.filter(resource => !addresses.includes(resource));

  return addresses.flatMap(address => {
    const parameters = readParameters(status, address, undefined);
    const ip = getIpParameter(parameters);
    const tied = listCompanions(status, address.id);
    const programs = others.filter(resource => tied.has(getDisplayId(resource)));
    if (ip === undefined) return [];

    // An address that follows a primary cannot move by itself.
    const leader = programs.find(({ role }) => role === 'Promoted') ?? address;
    return {
      id: address.id,
      ip,
      node,
      programs: programs.map(getDisplayId),
      service: getTopResource(leader).id,
    };
  });
}

/** The addresses that a switchover of this resource can move. */
export function listTiedAddresses(status: ClusterStatus, resource: string): readonly ServiceAddress[] {
  const service = findService(status, resource);
  if (service?.node === undefined) return [];

  const members = listPrimitiveIds(status, service.id);
  return listAddressesOn(status, service.node)
    .filter(({ id, programs }) => [id, ...programs].some(primitive => members.includes(primitive)))
    .map(address => ({ ...address, service: service.id }));
}

/** An address on its new node. */
export interface Arrival {
  readonly before: ReachablePorts;
  readonly node: string;
  /** The ports of `before` on which the service listens there. Absent if the node has not answered. */
  readonly listening: readonly number[] | undefined;
  /** Those of them that another node has reached. Absent if no other node has answered. */
  readonly reached: readonly number[] | undefined;
}

type PortTest = Pick<Arrival, 'listening' | 'reached'>;

export const listClosedPorts = ({ listening = [], reached }: PortTest): readonly number[] =>
  reached === undefined ? [] : listening.filter(port => !reached.includes(port));

export const isTested = ({ listening = [], reached }: PortTest): boolean =>
  listening.length > 0 && reached !== undefined;

/** Only a port that was reachable, and on which the service listens again, can fail the move. A program may choose other ports at each start. */
export function judgeArrivals(arrivals: readonly Arrival[], past: Past<unknown>): Decision<never> {
  const closed = arrivals.filter(arrival => listClosedPorts(arrival).length > 0);
  const untested = arrivals.filter(arrival => !isTested(arrival));
  if (closed.length + untested.length === 0) return done();

  // A node that cannot test, as one of the release before, would only cost the whole patience.
  const mayChange = closed.length > 0 || untested.some(({ listening }) => listening?.length === 0);
  const patienceMs = mayChange ? REACH_PATIENCE_MS : ANSWER_PATIENCE_MS;
  const wait = waitAtMost(past, 'a connection from another node', patienceMs);
  if (wait !== undefined) return wait;

  const warnings = untested.map(describeUntested);
  if (closed.length === 0) return done(...warnings);

  // The administrator decides: the clients may have another way to the host than the nodes have.
  const waysBack = closed
    .filter(({ before }) => !before.isHeld && !before.wasClosed)
    .map(({ before }) => `"crm resource switchover ${before.service} ${before.node}" moves it back`);
  return stop(...closed.map(describeClosed), ...warnings, ...new Set(waysBack));
}

function describeClosed(arrival: Arrival): string {
  const { before, node } = arrival;
  const contrast = before.wasClosed ? '' : `, unlike on ${before.node}`;
  const finding = `no other node has reached ${formatPorts(listClosedPorts(arrival))} of ${before.ip} on ${node} within ${formatSeconds(REACH_PATIENCE_MS)}${contrast}`;
  return `${finding}; look at the firewall of ${node}, and at the addresses on which the program listens there`;
}

function describeUntested({ before, node, listening }: Arrival): string {
  return listening?.length === 0
    ? `WARNING: ${before.service} does not listen on ${formatPorts(before.ports)} on ${node}, as it did on ${before.node}`
    : `WARNING: the nodes could not test whether ${before.ip} is reachable on ${node}`;
}
