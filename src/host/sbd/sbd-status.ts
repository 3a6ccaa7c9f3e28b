/** Finds the daemon `sbd`, which resets this host by its watchdog when the node is unhealthy. */
import { readdirSync, readFileSync } from 'node:fs';
import type { Duration } from '../../core/base/time.ts';
import { describeHiddenSbd, readSbdSettings, type SbdSettings } from '../../core/model/sbd-settings.ts';

const PID_FILE = '/run/sbd.pid';
const CHECK_INTERVAL_MS = 10_000;

export class SbdStatus {
  readonly settings: SbdSettings;
  #process: number | undefined;
  #checkedAt: number | undefined;

  constructor(environment: Readonly<Record<string, string | undefined>>) {
    this.settings = readSbdSettings(environment);
  }

  /** Searches all processes if necessary. */
  isRunning(): boolean {
    this.#checkedAt = performance.now();
    if (this.#process === undefined || !isSbd(this.#process))
      this.#process = readPidFile() ?? findSbdProcess();
    return this.#process !== undefined;
  }

  /** Why an `sbd` that has written its pid file cannot be found. */
  explainAbsence(): string | undefined {
    if (readText(PID_FILE) === '' || process.getuid?.() === 0) return undefined;
    return describeHiddenSbd(readText('/proc/mounts'), process.getgroups?.().map(String) ?? []);
  }

  /** `undefined` if `sbd` does not run, or does not watch `pacemakerd`: then nothing resets a node that is lost. */
  readWatchdogTimeout(): Duration | undefined {
    if (this.#checkedAt === undefined) this.isRunning();
    else if (performance.now() - this.#checkedAt > CHECK_INTERVAL_MS) {
      this.#checkedAt = performance.now();
      // Most hosts have no `sbd`, and some have thousands of processes. Its unit always writes the file.
      if (this.#process === undefined) this.#process = readPidFile();
      else this.isRunning();
    }
    const { watchesPacemaker, watchdogTimeout } = this.settings;
    return this.#process !== undefined && watchesPacemaker ? watchdogTimeout : undefined;
  }
}

function readPidFile(): number | undefined {
  const pid = Number(readText(PID_FILE));
  return pid > 0 && isSbd(pid) ? pid : undefined;
}

function findSbdProcess(): number | undefined {
  // The main process starts first, and its children have the same name.
  return readdirSync('/proc')
    .map(Number)
    .filter(pid => pid > 0)
    .sort((left, right) => left - right)
    .find(isSbd);
}

/** Commands of the same program that only access a disk or the watchdog, for example for a fence agent. */
const OTHER_COMMAND = /\0(?:create|dump|allocate|list|message|ping|(?:query|test)-watchdog)\0/;

export function isSbd(pid: number): boolean {
  if (readText(`/proc/${pid}/comm`).trim() !== 'sbd') return false;
  // Empty for a process that has ended.
  const commandLine = readText(`/proc/${pid}/cmdline`);
  return commandLine !== '' && !OTHER_COMMAND.test(commandLine);
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
