/** Makes a new copy of the primary. The old data stay in place until it is complete, unless a person has said `keep=false`. */
import { existsSync, lstatSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deleteDurably, MEGABYTE, measureDisk, measureFolder, RESERVE_BYTES } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import { yieldRoom } from './backlog.ts';
import { hasData, hasSideFile, readControl } from './data-folder.ts';
import { exchangeData } from './exchange.ts';
import type { Instance } from './instance.ts';
import { listKept } from './kept-folders.ts';
import {
  findLayout,
  getDataStage,
  getStage,
  type Layout,
  listOfData,
  listOfPart,
  type Part,
  type Tablespace,
} from './layout.ts';
import { log } from './log.ts';
import { findManualWork, markUnusable, mayDiscardData } from './manual-work.ts';
import { restoreOwnFiles } from './own-files.ts';
import { formatRepairSource, nameSlot, queryPrimary } from './queries.ts';
import { checkNoSingleUser, findPostmaster, writeStandbySignal } from './server.ts';
import { type Progress, type RepairJob, transfer } from './transfer.ts';

const TABLESPACES = `SELECT current_setting('server_version_num')::int / 10000;
SELECT oid, pg_tablespace_location(oid) FROM pg_tablespace;`;

function checkReplaceable({ instance, repair }: RepairJob): void {
  const { data } = instance;
  // A person has given these data up.
  if (hasSideFile(instance, 'replace')) return;
  // An interrupted repair can leave no control file. The folder is kept in any case.
  if (!lstatSync(join(data, 'global/pg_control'), { throwIfNoEntry: false })?.size) return;
  if (readControl(instance).position.system !== repair.primary.position.system)
    throw new Error(`${data} has another database`);
}

/** The parts are first, so that their links outlast them. */
const listOldPaths = (instance: Instance, layout: Layout): readonly string[] => [
  ...layout.parts.flatMap(part => listOfPart(part).map(name => join(part.folder, name))),
  ...listOfData(instance, layout).map(name => join(instance.data, name)),
];

function describeNoRoom({ instance, node }: RepairJob, subject: string): string {
  const remedy = `; "crm script run postgresql replace=${node} keep=false" deletes the old data first`;
  return `there is no room for ${subject}${hasData(instance) ? remedy : ''}`;
}

/** The program reports only the sum for all tablespaces. `movedBytes`: old data that move to the disk of the kept folders. */
function checkRoom(
  job: RepairJob,
  layout: Layout,
  movedBytes: number,
  { doneBytes, totalBytes }: Progress,
): void {
  const { instance } = job;
  const folders = [
    dirname(getDataStage(instance, layout)),
    ...layout.parts.flatMap(({ link, folder }) => (link === 'pg_wal' || !existsSync(folder) ? [] : folder)),
  ];
  const disks = new Map(folders.map(folder => [statSync(folder).dev, measureDisk(folder).free]));
  const missing =
    totalBytes - doneBytes + RESERVE_BYTES - [...disks.values()].reduce((sum, free) => sum + free);
  if (missing > 0 && !(disks.has(statSync(instance.side).dev) && yieldRoom(instance, missing)))
    throw new Error(
      describeNoRoom(job, `a copy of ${Math.ceil(totalBytes / MEGABYTE)} MB beside ${instance.data}`),
    );
  if (movedBytes > 0 && movedBytes + RESERVE_BYTES > measureDisk(instance.side).free)
    throw new Error(
      describeNoRoom(job, `${Math.ceil(movedBytes / MEGABYTE)} MB of old data in ${instance.side}`),
    );
}

function formatPlacement(part: Part, tablespaces: readonly Tablespace[]): readonly string[] {
  if (part.link === 'pg_wal') return [`--waldir=${getStage(part)}`];
  const location = tablespaces.find(({ link }) => link === part.link)?.location;
  // The primary has dropped it.
  if (location === undefined) return [];
  return ['-T', [location, getStage(part)].map(path => path.replaceAll('=', '\\=')).join('=')];
}

async function fetchCopy(job: RepairJob, layout: Layout, tablespaces: readonly Tablespace[]): Promise<void> {
  const { instance, node, repair } = job;
  const stage = getDataStage(instance, layout);
  const deleteStages = (): void => {
    for (const folder of [stage, ...layout.parts.map(getStage)].filter(existsSync)) deleteDurably(folder);
  };
  const movedBytes = listOldPaths(instance, layout)
    .filter(path => statSync(dirname(path)).dev !== statSync(instance.side).dev)
    .reduce((sum, path) => sum + measureFolder(path), 0);
  const options = ['-w', '--checkpoint=fast', '--no-manifest', '--create-slot', `--slot=${nameSlot(node)}`];
  const places = ['-D', stage, ...layout.parts.flatMap(part => formatPlacement(part, tablespaces))];
  deleteStages();
  try {
    await transfer(
      job,
      ['pg_basebackup', ...options, ...places, '-d', formatRepairSource(instance, repair.primary)],
      progress => checkRoom(job, layout, movedBytes, progress),
    );
  } catch (error) {
    deleteStages();
    const reason = describeError(error);
    throw reason.includes('No space left') ? new Error(describeNoRoom(job, `a copy (${reason})`)) : error;
  }
}

export async function copyPrimary(job: RepairJob): Promise<void> {
  const { instance, repair } = job;
  checkReplaceable(job);
  const answer = queryPrimary(instance, repair.primary, TABLESPACES);
  const tablespaces = [...answer.matchAll(/^(\d+)\|(\/.*)/gm)].map(([, oid, location = '']) => ({
    link: `pg_tblspc/${oid}`,
    location,
  }));
  const layout = findLayout(instance, answer.split('\n')[0] ?? '', tablespaces);
  // Without data, the kept folder is the last state of this copy.
  if (hasData(instance)) for (const folder of listKept(instance, 'data')) deleteDurably(folder);
  if (mayDiscardData(instance)) {
    log(instance, 'the old data are deleted before the copy: a person has said keep=false');
    markUnusable(instance);
    for (const path of listOldPaths(instance, layout)) deleteDurably(path);
  }
  await fetchCopy(job, layout, tablespaces);
  const stage = getDataStage(instance, layout);
  restoreOwnFiles(instance, stage);
  writeStandbySignal({ ...instance, data: stage });
  checkUntouched(instance);
  exchangeData(instance, layout);
}

/** A repair can take hours, and continues in maintenance mode. */
export function checkUntouched(instance: Instance): void {
  const work = findManualWork(instance);
  if (work !== undefined) throw new Error(work.reason);
  checkNoSingleUser(instance);
  if (findPostmaster(instance) !== undefined)
    throw new Error('PostgreSQL was started outside of the cluster');
}
