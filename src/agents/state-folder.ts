import { existsSync, mkdirSync, rmSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '../system/replace-file.ts';
import { runAsRoot } from './account.ts';
import { readText } from './files.ts';

export interface CommonState {
  readonly expectsServer: boolean;
  /** The last decision of each topic. */
  readonly logged?: Readonly<Record<string, string>>;
}

/** The state of a started database between its actions. It is under /run, so a full disk does not affect it, and a boot deletes it. */
export class StateFolder<State extends CommonState, File extends string> {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  read(name: File | 'state'): string | undefined {
    return readText(join(this.path, name));
  }

  /** Returns whether the file has changed. The server reads its settings here, so the umask must not apply. */
  write(name: File | 'state', text: string): boolean {
    if (this.read(name) === text) return false;
    runAsRoot(() => {
      const umask = process.umask(0o022);
      try {
        mkdirSync(this.path, { recursive: true });
        replaceFileSync(join(this.path, name), text, { mode: 0o644, flush: false });
      } finally {
        process.umask(umask);
      }
    });
    return true;
  }

  delete(name: File | 'state'): void {
    const path = join(this.path, name);
    if (existsSync(path)) runAsRoot(() => unlinkSync(path));
  }

  /** Absent unless the agent has started the resource. */
  get state(): State | undefined {
    const text = this.read('state');
    return text === undefined ? undefined : JSON.parse(text);
  }

  update(change: Partial<State> | Pick<CommonState, 'logged'>): void {
    this.write('state', JSON.stringify({ expectsServer: false, ...this.state, ...change }));
  }

  /** Each monitor decides again, so only a change is logged. */
  logChange(topic: string, text: string, log: (line: string) => void): void {
    const logged = this.state?.logged;
    if (logged?.[topic] === text) return;
    log(`${topic}: ${text}`);
    this.update({ logged: { ...logged, [topic]: text } });
  }

  clear(): void {
    runAsRoot(() => rmSync(this.path, { recursive: true, force: true }));
  }
}
