/** Makes sure that the next start finds the present keys with their mark, also after a person has changed `appendonly`. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { moveDurably } from '../../../agents/files.ts';
import type { Context } from './context.ts';
import type { Server } from './observe.ts';
import { findServerProcess, type ServerProcess, saveNotes } from './server-process.ts';

const isSaving = ({ info }: Server): boolean => info.rdb_bgsave_in_progress === '1';

/**
 * A server without `appendonly` leaves its old append-only file. If the setting returned weeks later, each start would load that.
 * So the file gets another name as soon as a dump is newer.
 */
async function retireLog(
  context: Context,
  server: Server,
  noted: ServerProcess,
  folder: string,
): Promise<void> {
  const { client, info, settings } = server;
  if (isSaving(server)) return;

  const saves = Number(info.rdb_saves);
  const hasNewerDump =
    noted.savesAtLogEnd !== undefined && saves > noted.savesAtLogEnd && info.rdb_last_bgsave_status === 'ok';
  if (hasNewerDump || settings.save === '') {
    moveDurably(folder, `${folder}.outdated-${randomBytes(4).toString('hex')}`);
    return;
  }

  await client.send('BGSAVE', 'SCHEDULE');
  saveNotes(context, { ...noted, savesAtLogEnd: saves });
}

export async function secureFiles(context: Context, server: Server): Promise<void> {
  const { client, info, settings, mark } = server;
  const noted = findServerProcess(context);
  if (noted === undefined) return;

  if (noted.owesLog || settings.appendonly === 'yes') {
    if (noted.owesLog) await client.changeSettings({ appendonly: 'yes' });
    saveNotes(context, { ...noted, owesLog: false, savesAtLogEnd: undefined });
    return;
  }

  const logFolder = join(settings.dir ?? '', settings.appenddirname ?? '');
  if (existsSync(logFolder)) return retireLog(context, server, noted, logFolder);

  // The dump can be older than the first mark, and would then look like foreign keys.
  const hasNewDump = info.rdb_saves !== '0' || isSaving(server);
  if (settings.save !== '' && mark !== undefined && !hasNewDump) await client.send('BGSAVE', 'SCHEDULE');
}
