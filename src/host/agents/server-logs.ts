/** The end of MariaDB's own log, for `crm resource log`. Its agents print only that a start has failed; the cause is in that file. */

import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { LogLine } from '../../core/messages/node-tasks.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { createMasker, HIDDEN_VALUE } from '../../core/model/secrets.ts';
import { BlockingQueue, diskOf, waitAtMost } from '../../system/blocking-queue.ts';

/** The defaults of the agents on Debian, and on other distributions. */
const DEFAULT_PATHS = ['/var/log/mysql/error.log', '/var/log/mysqld.log'];
const MAX_BYTES = 64 * 1024;
const MAX_LINES = 100;
const MAX_LINE_LENGTH = 300;
const PATIENCE_MS = 2000;

/** Galera logs a statement that has failed on a peer, and the command line of a copy. */
const BEFORE_PASSWORD = /(\bIDENTIFIED\b|\bPASSWORD\s*[(=]|\bSET PASSWORD\b|sst[-_]auth).*/i;
/** The server writes the local time. The agent ocf:pacemaker:MariaDB writes its decisions between those lines, in UTC. */
const LINE_TIME = /^(\d{4}-\d\d-\d\d)(?: +|T)(\d?\d)(:\d\d:\d\d(?:\.\d+Z)?) /;

interface Call {
  readonly resource: string;
  readonly agent: { readonly standard: string; readonly type: string };
  readonly parameters: Readonly<Record<string, string>>;
  readonly secrets: readonly string[];
}

interface Source {
  readonly paths: readonly string[];
  readonly secrets: readonly string[];
}

const reads = new BlockingQueue('', { maxWaiting: 2 });

export class ServerLogs {
  /** By the primitive. A request for a log has no parameters, so those of the last action count. */
  readonly #sources = new Map<string, Source>();

  record({ resource, agent, parameters: { log }, secrets }: Call): void {
    const primitive = stripInstanceNumber(resource);
    if (agent.standard === 'ocf' && /^(?:galera|mariadb|MariaDB|mysql)$/.test(agent.type))
      this.#sources.set(primitive, { paths: log ? [log] : DEFAULT_PATHS, secrets });
    else this.#sources.delete(primitive);
  }

  /** Returns a heading, and the lines indented. Never rejects. */
  async listLines(primitive: string): Promise<readonly LogLine[]> {
    const { paths = [], secrets = [] } = this.#sources.get(primitive) ?? {};
    for (const path of paths) {
      const reading = reads.run(() => readEnd(path), diskOf(dirname(path)));
      const end = await waitAtMost(reading, PATIENCE_MS).catch(() => undefined);
      if (end !== undefined && end.lines.length > 0) return formatLines(path, end, secrets);
    }
    return [];
  }
}

interface FileEnd {
  readonly lines: readonly string[];
  readonly changedAt: number;
}

async function readEnd(path: string): Promise<FileEnd | undefined> {
  // The account of the server owns the folder. It could plant a link to a file of root there, or a pipe.
  await using file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  const stats = await file.stat();
  if (!stats.isFile() || stats.nlink > 1) return undefined;

  const position = Math.max(0, stats.size - MAX_BYTES);
  const { buffer, bytesRead } = await file.read({ buffer: Buffer.alloc(MAX_BYTES), position });
  // A cut line can begin within a secret.
  const whole = buffer
    .toString('utf8', 0, bytesRead)
    .split('\n')
    .slice(position === 0 ? 0 : 1);
  return {
    lines: whole.filter(line => line.trim() !== '').slice(-MAX_LINES),
    changedAt: Math.floor(stats.mtimeMs),
  };
}

function parseTime(line: string): number | undefined {
  const [, date, hour = '', rest] = LINE_TIME.exec(line) ?? [];
  return Date.parse(`${date}T${hour.padStart(2, '0')}${rest}`) || undefined;
}

function formatLines(
  path: string,
  { lines, changedAt }: FileEnd,
  secrets: readonly string[],
): readonly LogLine[] {
  const mask = createMasker({ values: secrets });
  let time = lines.map(parseTime).find(Boolean) ?? changedAt;
  const heading = { time, text: `the end of ${path}:` };

  const entries = lines.map(line => {
    // A message can have several lines, and only the first has a time.
    time = parseTime(line) ?? time;
    const text = mask(line.replace(LINE_TIME, '').replace(BEFORE_PASSWORD, `$1 ${HIDDEN_VALUE}`));
    return { time, text: `  ${text.replaceAll('\t', '  ').slice(0, MAX_LINE_LENGTH)}` };
  });
  return [heading, ...entries];
}
