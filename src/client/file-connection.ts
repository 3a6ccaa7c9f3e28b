/**
 * Connection to a CIB file instead of a cluster, for `CIB_file` and `CIB_shadow`. Refuses all requests that need a running
 * cluster.
 */
import { statSync } from 'node:fs';
import { type Instant, instant } from '../core/base/time.ts';
import type { CibUser } from '../core/cib/access/permissions.ts';
import type { WriteContext } from '../core/cib/finalize-change.ts';
import { findExceededLimit } from '../core/cib/limits.ts';
import { performCall } from '../core/cib/perform-call.ts';
import type { CibRequest, ClientReply } from '../core/messages/client.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { findUnprintable } from '../core/xml/printable.ts';
import { readXmlFile, writeCibFile } from '../system/input-file.ts';
import { STANDARD_OUTPUT, writeFully } from '../system/write-fully.ts';
import type { Connection } from './connection.ts';

/** Called before the first change, because the schema validator takes a while to load. */
export type WriteContextLoader = () => Promise<WriteContext>;

export interface FileConnectionOptions {
  readonly path: string;
  readonly loadWriteContext: WriteContextLoader;
  /** The user whose ACLs apply. Default: all requests are permitted. */
  readonly user?: CibUser;
}

const UNCHECKED: WriteContext = { validate: () => [] };

const NO_CLUSTER: ClientReply = {
  ok: false,
  refusal: 'not-connected',
  message: 'Transport endpoint is not connected',
};

/** A tool with this path reads the CIB from standard input and writes changes to standard output. */
const STANDARD_INPUT = '-';

export type FileReading =
  | { readonly ok: true; readonly cib: XmlElement }
  /** `ENOENT`, or `invalid` if the file is not a CIB. */
  | { readonly ok: false; readonly error: 'ENOENT' | 'invalid'; readonly message: string };

/** Reads a CIB file. */
export function readCibFile(path: string): FileReading {
  const input = readXmlFile(path === STANDARD_INPUT ? 0 : path);
  if (input.ok && input.root.name === 'cib') return { ok: true, cib: input.root };
  const refuse = (reason: string): FileReading => ({
    ok: false,
    error: 'invalid',
    message: `${path} ${reason}`,
  });
  if (input.ok) return refuse(`is not a CIB: the root element is ${input.root.name}`);
  if (input.code === 'ENOENT') return { ok: false, error: 'ENOENT', message: `${path} does not exist` };
  const { line, message } = input;
  return refuse(line > 0 ? `is not a CIB: line ${line}: ${message}` : `cannot be read: ${message}`);
}

export class FileConnection implements Connection {
  readonly #options: FileConnectionOptions;
  #cib: XmlElement;
  #fileVersion: string;

  constructor(cib: XmlElement, options: FileConnectionOptions) {
    this.#cib = cib;
    this.#options = options;
    this.#fileVersion = readFileVersion(options.path);
  }

  request: Connection['request'] = async request =>
    request.kind === 'cib' ? this.#callCib(request) : NO_CLUSTER;
  /** Does nothing: a file sends no notifications. */
  onNotification: Connection['onNotification'] = () => undefined;
  onClose: Connection['onClose'] = () => undefined;
  close = (): void => undefined;

  async #callCib(request: CibRequest): Promise<ClientReply> {
    const { loadWriteContext, user } = this.#options;
    const problem = (request.input && findUnprintable(request.input)) ?? this.#readChanges();
    if (problem !== undefined) return { ok: false, refusal: 'invalid', message: problem };
    const writeContext = request.operation === 'query' ? UNCHECKED : await loadWriteContext();
    const caller = user === undefined ? undefined : { user, now: currentTime() };
    const outcome = performCall(this.#cib, request, writeContext, caller);
    if (!outcome.ok) return outcome;
    if (outcome.cib !== this.#cib) {
      const message = findExceededLimit(this.#cib, outcome.cib);
      if (message !== undefined) return { ok: false, refusal: 'invalid', message };
      this.#write(outcome.cib);
    }
    return outcome.output === undefined ? { ok: true } : { ok: true, output: outcome.output };
  }

  /** Reads the file again if another program has changed it. */
  #readChanges(): string | undefined {
    const { path } = this.#options;
    const fileVersion = readFileVersion(path);
    if (fileVersion === this.#fileVersion) return undefined;
    const reading = readCibFile(path);
    if (!reading.ok) return reading.message;
    this.#cib = reading.cib;
    this.#fileVersion = fileVersion;
    return undefined;
  }

  /** Writes into the existing file, like Pacemaker: pcs keeps the file open and reads it again after a command. */
  #write(cib: XmlElement): void {
    const { path } = this.#options;
    this.#cib = cib;
    const text = formatXml(cib, { pretty: true });
    if (path === STANDARD_INPUT) writeFully(STANDARD_OUTPUT, text);
    else writeCibFile(path, text);
    this.#fileVersion = readFileVersion(path);
  }
}

/** A text that differs after each change of the file. */
function readFileVersion(path: string): string {
  const file = path === STANDARD_INPUT ? undefined : statSync(path, { throwIfNoEntry: false });
  return file === undefined ? '' : `${file.ino} ${file.mtimeMs} ${file.size}`;
}

const currentTime = (): Instant => instant(Date.now());
