/** The file with the sessions whose users have logged out. Their cookies would be valid again after a restart of all servers. */
import { existsSync, readFileSync } from 'node:fs';
import { COUNT, list, record, TEXT, type TypeOf } from '../core/base/shape.ts';
import { decodeVersioned, encodeVersioned } from '../core/messages/versioned.ts';
import { replacePrivateFile } from './private-file.ts';
import type { EndedSessionStore } from './sessions.ts';

const CONTENT = record({ sessions: list(record({ id: TEXT, endsAt: COUNT })) }, { isOpen: true });

/** Throws if the file cannot be read. */
export function openEndedSessions(file: string): EndedSessionStore {
  return {
    initial: existsSync(file) ? readSessions(file) : [],
    save: sessions => {
      try {
        replacePrivateFile(file, encodeVersioned('ended sessions', { sessions }));
      } catch (error) {
        process.stderr.write(`Cannot save the logouts: ${(error as Error).message}\n`);
      }
    },
  };
}

function readSessions(file: string): EndedSessionStore['initial'] {
  const decoded = decodeVersioned('ended sessions', readFileSync(file, 'utf8'));
  const problem = decoded.ok ? CONTENT.check(decoded.value) : decoded.problem;
  if (decoded.ok && problem === undefined) return (decoded.value as TypeOf<typeof CONTENT>).sessions;
  throw new Error(
    `Cannot read ${file}: ${problem}. Without that file, sessions that ended within 12 hours are valid again`,
  );
}
