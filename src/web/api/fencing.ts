import { z } from 'zod';
import type { Fencing } from '../../core/api/inventory.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type { ResourceRow } from '../../core/health/rows.ts';
import { nodeName } from '../../core/model/names.ts';
import type { FencingEvent } from '../../core/report/status/fencing-history.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { attribute, child, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { type Caller, readWholeState, requireWriteAccess } from '../access.ts';
import { defineRoute } from './route.ts';
import { NAME, NAMES, TRIAL } from './schemas.ts';

const FENCING = z.strictObject({
  isEnabled: z.boolean(),
  devices: z.array(
    z.strictObject({
      id: z.string(),
      agent: z.string(),
      workedAt: z.string().nullable(),
      problem: z.string(),
    }),
  ),
  nodes: z
    .array(
      z.strictObject({ name: z.string(), devices: NAMES, failing: NAMES.describe('Those with a problem') }),
    )
    .describe('The devices that this host can use for each node'),
  levels: z.array(z.strictObject({ target: z.string(), index: z.int(), devices: z.string() })),
  history: z.array(
    z.strictObject({
      target: z.string(),
      action: z.string(),
      state: z.enum(['pending', 'success', 'failed']),
      time: z.string().nullable(),
      details: z.string(),
    }),
  ),
});

export const FENCING_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/fencing',
    summary: 'Fence devices, their targets, levels and history',
    reply: FENCING,
    handle: describeFencing,
  }),
  defineRoute({
    method: 'post',
    path: '/fencing/:device/test',
    summary: 'Test the connection from this host to a fence device. Switches nothing',
    parameters: z.strictObject({ device: NAME }),
    reply: TRIAL,
    handle: async (caller, { device }) => {
      requireWriteAccess(caller, 'status');
      const reply = await caller.cluster.request(
        { kind: 'fencer', operation: 'query-device', device },
        caller.user,
      );
      return { ok: reply.ok, message: reply.ok ? 'The device answers' : reply.message };
    },
  }),
];

async function describeFencing(caller: Caller): Promise<Fencing> {
  const { cib, overview, status } = readWholeState(caller);
  const results = await caller.cluster.query({ kind: 'fencer', operation: 'devices' });
  const devices = overview.resources
    .filter(({ agent }) => agent.startsWith('stonith:'))
    .map(row => describeDevice(status, row, results && child(results, 'device', row.id)));
  const isFailing = (id: string): boolean =>
    devices.some(device => device.id === id && device.problem !== '');

  const nodes = status.nodes
    .filter(({ kind }) => kind !== 'guest')
    .map(async ({ name }) => {
      const reply = await caller.cluster.query({
        kind: 'fencer',
        operation: 'devices',
        target: nodeName(name),
      });
      const ids = reply?.children.flatMap(device => idOf(device) ?? []) ?? [];
      return { name, devices: ids, failing: ids.filter(isFailing) };
    });
  return {
    isEnabled: status.options.fencingEnabled,
    devices,
    nodes: await Promise.all(nodes),
    levels: childrenNamed(sectionOf(cib, 'fencing-topology') ?? cib, 'fencing-level').map(readLevel),
    history: caller.cluster.fencing.map(describeEvent),
  };
}

/** This host tests a device only a few times a day, so its monitor on any node can find a fault first. */
function describeDevice(
  { failures }: ClusterStatus,
  { id, agent, state }: ResourceRow,
  result: XmlElement | undefined,
) {
  const hasFailed = state === 'failed' && failures.some(({ resource }) => resource === id);
  const [worked, problem] = ['worked', 'problem'].map(name => result && attribute(result, name));
  return {
    id,
    agent,
    workedAt: worked === undefined ? null : new Date(Number(worked)).toISOString(),
    problem: problem ?? (hasFailed ? 'its start or its monitor has failed' : ''),
  };
}

function readLevel(level: XmlElement): Fencing['levels'][number] {
  const target = ['target', 'target-pattern', 'target-attribute', 'target-value']
    .flatMap(name => attribute(level, name) ?? [])
    .join('=');
  return { target, index: Number(attribute(level, 'index')), devices: attribute(level, 'devices') ?? '' };
}

const describeEvent = ({ target, action, state, completed, reason, client, origin }: FencingEvent) => ({
  target,
  action,
  state,
  time: completed === undefined ? null : new Date(completed).toISOString(),
  details: reason ?? `requested by ${client} on ${origin}`,
});
