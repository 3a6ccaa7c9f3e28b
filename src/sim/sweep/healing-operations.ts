/** The accidents from which a cluster with `self-heal=true` comes back by itself, as operations of the sweep. */
import { expectDefined } from '../../core/base/assert.ts';
import { breakService, refuseConnections, type Stage } from '../self-heal/accidents.ts';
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

const WEB = service('web', 'n2');
const DATABASE = OPERATIONS.switchover.configuration.replace('promotable=true', '$& migration-threshold=1');

export const HEALING_OPERATIONS = {
  'retry-start': { configuration: WEB, begin: failFor('web', ['start']) },
  'retry-group': {
    configuration: `${service('disk', 'n2')}${WEB}group site disk web\n`,
    begin: failFor('web', ['start']),
    stops: ['disk'],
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
} satisfies Readonly<Record<string, Operation>>;
