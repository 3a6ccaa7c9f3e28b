/** The recipe for MariaDB or MySQL on one node. It replicates nothing, so its data must be on storage that follows it. */
import { type Failure, failWith } from '../../base/failure.ts';
import { isInFolder, MYSQL_DATA_FOLDER } from '../../model/data-folders.ts';
import { check } from './conditions.ts';
import { type Derivation, optional, type Recipe, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';
import {
  ADDRESS,
  ADDRESS_CHECKS,
  DISK,
  DISK_CHECKS,
  deriveStorage,
  formatFileSystem,
  ON_STORAGE,
  ONLY_THE_CLUSTER_MOUNTS,
  OWN_ADDRESS,
} from './shared-parts.ts';

/** Declares that all nodes see the same data folder without the cluster, as on a filer. */
const EXTERNAL = 'external';

const NEEDS_STORAGE = `database replicates nothing, so another node would serve its own, different tables. Name a shared disk with device=, directory= and fstype=, or the resource that mounts one with storage=ID. If all nodes see the same data folder already, declare that with storage=${EXTERNAL}`;

function derive(
  values: ReadonlyMap<string, string>,
  cluster: TargetCluster | undefined,
): Derivation | Failure {
  const { directory, storage, datadir = MYSQL_DATA_FOLDER } = Object.fromEntries(values);
  if (directory === undefined && storage === undefined) return failWith(NEEDS_STORAGE);

  // Beside a disk, `storage` is the volume group or the mirror below it.
  const resource = storage === EXTERNAL ? undefined : storage;
  const folders = directory === undefined ? resource && cluster?.listMountPoints(resource) : [directory];
  if (typeof folders === 'object' && !folders.some(folder => isInFolder(datadir, folder)))
    return failWith(
      folders[0] === undefined
        ? `${resource} mounts no file system; run the recipe filesystem with storage=${resource} first, and name that one`
        : `the data folder ${datadir} is not on the storage, so it would stay behind in a failover; name one that is, such as datadir=${folders[0]}/mysql`,
    );
  return { values: deriveStorage(resource, cluster) };
}

const formatDatabase = (members: string): string => `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:mysql params datadir={datadir} config={config} log={log} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op monitor interval=20s timeout=30s
group {id} ${members}
${ON_STORAGE}`;

export const DATABASE: Recipe = {
  title: 'MariaDB or MySQL',
  page: 'operating/drbd.md#configure-the-cluster',
  category: 'Database',
  summary: 'a MySQL or MariaDB server on shared storage, with an address',
  conditions: [
    ...check('boot-start', 'local-database', 'loopback-database'),
    ...ADDRESS_CHECKS,
    ...DISK_CHECKS,
    ONLY_THE_CLUSTER_MOUNTS,
  ],
  parameters: {
    ...ADDRESS,
    device: { ...DISK.device, isUsual: true },
    directory: { ...DISK.directory, isUsual: true },
    fstype: { ...DISK.fstype, isUsual: true },
    storage: {
      ...optional(
        types.ID,
        'Resource of the file system',
        `id of the resource that provides the disk or mounts the data, or ${EXTERNAL} if all nodes see them already`,
      ),
      isUsual: true,
    },
    datadir: {
      ...optional(
        types.PATH,
        'Data folder',
        `folder of the data on that storage, if it is not ${MYSQL_DATA_FOLDER}`,
      ),
      isUsual: true,
    },
    config: optional(types.PATH, 'Configuration file', 'path of my.cnf'),
    // The default of Debian's agent is in a folder that Debian's MariaDB does not create.
    log: {
      type: types.PATH,
      label: 'Error log',
      help: 'path of the error log',
      default: '/var/log/mysqld.log',
    },
  },
  derive,
  text: values =>
    values.has('device')
      ? `${formatFileSystem('{id}-files')}\n${formatDatabase('{id}-files {id}-ip {id}-server')}`
      : formatDatabase('{id}-ip {id}-server'),
};
