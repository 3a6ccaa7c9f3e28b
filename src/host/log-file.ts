/**
 * A log file that other processes also write to, and may rename or delete. Root writes to it in a folder of another account,
 * so only an administrator's link is followed.
 */
import { constants, type Stats, write } from 'node:fs';
import { type FileHandle, lstat, open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { diskOf } from '../system/blocking-queue.ts';
import { type LineOutput, LineWriter } from '../system/line-writer.ts';
import { hasTrustedOwner } from '../system/private-file.ts';

/** A larger file is renamed to `NAME.1`, replacing the previous one, and a new file is started. */
const MAX_FILE_BYTES = 16 * 1024 * 1024;
/** How often to check whether the file was renamed, for example by `logrotate`. */
const CHECK_INTERVAL_MS = 1000;
const FLUSH_MS = 20;

/** The open of a pipe would wait for a reader. */
const APPEND = constants.O_WRONLY | constants.O_APPEND | constants.O_NONBLOCK;

export interface LogFileOptions extends Pick<LineOutput, 'formatWarning'> {
  readonly path: string;
  /** Not for the log of a host: a second rotation would delete lines that the rule of logrotate keeps. */
  readonly isLimited?: boolean;
  /** The mode of a new file. Default: by the umask. */
  readonly mode?: number;
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
}

export class LogFile {
  readonly #options: LogFileOptions;
  readonly #writer: LineWriter;
  #file: FileHandle | undefined;
  #inode = 0;
  /** At the last check, and the bytes that this process has written since. */
  #size = 0;
  #nextCheck = 0;

  constructor(options: LogFileOptions) {
    this.#options = options;
    this.#writer = new LineWriter({
      subject: diskOf(dirname(options.path)),
      write: takeLines => this.#write(takeLines),
      formatWarning: options.formatWarning,
    });
    // Opens the file while the daemon is root.
    this.append('');
  }

  append(text: string): void {
    this.#writer.append(text);
  }

  /** At the end of the process, gives a thread a moment to write the lines that wait. */
  flush(): void {
    const text = this.#writer.takeLines().join('');
    if (this.#file === undefined) return;
    if (text !== '') write(this.#file.fd, text, () => undefined);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FLUSH_MS);
  }

  async #write(takeLines: () => readonly string[]): Promise<void> {
    // Without a new file, for example on a full disk, the previous one stays in use.
    await this.#checkName().catch(() => undefined);
    const text = takeLines().join('');
    if (text === '') return;
    if (this.#file === undefined) throw new Error('the file is not open');
    this.#size += text.length;
    await this.#file.writeFile(text);
  }

  async #checkName(): Promise<void> {
    const isDue = this.#file === undefined || this.#size >= MAX_FILE_BYTES;
    if (!isDue && performance.now() < this.#nextCheck) return;
    this.#nextCheck = performance.now() + CHECK_INTERVAL_MS;
    this.#size = 0;
    const { path, isLimited } = this.#options;
    const entry = await lstat(path).catch(() => undefined);
    if (entry === undefined) return this.#create();
    const isOpen = entry.isFile() && entry.ino === this.#inode;
    if (!isOpen && isPlanted(entry)) {
      await rename(path, `${path}+refused`);
      this.append(
        this.#options.formatWarning(`moved a foreign link or file from ${path} to ${path}+refused`),
      );
      return this.#create();
    }
    if (isLimited && entry.size >= MAX_FILE_BYTES) {
      await rename(path, `${path}.1`).catch(() => undefined);
      return this.#create();
    }
    if (isLimited) this.#size = entry.size;
    if (isOpen) return;
    const flags = entry.isSymbolicLink() ? constants.O_CREAT : constants.O_NOFOLLOW;
    return this.#use(await open(path, APPEND | flags, this.#options.mode));
  }

  async #create(): Promise<void> {
    const { path, mode, owner } = this.#options;
    const file = await open(path, APPEND | constants.O_CREAT | constants.O_EXCL, mode).catch(() => undefined);
    // Another daemon can have been faster.
    await this.#use(file ?? (await open(path, APPEND | constants.O_NOFOLLOW)));
    if (mode !== undefined) await file?.chmod(mode);
    if (owner !== undefined) await file?.chown(owner.uid, owner.gid);
  }

  async #use(file: FileHandle): Promise<void> {
    const previous = this.#file;
    this.#file = file;
    await previous?.close();
    this.#inode = (await file.stat()).ino;
  }
}

/** A hard link does not show which account has created it. */
const isPlanted = (entry: Stats): boolean => (entry.isFile() ? entry.nlink > 1 : !hasTrustedOwner(entry));
