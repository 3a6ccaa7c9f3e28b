/** The routine operations that the sweep disturbs. */
import { setConnectionRole } from '../remote/faults.ts';
import type { BadAttempt } from '../self-heal/bad-attempts.ts';
import { type Layout, RECONNECT_SECONDS } from './cluster.ts';
import { type Fault, injectFault, type Scene } from './faults.ts';

export interface Operation extends Layout {
  readonly begin: (scene: Scene) => void;
  /** Follows `begin`. The steps begin with this attempt, and each trial is compared with a run without `self-heal`. */
  readonly attempt?: BadAttempt;
  /** The services that the operation itself stops. */
  readonly stops?: readonly string[];
  /** A remote node whose connection the operation stops. */
  readonly disconnects?: string;
}

const locate = (id: string, node: string): string => `location at-${id} ${id} 500: ${node}\n`;
/** With a parameter, a record with a wrong digest restarts the service. */
export const service = (id: string, node: string, meta?: string): string =>
  `primitive ${id} ocf:sim:Service params setting=${id} op monitor interval=10s ${meta ? `meta ${meta}` : ''}\n${locate(id, node)}`;
const vm = (node: string): string => service('vm', node, 'allow-migrate=true');
const promotable = (id: string): string =>
  `primitive ${id} ocf:sim:Service params setting=${id} op monitor interval=10s role=Promoted op monitor interval=9s role=Unpromoted\n`;

const database = (primary: string): string => `${promotable('db')}clone dbs db meta promotable=true
location at-dbs dbs role=Promoted 500: ${primary}\n`;

const onMembers = (configuration: string): Layout => ({ configuration });

export const withRemote = (more = '', meta = ''): Layout => ({
  remote: 'r1',
  configuration: `node r1:remote
primitive r1 ocf:pacemaker:remote params reconnect_interval=${RECONNECT_SECONDS}s op monitor interval=10s ${meta}
${locate('r1', 'n2')}${service('app', 'r1')}${more}`,
});

const withGuest = (meta = ''): Layout => ({
  remote: 'guest',
  configuration: service('machine', 'n2', `remote-node=guest ${meta}`) + service('app', 'guest'),
});

const BUNDLE: Layout = {
  remote: 'cell-0',
  configuration: `${promotable('store')}bundle cell podman image=service replicas=2 promoted-max=1 \
network ip-range-start=198.51.100.1 primitive store\nlocation at-cell cell 1: n2\n`,
};

export const move =
  (id: string, node: string) =>
  ({ cluster }: Scene): void =>
    cluster.move(id, node);
const cause =
  (fault: Fault) =>
  (scene: Scene): void =>
    injectFault(scene, fault);
const setConnection =
  (role: 'Started' | 'Stopped') =>
  ({ cluster }: Scene): void =>
    cluster.request(setConnectionRole('r1', role));

export const OPERATIONS = {
  move: { ...onMembers(service('web', 'n2')), begin: move('web', 'n3'), stops: ['web'] },
  migrate: { ...onMembers(vm('n2')), begin: move('vm', 'n3') },
  switchover: { ...onMembers(database('n2')), begin: move('dbs', 'n3') },
  'lose-member': { ...onMembers(service('web', 'n2')), begin: cause('power:n2') },
  connect: {
    ...withRemote(service('web', 'n3'), 'meta $id=r1-meta target-role=Stopped'),
    begin: setConnection('Started'),
    stops: ['app'],
  },
  disconnect: { ...withRemote(), begin: setConnection('Stopped'), stops: ['app'], disconnects: 'r1' },
  handover: { ...withRemote(), begin: move('r1', 'n3') },
  'lose-holder': { ...withRemote(), begin: cause('power:n2') },
  'lose-remote': { ...withRemote(), begin: cause('power:remote') },
  'move-to-remote': { ...withRemote(service('web', 'n3')), begin: move('web', 'r1'), stops: ['web'] },
  'migrate-to-remote': { ...withRemote(vm('n3')), begin: move('vm', 'r1') },
  'migrate-from-remote': { ...withRemote(vm('r1')), begin: move('vm', 'n3') },
  'drain-holder': { ...withRemote(`${vm('n2')}location next vm 50: r1\n`), begin: cause('standby:n2') },
  'drain-remote': {
    ...withRemote(database('r1')),
    begin: ({ cluster, judge }) => {
      judge.evacuate('r1');
      cluster.setStandby('r1');
    },
  },
  'shut-down-remote': {
    ...withRemote(),
    begin: ({ cluster, judge }) => {
      judge.evacuate('r1');
      cluster.findRemoteHost('r1')?.daemon?.terminate();
    },
    stops: ['app'],
    disconnects: 'r1',
  },
  'move-guest': { ...withGuest(), begin: move('machine', 'n3'), stops: ['machine', 'app'] },
  'migrate-guest': { ...withGuest('allow-migrate=true'), begin: move('machine', 'n3') },
  'lose-guest': { ...withGuest(), begin: cause('power:remote') },
  'drain-bundle': { ...BUNDLE, begin: cause('standby:n2') },
  'lose-container': { ...BUNDLE, begin: cause('power:remote') },
} satisfies Readonly<Record<string, Operation>>;
