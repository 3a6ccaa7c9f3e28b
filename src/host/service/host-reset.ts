/**
 * Restarts or switches off the host at once, without stopping its services: they may already run on another node. The
 * kernel's file for this can only be opened by root, so it is opened before the daemon gives up root's permissions.
 */
import { constants, openSync, writeSync } from 'node:fs';
import { libc } from '../process/libc.ts';
import { linuxNumbers } from '../process/linux-numbers.ts';

const SYSRQ_FILE = '/proc/sysrq-trigger';

/** For each action, the key for the kernel, and the command for `reboot(2)`. */
const ACTIONS = {
  reboot: { key: 'b', command: 'RB_AUTOBOOT' },
  off: { key: 'o', command: 'RB_POWER_OFF' },
  /** Crashes the kernel, so that it writes a dump if it is configured to. */
  crash: { key: 'c', command: 'RB_AUTOBOOT' },
} as const;

type ResetAction = keyof typeof ACTIONS;

export interface ResetOptions {
  readonly action: ResetAction;
  /** Writes cached data to the disks first. This may take long, or forever if a disk does not respond. */
  readonly sync: boolean;
}

/** Parses `PCMK_panic_action`: `reboot`, `off`, `crash`, or one of them after `sync-`. Other values mean `reboot`. */
export function parseResetOptions(text: string | undefined): ResetOptions {
  const [, prefix, action = ''] = /^(sync-)?(.*)$/.exec(text ?? '') ?? [];
  const isKnown = (name: string): name is ResetAction => Object.hasOwn(ACTIONS, name);
  return isKnown(action) ? { action, sync: prefix !== undefined } : { action: 'reboot', sync: false };
}

/** Returns a function that resets the host, and that only returns if this is impossible. */
export function prepareHostReset({ action, sync }: ResetOptions): () => void {
  const { key, command } = ACTIONS[action];
  const { sync: syncDisks, reboot } = libc();
  const commandNumber = linuxNumbers()[command];
  const descriptor = openSysrqFile();
  return () => {
    if (sync) syncDisks();
    try {
      if (descriptor !== undefined) writeSync(descriptor, key);
    } finally {
      // Containers have no such file, or one without effect.
      reboot(commandNumber);
    }
  };
}

function openSysrqFile(): number | undefined {
  try {
    return openSync(SYSRQ_FILE, constants.O_WRONLY);
  } catch {
    return undefined;
  }
}
