/** A unit that moves without its data answers from an empty folder on the next host, and each monitor succeeds. */

import type { Disks, FoundHarm, Mover } from '../core/messages/inspection.ts';
import type { UnitProperties } from '../system/systemd/unit-properties.ts';
import { locate, readUnit } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import { findUnitName } from './units.ts';

/** Their units have no `StateDirectory=`, or their settings can name another folder. */
const DATABASES = [
  { units: /^(?:mariadb|mysqld?)[.@]/, folders: ['/var/lib/mysql'], recipes: 'mariadb, database or galera' },
  {
    units: /^postgresql(?:-\d+)?[.@]/,
    folders: ['/var/lib/postgresql', '/var/lib/pgsql'],
    recipes: 'postgresql',
  },
  { units: /^redis(?:-server)?[.@]/, folders: ['/var/lib/redis'], recipes: 'redis' },
  { units: /^valkey(?:-server)?[.@]/, folders: ['/var/lib/valkey'], recipes: 'redis' },
];

const findDatabase = (unit: UnitProperties) => DATABASES.find(({ units }) => units.test(unit.getText('Id')));

/** One side of a change: the host with the disks that the unit has then, and whether the unit depends on one. */
interface Side {
  readonly inquiry: Inquiry;
  readonly storage: Disks['storage'];
}

/** The host follows links, and has no location for a path on a disk of the cluster. */
async function isLocal({ inquiry }: Side, paths: readonly string[]): Promise<boolean> {
  const locations = await Promise.all(paths.map(path => locate(inquiry, path)));
  return locations.every(location => location !== undefined);
}

/** The folders of the unit that would stay on this host. */
async function listLeftFolders(side: Side, unit: UnitProperties): Promise<readonly string[]> {
  // Storage such as a pool of ZFS can be in any folder.
  if (side.storage === 'unknown') return [];

  const database = findDatabase(unit);
  if (database !== undefined)
    return side.storage === 'present' && (await isLocal(side, database.folders)) ? database.folders : [];

  // With `DynamicUser=`, the first start moves the folder, and leaves a link.
  const parents = unit.has('DynamicUser') ? ['/var/lib', '/var/lib/private'] : ['/var/lib'];
  const folders = unit.list('StateDirectory').map(async name => {
    const paths = parents.map(parent => `${parent}/${name}`);
    return (await isLocal(side, paths)) ? paths.slice(-1) : [];
  });
  return (await Promise.all(folders)).flat();
}

function describeLeftFolder(id: string, unit: UnitProperties, folder: string): string {
  const name = unit.getText('Id');
  const declaration = `If no files must follow it, declare that with storage=external, in the recipe or as a meta attribute of ${id}`;
  const database = findDatabase(unit);
  return database === undefined
    ? `${name} keeps its files in ${folder}, which is on no disk that the cluster mounts for it, so ${id} would move without them; mount a shared disk there, before it in one group, as with device= and directory= of the recipe application. ${declaration}`
    : `${name} is a database without a disk of the cluster, so ${id} would move without its data; use the recipe ${database.recipes}, or put it into one group with its disk. ${declaration}`;
}

/** `inquire` returns the inquiry of this host for a list of the cluster's folders. */
export async function findLeftFiles(
  movers: readonly Mover[],
  inquire: (folders: readonly string[]) => Inquiry,
): Promise<readonly FoundHarm[]> {
  // The units with the same folders share the processes of one inquiry.
  const inquiries = new Map<string, Inquiry>();
  const getSide = ({ storage, folders }: Disks): Side => ({
    storage,
    inquiry: inquiries.getOrInsertComputed(folders.join('\n'), () => inquire(folders)),
  });

  const harms = movers.map(async ({ id, type, disks, formerDisks }): Promise<readonly FoundHarm[]> => {
    const [name, side] = [findUnitName(type), getSide(disks)];
    const unit = name === undefined ? undefined : await readUnit(side.inquiry, name);
    if (unit?.getText('LoadState') !== 'loaded') return [];

    // An old harm blocks no other change.
    const left = await listLeftFolders(side, unit);
    const old = formerDisks ? await listLeftFolders(getSide(formerDisks), unit) : [];
    const folder = left.find(path => !old.includes(path));
    if (folder === undefined) return [];
    return [{ resource: id, cause: 'left-files', text: describeLeftFolder(id, unit, folder) }];
  });
  return (await Promise.all(harms)).flat();
}
