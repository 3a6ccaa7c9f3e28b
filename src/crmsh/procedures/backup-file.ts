/** The file of `cluster backup`: a line with the format's number and the SHA-256 of the rest, and then JSON. */
import { createHash } from 'node:crypto';
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { BOOLEAN, COUNT, list, optional, record, TEXT, type TypeOf } from '../../core/base/shape.ts';
import { FORMAT_VERSIONS } from '../../core/model/formats.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { CENSUS } from '../../planning/procedures/census.ts';

const TITLE = 'pacemaker-ts backup';
const FORMAT = FORMAT_VERSIONS.backup;

/** A later release may add fields within this format. */
const OPEN = { isOpen: true };

/** `content` is in base64; a folder has none. */
const SAVED_FILE = record({ path: TEXT, mode: TEXT, user: TEXT, group: TEXT, content: optional(TEXT) }, OPEN);
export type SavedFile = TypeOf<typeof SAVED_FILE>;

/** `enabledUnits`: those that start at boot. 0.3.0 has not saved them. */
const SAVED_HOST = record(
  { name: TEXT, usesSbd: BOOLEAN, enabledUnits: optional(list(TEXT)), files: list(SAVED_FILE) },
  OPEN,
);

const BACKUP = record(
  {
    /** ISO 8601. */
    created: TEXT,
    release: TEXT,
    /** The CIB without its status. */
    cib: TEXT,
    census: CENSUS,
    /** The first is the host of the command. */
    hosts: list(SAVED_HOST),
    sbdDisks: list(
      record({ path: TEXT, watchdog: COUNT, allocate: COUNT, loop: COUNT, msgwait: COUNT }, OPEN),
    ),
  },
  OPEN,
);
export type Backup = TypeOf<typeof BACKUP>;

const computeDigest = (text: string): string => createHash('sha256').update(text).digest('hex');

export function formatBackup(backup: Backup): string {
  const body = JSON.stringify(backup, undefined, 1);
  return `${TITLE} ${FORMAT} sha256:${computeDigest(body)}\n${body}\n`;
}

/** A transfer as text may change the ends of the lines, which JSON does not depend on. */
export function parseBackup(given: string): Backup | Failure {
  const text = given
    .split(/\r\n?|\n/)
    .map(line => line.trimEnd())
    .join('\n');
  const [header = '', format, digest] =
    new RegExp(`^${TITLE} (\\d+)(?: sha256:(\\w+))?.*\n?`).exec(text) ?? [];
  if (format === undefined) return failWith('it is not a backup of "crm cluster backup"');
  if (Number(format) !== FORMAT)
    return failWith(
      `it has format ${format}, and this release reads format ${FORMAT}; install the release that has written it`,
    );
  const body = text.slice(header.length).trimEnd();
  if (computeDigest(body) !== digest) return failWith('it is damaged or incomplete: its checksum is wrong');
  const backup = parseJson(body);
  if (BACKUP.check(backup) !== undefined || (backup as Backup).hosts.length === 0)
    return failWith('it is damaged: its content does not have the fields of a backup');
  const odd = (backup as Backup).hosts.flatMap(({ files }) => files).find(file => !isPlausible(file));
  return odd === undefined
    ? (backup as Backup)
    : failWith(`it is damaged: the entry of ${odd.path} is not valid`);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The fields become the words of a line for a script. */
const isPlausible = ({ path, mode, user, group, content = '' }: SavedFile): boolean =>
  /^\/.+$/.test(path) &&
  !path.split('/').includes('..') &&
  /^[0-7]{1,4}$/.test(mode) &&
  [user, group].every(name => /^\w[\w.-]*$/.test(name)) &&
  /^[\w+/=]*$/.test(content);

export const readContent = (file: SavedFile | undefined): string =>
  Buffer.from(file?.content ?? '', 'base64').toString();

/** A host that the backup lacks gets the files of the first one. */
export const selectHost = ({ hosts }: Backup, name: string): Backup['hosts'][number] =>
  hosts.find(host => isSameNodeName(host.name, name)) ?? expectDefined(hosts[0], 'a host');
