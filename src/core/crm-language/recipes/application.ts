/** The recipe for a systemd unit that runs on one node, or as several copies. */
import { type Failure, failWith } from '../../base/failure.ts';
import { check, type InherentCondition } from './conditions.ts';
import { type Derivation, optional, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';
import {
  ADDRESS,
  ADDRESS_CHECKS,
  DISK,
  DISK_CHECKS,
  formatCarrierWatch,
  formatFileSystem,
  ONLY_THE_CLUSTER_MOUNTS,
  OWN_ADDRESS,
} from './shared-parts.ts';

/** The unit has no `self-heal` by default: only its owner can judge whether a start harms a repair of its data. */
const UNIT = `primitive {id}-unit systemd:{unit} params {variables} meta verify-stop=true self-heal={self-heal} check-url={check-url} check-restart={check-restart} same-files={same-files} storage={storage} utilization memory={memory} \\
  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s`;

/** A unit alone is in a group, too. So the service keeps its id, and its unit keeps running, when it gets an address later. */
function formatApplication(values: ReadonlyMap<string, string>): string {
  if (values.has('copies')) return `${UNIT}\nclone {id} {id}-unit meta clone-max={copies}`;

  const members = [
    ...(values.has('device') ? [{ id: '{id}-files', text: formatFileSystem('{id}-files') }] : []),
    ...(values.has('ip') ? [{ id: '{id}-ip', text: OWN_ADDRESS }] : []),
    { id: '{id}-unit', text: UNIT },
  ];
  return [
    ...members.map(({ text }) => text),
    `group {id} ${members.map(({ id }) => id).join(' ')}`,
    ...(values.has('ip') ? [formatCarrierWatch({ id: '{id}-carrier', resource: '{id}' })] : []),
  ].join('\n');
}

/** Copies declare that the program has no local data. So it may start at any moment, and a single copy may move without its folders. */
const COPIES: types.ParameterType = {
  ...types.COUNT,
  example: '2',
  imply: () => ({ 'self-heal': 'true', storage: 'external' }),
};

function derive(
  values: ReadonlyMap<string, string>,
  cluster: TargetCluster | undefined,
): Derivation | Failure {
  if (!values.has('memory') || cluster?.countsMemory !== false) return { values: {} };
  return failWith(
    'application cannot use memory yet, because the cluster does not count the memory of its hosts; run "crm cluster capacity" once',
  );
}

const NO_HEALING_WITH_DATA: InherentCondition = {
  text: 'Leave self-heal out if the application has data of its own, because the cluster could start it while you repair them.',
  reason: 'The cluster knows only of the data on a disk that it mounts.',
  concerns: values => values.get('self-heal') === 'true' && !values.has('copies'),
};

const LOCAL_FILES_STAY: InherentCondition = {
  text: 'Files on a local disk stay behind in a failover. To take them along, put them on a shared disk, and name that disk among the settings of the recipe.',
  reason: 'Only you know whether a unit without StateDirectory= keeps data in files.',
  concerns: values => !values.has('device') && !values.has('storage'),
};

const COPIES_SHARE_NOTHING: InherentCondition = {
  text: 'Use copies only for a program that keeps no data on its host, and that may run on several hosts at once.',
  reason: 'Each copy has its own files, and a new copy starts without them.',
  concerns: values => values.has('copies'),
};

export const APPLICATION: Recipe = {
  title: 'Your own application',
  page: 'operating/own-application.md#give-it-to-the-cluster',
  category: 'Basic',
  summary: 'your own systemd unit, optionally with an address and a file system, or as several copies',
  conditions: [
    ...check('boot-start', 'left-files', 'taken-unit', 'healed-data'),
    ...ADDRESS_CHECKS,
    ...DISK_CHECKS,
    NO_HEALING_WITH_DATA,
    LOCAL_FILES_STAY,
    COPIES_SHARE_NOTHING,
    ONLY_THE_CLUSTER_MOUNTS,
  ],
  parameters: {
    unit: { ...required(types.UNIT, 'Systemd unit', 'name of the unit, such as shop'), givesName: true },
    ip: { ...ADDRESS.ip, isOptional: true, isUsual: true },
    cidr_netmask: { ...ADDRESS.cidr_netmask, needs: ['ip'] },
    nic: { ...optional(types.INTERFACE, 'Network interface', 'network interface'), needs: ['ip'] },
    copies: {
      ...optional(
        COPIES,
        'Copies',
        'number of hosts that run it at once; only without an address and local data',
      ),
      excludes: {
        ip: 'an address is on one host; put a load balancer before the copies, as with the recipe stateless',
        device: 'only one host can mount a disk',
      },
    },
    memory: optional(
      types.MEMORY,
      'Memory',
      'memory that it needs, such as 2G; it limits no process, but it starts only on a host with that much room',
    ),
    ...DISK,
    storage: optional(
      types.EXTERNAL_STORAGE,
      'Files need not follow',
      'external: no files must follow the application, as if all nodes see them on a filer',
    ),
    'self-heal': {
      ...optional(
        types.BOOLEAN,
        'Retry after failed starts',
        'true: the cluster may start it again at any moment, on any node; not for an application with data',
      ),
      noteInForm:
        'after failed starts on all nodes, it stays stopped until you clear the failure. If it has no data, and may start at any moment on any node, go back, and set “Retry after failed starts” under “More settings”.',
      noteWithoutValue:
        'after failed starts on all nodes, {id} stays stopped until you type the command that "crm cluster health" names. If it has no data, and may start at any moment on any node, declare that: crm resource meta {id}-unit set self-heal true',
    },
    'check-url': {
      ...optional(
        types.CHECK_URL,
        'URL to check',
        'URL that shows whether it serves, such as http://localhost:8080/health',
      ),
      isUsual: true,
    },
    'check-restart': {
      ...optional(
        types.CHECK_DURATION,
        'Restart after a silence of',
        'restart it when that URL is silent for this long, such as 2min',
      ),
      needs: ['check-url'],
    },
    'same-files': optional(
      types.PATHS,
      'Files to compare',
      'files and folders that must be equal on all nodes, such as /etc/shop',
    ),
  },
  alternative: {
    question: 'May it run on all hosts at once?',
    recipe: 'stateless',
    ifNo: 'It runs on one host, and starts on another after a failure. Its local data stay behind.',
    ifYes: 'It has no data of its own. Only its address moves, to a host on which it serves.',
  },
  takesVariables: true,
  derive,
  text: formatApplication,
};
