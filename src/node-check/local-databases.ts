/** The MariaDB or MySQL that a host has had before the cluster. */

import { isInFolder, MYSQL_DATA_FOLDER } from '../core/model/data-folders.ts';
import { listValues } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import {
  type Check,
  hasAgent,
  type NewService,
  normalizeFolder,
  type ServiceResult,
  warnOf,
} from './services.ts';
import { listUnits, type Units } from './units.ts';

/** Each installation has these folders. */
const STOCK_FOLDERS = /^(?:mysql|sys|performance_schema|test|lost\+found|#.*)$/;

export const isMysql = (service: NewService): boolean => hasAgent(service, /^(?:mysql|mariadb)$/);

/** `folder` is the mount point, or lies below it. */
export function adviseMovingAside(mountPoint: string, folder = mountPoint): string {
  const copy = `cp -a ${quoteForShell(`${mountPoint}/.`)} /mnt`;
  const move = `mv -T ${quoteForShell(folder)} ${quoteForShell(`${folder}.local`)}`;
  return `stop their program. If you need them, mount the disk on /mnt, run "${copy}", and unmount it. Then run "${move}"`;
}

/** Empty if the change adds none above the data. */
const findMountPoint = (service: NewService): string =>
  normalizeFolder(service.newMountPoints.find(point => isInFolder(getDataFolder(service), point)) ?? '/');

export const getDataFolder = ({ parameters }: Pick<NewService, 'parameters'>): string =>
  normalizeFolder(parameters.get('datadir') ?? MYSQL_DATA_FOLDER);

/** The agent would mount the disk over the files of that server, and start a second one beside it. */
function describeActiveUnit(service: NewService, units: Units): readonly ServiceResult[] {
  const unit = listUnits(service)
    .flatMap(name => units.get(name) ?? [])
    .find(properties => properties.getText('ActiveState') === 'active')
    ?.getText('Id');
  if (unit === undefined) return [];
  return [
    warnOf(
      service.id,
      `${unit} runs, and ${service.id} would start a second server; "systemctl stop ${unit}" ends that`,
    ),
  ];
}

function describeHiddenData(service: NewService, folders: readonly string[]): readonly ServiceResult[] {
  const databases = folders.filter(name => !STOCK_FOLDERS.test(name));
  if (databases.length === 0) return [];

  const folder = getDataFolder(service);
  const text = `the disk of ${service.id} would hide the databases in ${folder} (${databases.slice(0, 3).join(', ')}); ${adviseMovingAside(findMountPoint(service), folder)}`;
  return [warnOf(service.id, text)];
}

export function checkLocalDatabases(all: readonly NewService[], units: Units): Check | undefined {
  const services = all.filter(service => service.mayRunHere && !service.mayBeActive && isMysql(service));
  if (services.length === 0) return undefined;

  const places = services.flatMap(service => [findMountPoint(service), getDataFolder(service)]);
  const read = (output: string): readonly ServiceResult[] =>
    services.flatMap((service, i) => [
      ...describeActiveUnit(service, units),
      ...describeHiddenData(service, listValues(output, String(i))),
    ]);
  return { script: formatShellCall('node-check/scripts/hidden-folders.sh', ...places), read };
}

/** The agent's default on Debian, whose packages listen only on the loopback. */
const getOptionFile = ({ parameters }: NewService): string => parameters.get('config') ?? '/etc/mysql/my.cnf';

function describeListener(service: NewService, [address = '']: readonly string[]): readonly ServiceResult[] {
  if (!/^(?:127\.[\d.]+|::1|localhost)$/.test(address)) return [];

  const command = `printf '\\n[mysqld]\\nbind-address=0.0.0.0\\n' >> ${quoteForShell(getOptionFile(service))}`;
  const text = `${service.id} would listen only on ${address}, so no client would reach it; "${command}" opens it to the network`;
  return [warnOf(service.id, text)];
}

export function checkDatabaseListeners(all: readonly NewService[]): Check | undefined {
  const services = all.filter(service => service.mayRunHere && !service.mayBeActive && service.servesAddress);
  if (services.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/database-listener.sh', ...services.map(getOptionFile)),
    read: output =>
      services.flatMap((service, i) => describeListener(service, listValues(output, String(i)))),
  };
}
