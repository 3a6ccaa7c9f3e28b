/** The file with the sessions whose users have logged out. Their cookies would be valid again after a restart of all servers. */
import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { COUNT, list, record, TEXT, type TypeOf } from '../core/base/shape.ts';
import { decodeVersioned, encodeVersioned } from '../core/messages/versioned.ts';
import { BlockingQueue, diskOf } from '../system/blocking-queue.ts';
import { replaceFile } from '../system/replace-file.ts';
import { printError } from './output.ts';
import type { EndedSessionStore } from './sessions.ts';

const CONTENT = record({ sessions: list(record({ id: TEXT, endsAt: COUNT })) }, { isOpen: true });

/** Throws if the file cannot be read. */
export function openEndedSessions(file: string): EndedSessionStore {
  const disk = new BlockingQueue(diskOf(dirname(file)));
  let unsaved: EndedSessionStore['initial'] | undefined;
  const write = async (): Promise<void> => {
    const text = encodeVersioned('ended sessions', { sessions: unsaved });
    unsaved = undefined;
    await mkdir(dirname(file), { recursive: true });
    await replaceFile(file, text);
  };
  return {
    initial: existsSync(file) ? readSessions(file) : [],
    save: sessions => {
      const isWriteDue = unsaved !== undefined;
      unsaved = sessions;
      if (!isWriteDue)
        disk.run(write).catch(({ message }: Error) => printError(`Cannot save the logouts: ${message}`));
    },
  };
}

function readSessions(file: string): EndedSessionStore['initial'] {
  const decoded = decodeVersioned('ended sessions', readFileSync(file, 'utf8'));
  const problem = decoded.ok ? CONTENT.check(decoded.value) : decoded.message;
  if (decoded.ok && problem === undefined) return (decoded.value as TypeOf<typeof CONTENT>).sessions;
  throw new Error(
    `Cannot read ${file}: ${problem}. Without that file, sessions that ended within 12 hours are valid again`,
  );
}
