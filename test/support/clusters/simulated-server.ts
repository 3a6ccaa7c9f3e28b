/** The application of `pacemaker-web` on a node of a simulated cluster: the real daemons answer its requests. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setImmediate as nextTurn, setTimeout as wait } from 'node:timers/promises';
import type { Connection } from '../../../src/client/connection.ts';
import { listDeletionRequests } from '../../../src/core/cib/deletion-request.ts';
import { createPatchset } from '../../../src/core/cib/patchset/create.ts';
import type { Notification } from '../../../src/core/messages/client.ts';
import { child, element } from '../../../src/core/xml/element.ts';
import { answer, Planner } from '../../../src/planning/planner.ts';
import { createCib, EXAMPLE } from '../../../src/playground/example.ts';
import { readCib, SteeredCluster } from '../../../src/sim/steered-cluster.ts';
import type { SimNode } from '../../../src/sim/world/node.ts';
import { SchemaValidator } from '../../../src/system/schema/schema-validator.ts';
import { createApp, createMonitoringApp } from '../../../src/web/app.ts';
import { Cluster } from '../../../src/web/cluster.ts';
import { openEndedSessions } from '../../../src/web/ended-sessions.ts';
import { History } from '../../../src/web/history.ts';
import { readLogFiles } from '../../../src/web/log-files.ts';
import { Peers } from '../../../src/web/peers.ts';
import { createReviser } from '../../../src/web/secret-revisions.ts';
import type { Agents, Services } from '../../../src/web/services.ts';
import { Sessions } from '../../../src/web/sessions.ts';

export const KEY = 'a-key';
const SECRET = Buffer.alloc(32, 'secret');
const SETTLE_MS = 60_000;
/** Less than the DC waits for the client of a deletion. */
const DELETION_MS = 25_000;
const validator = new SchemaValidator();

const SLOW_UNIT = { start: 90, stop: 300, stopSteps: 1, killsProcesses: true };

const AGENTS: Agents = {
  list: async () => ['ocf:test:Echo'],
  listUnits: async () => ['systemd:echo'],
  readMetadata:
    async () => `<resource-agent><shortdesc>Echo</shortdesc><parameters><parameter name="word" required="1"/></parameters>
    <actions><action name="monitor" interval="5s" timeout="9s"/><action name="meta-data"/></actions></resource-agent>`,
  readUnitLimits: async unit => (/^echo(?:@|$)/.test(unit) ? SLOW_UNIT : undefined),
  validate: async ({ parameters }) => ({ ok: 'word' in parameters, message: 'no word' }),
  isProgram: async path => path.startsWith('/bin/'),
  runBooth: async () => ({ ok: false, message: 'booth is not installed' }),
  sendAlert: async ({ recipient = '' }) => ({ ok: true, message: recipient }),
};

/** The example cluster with further objects, after all resources have started. */
export function startCluster(text = '', seed = 1): SteeredCluster {
  const cluster = new SteeredCluster(seed, createCib(`${EXAMPLE}${text}`));
  cluster.run(SETTLE_MS);
  return cluster;
}

interface CallOptions {
  /** A string is sent as it is, anything else as JSON. */
  readonly body?: unknown;
  /** Default: the key. */
  readonly headers?: Readonly<Record<string, string>>;
}

export type SimulatedServer = Awaited<ReturnType<typeof startServer>>;

export async function startServer(context: TestContext, simulation = startCluster(), index = 0) {
  const folder = mkdtempSync(join(tmpdir(), 'web-'));
  const node = simulation.world.node(index);
  const cluster = new Cluster({
    connect: async user => connect(simulation, node, user?.user),
    clock: () => ({ now: node.clock() }),
  });
  const services = createServices(cluster, folder);
  context.after(() => services.history.save().then(() => rmSync(folder, { recursive: true })));
  services.peers.origin = `https://${node.member.name}`;
  const app = createApp(services, createMonitoringApp(services), folder);
  /** Connects again if `pacemakerd` has restarted. */
  const reconnect = async (): Promise<void> => {
    await nextTurn();
    if (cluster.cib !== undefined || readCib(node) === undefined) return;
    void cluster.follow(connect(simulation, node));
    await nextTurn();
  };
  /** `line` is a method and a path below `/api/v1/`. */
  const call = async (
    line: string,
    { body, headers = { Authorization: `Bearer ${KEY}` } }: CallOptions = {},
  ) => {
    const [method = '', path] = line.split(' ');
    const text = typeof body === 'string' ? body : (JSON.stringify(body) ?? null);
    const response = await runUntilReply(simulation, node, () =>
      app.request(`/api/v1/${path}`, { method, headers, body: text }),
    );
    const reply = await response.text();
    const isJson = response.headers.get('Content-Type')?.includes('json');
    return { status: response.status, headers: response.headers, body: isJson ? JSON.parse(reply) : reply };
  };
  const settle = (): Promise<void> => {
    simulation.run(SETTLE_MS);
    return reconnect();
  };
  await reconnect();
  return { app, services, simulation, node, folder, call, settle, reconnect };
}

/** A restart waits for the cluster. The virtual time advances once for each of its writes, whatever the speed of the machine. */
async function runUntilReply(
  simulation: SteeredCluster,
  node: SimNode,
  send: () => Response | Promise<Response>,
): Promise<Response> {
  const readConfiguration = () => child(readCib(node) ?? element('cib'), 'configuration');
  let configuration = readConfiguration();
  const reply = send();
  while ((await Promise.race([reply, wait(20)])) === undefined) {
    const isDeleting = listDeletionRequests(readCib(node) ?? element('cib')).length > 0;
    if (configuration !== readConfiguration()) simulation.run(isDeleting ? DELETION_MS : SETTLE_MS);
    configuration = readConfiguration();
  }
  return reply;
}

function createServices(cluster: Cluster, folder: string): Services {
  const sessions = new Sessions(SECRET, openEndedSessions(join(folder, 'ended-sessions.json')));
  return {
    cluster,
    sessions,
    reviseSecrets: createReviser(SECRET),
    peers: new Peers(cluster, sessions, SECRET),
    history: new History(cluster, folder),
    agents: AGENTS,
    files: {
      readLog: span => readLogFiles(folder, span),
      collectReport: async node => new TextEncoder().encode(node),
    },
    queryPlanner: async (cib, kind, argument) =>
      answer(new Planner({ cib, ...cluster.clock() }), kind, argument),
    validate: cib => validator.check(cib),
    checkPassword: async ({ user, password }) =>
      password === 'right'
        ? { ok: true, user: { user, groups: ['haclient'] } }
        : { ok: false, status: 401, message: 'Login refused' },
    key: KEY,
    account: { user: 'hacluster', groups: [] },
  };
}

/** Notifications follow from the changes of the daemon's state. */
function connect(simulation: SteeredCluster, node: SimNode, user?: string): Connection {
  const { supervisor } = node;
  let [cib, fencings] = [readCib(node), supervisor?.process.state.fencer.history];
  let record = supervisor?.process.state.recorder.record;
  let handleClose = (): void => undefined;
  let notify = (_: Notification): void => undefined;
  const close = (): void => {
    simulation.observers.delete(observe);
    handleClose();
  };
  function observe(): void {
    if (node.supervisor !== supervisor) return void close();
    const [oldCib, oldFencings] = [cib, fencings];
    [cib, fencings] = [readCib(node), supervisor?.process.state.fencer.history];
    const body = cib && oldCib && cib !== oldCib && createPatchset(oldCib, cib);
    if (body) notify({ topic: 'cib', body });
    if (fencings !== oldFencings) notify({ topic: 'fencing', body: element('fence_event') });
    const oldRecord = record;
    record = supervisor?.process.state.recorder.record;
    const added =
      record === oldRecord ? undefined : record?.events.find((event, i) => event !== oldRecord?.events[i]);
    if (added) notify({ topic: 'events', body: element('events', { from: added.order }) });
  }
  return {
    request: async request =>
      request.kind === 'subscribe' ? { ok: true } : simulation.request(node, request, user),
    onNotification: listener => {
      notify = listener;
      simulation.observers.add(observe);
    },
    onClose: listener => {
      handleClose = listener;
    },
    close,
  };
}
