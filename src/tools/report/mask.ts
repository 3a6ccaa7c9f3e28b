/** Applies the masker to each file that a node has delivered for a report. XML and JSON stay valid. */

import { createWriteStream } from 'node:fs';
import { mkdir, open, readdir, readFile, readlink, stat, symlink, utimes } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { MAX_INPUT_BYTES } from '../../core/base/encoding.ts';
import { lookUp } from '../../core/base/table.ts';
import {
  isCommandLine,
  listCommandAttributes,
  listCommandLineSecrets,
} from '../../core/model/command-lines.ts';
import {
  createMasker,
  HIDDEN_VALUE,
  hideRecipient,
  listRecipientSecrets,
  type Masker,
} from '../../core/model/secrets.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { escapeXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { unpackInBackground } from '../../system/input-file.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { readUnitSecrets } from './unit-secrets.ts';

/** The copy of the folder of `cibsecret` in the archive of a node. It is no part of the report. */
export const STORED_SECRETS = '.secrets';

const MARK = '****';

export interface MaskOptions {
  /** Results of `parseNamePattern`, for names whose values are masked besides the secrets. */
  readonly maskedNames?: readonly string[];
  /** The history parses the lines of the logs, so a stored value such as "pacemaker" must stay there. */
  readonly isHistory?: boolean | undefined;
}

const CLASSES = { alnum: 'a-z0-9', alpha: 'a-z', lower: 'a-z', upper: 'a-z', digit: '0-9', xdigit: '0-9a-f' };

/** Reads a POSIX expression. Its dot matches no character that ends a name. */
export function parseNamePattern(text: string): string | undefined {
  const pattern = text
    .replace(/\[:(\w+):\]/g, (whole, name: string) => lookUp(CLASSES, name) ?? whole)
    .replace(/\\.|\[[^\]]*\]|\./g, part => (part === '.' ? '[^" =]' : part));
  try {
    return new RegExp(pattern).source;
  } catch {
    return undefined;
  }
}

interface StoredSecret {
  readonly parameter: string;
  readonly lines: readonly string[];
}

async function readStoredSecrets(folder: string): Promise<readonly StoredSecret[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true }).catch(() => []);
  const secrets: StoredSecret[] = [];
  for (const entry of entries.filter(file => file.isFile() && !file.name.endsWith('.sign'))) {
    const text = await readFile(join(entry.parentPath, entry.name), 'utf8');
    secrets.push({ parameter: entry.name, lines: text.split(/\r?\n/) });
  }
  return secrets;
}

function listOwnSecrets(part: XmlElement): readonly string[] {
  const read = (name: string): string => attribute(part, name) ?? '';
  if (part.name === 'recipient') return listRecipientSecrets(read('value'));

  const names = isCommandLine(read('name')) ? ['value'] : listCommandAttributes(part.name);
  return names.map(read).flatMap(listCommandLineSecrets);
}

/** A log from before an upgrade can have the URL of a recipient, or a command line, in any line of its agent. */
async function readConfiguredSecrets(cibFile: string): Promise<readonly string[]> {
  const cib = parseXml(await readFile(cibFile, 'utf8').catch(() => ''));
  return cib.ok ? [...walk(cib.root)].flatMap(listOwnSecrets) : [];
}

/** `Jan 03 08:20:44 node1 nginx[812]: ` in the journal. */
const JOURNAL_HEADER = /^\S+ +\d+ [\d:]+ \S+ ([^\s[]+)(\[\d+\])?: /;
/** The programs that have no secrets of their own: those of the cluster, and the agents, whose tag is `Agent(resource)`. */
const KNOWN_PROGRAM = /^(?:pacemaker|corosync|crm|sbd$|kernel$|systemd$|\S+\(\S+\)$)/;

interface Maskers {
  readonly log: Masker;
  /** Masks the lines of the other programs of the host. */
  readonly service: Masker;
  /** Masks a configuration. A stored value can be a word that its syntax needs, so it is masked only beside the name of its parameter. */
  readonly data: (text: string, surroundings?: string) => string;
}

async function createMaskers(source: string, { maskedNames = [], isHistory }: MaskOptions): Promise<Maskers> {
  const common = { names: maskedNames, mark: MARK };
  const stored = await readStoredSecrets(join(source, STORED_SECRETS));
  const keys = await readConfiguredSecrets(join(source, 'cib.xml'));
  const values = [...keys, ...(isHistory ? [] : stored.flatMap(({ lines }) => lines))];
  const unitValues = await readUnitSecrets(join(source, 'cib.xml'));
  const plain = createMasker(common);
  const byParameter = stored.map(({ parameter, lines }) => ({
    forms: [`${parameter}=`, `name="${parameter}"`],
    mask: createMasker({ ...common, values: lines }),
  }));
  return {
    log: createMasker({ ...common, values }),
    service: createMasker({ ...common, values: [...values, ...unitValues], hasUnknownSecrets: true }),
    data: (text, surroundings = text) =>
      byParameter
        .filter(({ forms }) => forms.some(form => surroundings.includes(form)))
        .reduce((hidden, { mask }) => mask(hidden), plain(text)),
  };
}

const ENTITIES = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", '#10': '\n', '#13': '\r', '#9': '\t' };

/** The lists of an operation's history have the names of secret parameters, and no value. */
const NAME_ATTRIBUTES = ['id', 'name', 'op-secure-params', 'op-force-restart'];

/** Works on the text, because the file of a broken node need not be valid. */
function maskXml(xml: string, { data }: Maskers): string {
  return xml.replace(/<!--.*?-->|<(?:[^>"]|"[^"]*")*>|[^<]+/gs, part => {
    if (!/^<\w/.test(part)) return data(part);
    const commandAttributes = listCommandAttributes(/\w+/.exec(part)?.[0] ?? '');
    return part.replace(/ ([\w:.-]+)="([^"]+)"/g, (whole, name: string, escaped: string) => {
      if (NAME_ATTRIBUTES.includes(name)) return whole;
      if (commandAttributes.includes(name)) return ` ${name}="${MARK}"`;
      const owner = name === 'value' ? (/ name="([^"]*)"/.exec(part)?.[1] ?? name) : name;
      const value = escaped.replace(/&(#?\w+);/g, (entity, key: string) => lookUp(ENTITIES, key) ?? entity);
      const isRecipient = name === 'value' && part.startsWith('<recipient ');
      const shown = isRecipient ? hideRecipient(value).replaceAll(HIDDEN_VALUE, MARK) : value;
      const hidden = data(`${owner}=x`, '') === `${owner}=x` ? data(shown, `${owner}=`) : MARK;
      return hidden === value ? whole : ` ${name}="${escapeXml(hidden)}"`;
    });
  });
}

function maskEvent(line: string, { data }: Maskers): string {
  try {
    return JSON.stringify(JSON.parse(line), (_, value) => (typeof value === 'string' ? data(value) : value));
  } catch {
    // A power cut has torn the line.
    return data(line);
  }
}

/** A line without a header continues the message before it. */
function createJournalMasker({ log, service }: Maskers): Masker {
  let mask = service;
  return line => {
    const [header = '', program] = JOURNAL_HEADER.exec(line) ?? [];
    if (program !== undefined) mask = KNOWN_PROGRAM.test(program) ? log : service;
    return `${header}${mask(line.slice(header.length))}`;
  };
}

function selectLineMasker(name: string, maskers: Maskers): Masker {
  if (name === 'events.jsonl') return line => maskEvent(line, maskers);
  if (name === 'journal.log') return createJournalMasker(maskers);
  if (name === 'sysstats.txt') return maskers.service;
  return /^(?:events|analysis|.*\.extract)\.txt$/.test(name) ? maskers.log : line => maskers.data(line);
}

interface Copy {
  readonly source: string;
  readonly target: string;
}

/** A log can be larger than the memory. */
async function* readMaskedLines(path: string, mask: Masker): AsyncGenerator<string> {
  let chunk = '';
  for await (const line of (await open(path)).readLines()) {
    chunk += `${mask(line)}\n`;
    if (chunk.length < 65_536) continue;
    yield chunk;
    chunk = '';
  }
  yield chunk;
}

/** A file that cannot be unpacked cannot be masked, and is left out. */
async function maskFile({ source, target }: Copy, maskers: Maskers): Promise<void> {
  const write = (chunks: Iterable<string> | AsyncIterable<string>): Promise<void> =>
    pipeline(chunks, createWriteStream(target, { mode: 0o600 }));
  if (source.endsWith('.xml')) {
    await write([maskXml(await readFile(source, 'utf8'), maskers)]);
  } else if (basename(source) === 'cib.txt') {
    // A value of the crm syntax can have several lines.
    const lines = maskers.data(await readFile(source, 'utf8'), '').split('\n');
    await write([lines.map(line => maskers.data(line)).join('\n')]);
  } else if (/\.(?:bz2|gz)$/.test(source)) {
    const input = await unpackInBackground(await readFile(source), MAX_INPUT_BYTES);
    if (!input.ok) return;
    const script = `umask 077; ${source.endsWith('.gz') ? 'gzip' : 'bzip2'} >${quoteForShell(target)}`;
    const result = await runCommand({ script, input: maskXml(input.text, maskers) });
    if (result.status !== 0) throw new Error(describeFailure(result));
  } else {
    await write(readMaskedLines(source, selectLineMasker(basename(source), maskers)));
  }
  // The history takes the time of a scheduler input, and the year of a log, from its file.
  const { atime, mtime } = await stat(source);
  await utimes(target, atime, mtime);
}

async function maskFolder({ source, target }: Copy, maskers: Maskers): Promise<void> {
  await mkdir(target, { mode: 0o700 });
  for (const entry of await readdir(source, { withFileTypes: true })) {
    if (entry.name === STORED_SECRETS) continue;
    const copy = { source: join(source, entry.name), target: join(target, entry.name) };
    if (entry.isDirectory()) await maskFolder(copy, maskers);
    else if (entry.isSymbolicLink()) await symlink(await readlink(copy.source), copy.target);
    else await maskFile(copy, maskers);
  }
}

/** Copies the folder of a node without its secrets. */
export async function maskNode(folders: Copy, options: MaskOptions): Promise<void> {
  await maskFolder(folders, await createMaskers(folders.source, options));
}
