/** The accidents from which a cluster with `self-heal=true` comes back by itself, as operations of the sweep. */
import { expectDefined } from '../../core/base/assert.ts';
import { setTicket } from '../clients.ts';
import { TICKET } from '../configuration.ts';
import {
  breakService,
  keepCrashing,
  refuseConnections,
  repairByHand,
  type Stage,
} from '../self-heal/accidents.ts';
import type { BadAttempt } from '../self-heal/bad-attempts.ts';
import { TIMEOUT_MS } from '../self-heal/configuration.ts';
import type { Scene } from './faults.ts';
import { OPERATIONS, type Operation, service } from './operations.ts';

/** The monitor notices the fault, and the first retry fails. */
const OUTAGE_MS = 28_000;

export const toStage = ({ cluster, healing }: Scene): Stage => ({
  world: cluster,
  healing: expectDefined(healing, 'the judge of the healing'),
});

export const failFor =
  (
    id: string,
    actions: readonly string[],
    { node, durationMs = OUTAGE_MS }: { node?: string; durationMs?: number } = {},
  ) =>
  (scene: Scene): void =>
    void breakService(toStage(scene), { service: id, actions, node, durationMs });

const breakStartAndStop = (id: string): Operation['begin'] =>
  failFor(id, ['start', 'stop'], { durationMs: 150_000 });

/** Under the name of a real agent, and without a `self-heal` of its own. */
export const realService = (id: string, type: string): string =>
  service(id, 'n2').replace('sim:Service', `heartbeat:${type}`);

const WEB = realService('web', 'nginx');
const SITE = `${realService('address', 'IPaddr2')}${WEB}group site address web\n`;
const TIMEOUTS = `op_defaults timeout=${TIMEOUT_MS}ms\n`;

/** The address crashes during the attempt of the web server behind it. */
const crashDuring = (symptoms: Pick<BadAttempt, 'start' | 'stop'>): Operation => ({
  configuration: SITE + TIMEOUTS,
  begin: () => {},
  attempt: { victim: 'web', ...symptoms, need: { kind: 'crash', service: 'address' }, delayMs: 2000 },
  stops: ['address', 'web'],
});

export const removeDevice = (durationMs: number): Operation => ({
  configuration: realService('route', 'Route'),
  begin: scene =>
    void breakService(toStage(scene), {
      service: 'route',
      actions: ['start', 'stop', 'status'],
      symptom: 'refuses',
      durationMs,
    }),
});

const DATABASE = OPERATIONS.switchover.configuration.replace('promotable=true', '$& migration-threshold=1');

export const HEALING_OPERATIONS = {
  'retry-start': { configuration: WEB, begin: failFor('web', ['start']) },
  'retry-group': {
    configuration: `${service('disk', 'n2')}${WEB}group site disk web\n`,
    begin: failFor('web', ['start']),
    stops: ['disk'],
  },
  'following-address': {
    configuration: `${SITE.trimEnd()} meta self-heal=true\n`,
    begin: failFor('web', ['start']),
    stops: ['address'],
  },
  'retry-replica': { configuration: DATABASE, begin: failFor('db', ['start'], { node: 'n3' }) },
  'retry-promotion': { configuration: DATABASE, begin: failFor('db', ['promote']) },
  'retry-barred-promotion': {
    ...OPERATIONS.switchover,
    begin: failFor('db', ['promote'], { durationMs: 60_000 }),
  },
  'retry-device': {
    configuration: `${WEB}primitive spare stonith:fence_sim params pcmk_host_list=n2 op monitor interval=10s\n`,
    begin: scene => {
      for (const id of ['power', 'spare']) breakService(toStage(scene), { service: id, durationMs: 120_000 });
      scene.judge.damage('n2');
      scene.cluster.node(1).powerOff();
    },
  },
  'retry-connection': {
    remote: 'r1',
    configuration: `node r1:remote
primitive r1 ocf:pacemaker:remote op monitor interval=10s op start timeout=5s
${service('app', 'r1')}location only app rule -inf: #uname ne r1\n`,
    begin: scene => {
      scene.judge.damage('r1');
      refuseConnections(toStage(scene), expectDefined(scene.cluster.findRemoteHost('r1'), 'r1'), 60_000);
    },
  },
  'retry-container': {
    ...OPERATIONS['lose-container'],
    begin: scene => {
      scene.judge.damage('cell-0');
      failFor('cell-podman-0', ['start'], { durationMs: 80_000 })(scene);
    },
  },
  'retry-in-container': {
    ...OPERATIONS['lose-container'],
    begin: failFor('store', ['start'], { node: 'cell-0' }),
  },
  'brake-in-guest': { ...OPERATIONS['lose-guest'], begin: breakStartAndStop('app') },
  'brake-in-container': { ...OPERATIONS['lose-container'], begin: breakStartAndStop('store') },
  brake: { configuration: WEB, begin: breakStartAndStop('web') },
  'missing-device': removeDevice(60_000),
  'repair-by-hand': {
    configuration: realService('files', 'Filesystem') + WEB,
    begin: scene => {
      repairByHand(toStage(scene), 'files', OUTAGE_MS);
      // Its attempts are the steps during the repair.
      failFor('web', ['start'])(scene);
    },
  },
  'dying-service': {
    configuration: `${SITE.trimEnd()} meta self-heal=true\n`,
    begin: scene => keepCrashing(toStage(scene), { service: 'web', node: 'n2', durationMs: 60_000 }),
    stops: ['address'],
  },
  'hanging-start': crashDuring({ start: 'hangs' }),
  'hanging-stop': crashDuring({ start: 'fails', stop: 'hangs' }),
  'revoked-ticket': {
    configuration: `${service('ledger', 'n2')}${WEB}${TIMEOUTS}rsc_ticket at-site ${TICKET}: ledger loss-policy=stop\n`,
    begin: ({ cluster }) => {
      cluster.request(setTicket(true));
      cluster.queue.runFor(5000);
    },
    attempt: {
      victim: 'ledger',
      start: 'hangs',
      stop: 'hangs',
      need: { kind: 'revoke-ticket', service: 'ledger' },
      delayMs: 2000,
    },
  },
} satisfies Readonly<Record<string, Operation>>;
