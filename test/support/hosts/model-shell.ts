/** Runs the shell on a host of a `ModelCluster`, in virtual time. */

import { Shell } from '../../../src/crmsh/shell/shell.ts';
import { hostTime } from '../../../src/system/clock.ts';
import type { CommandRunner } from '../../../src/system/ssh/host-command.ts';
import type { ModelCluster } from './model-cluster.ts';
import type { CommandResult } from './procedure-judge.ts';
import { createTestSession } from './test-session.ts';

interface ShellOptions {
  readonly on?: string;
  /** Can change each command or its result. The commands of the local host have its name, too. */
  readonly wrap?: (runCommand: CommandRunner) => CommandRunner;
  readonly onWait?: () => unknown;
}

/** Each pause lasts this long, so that a time limit passes after a few. */
const PAUSE_MS = 9000;

export function createModelShell(
  cluster: ModelCluster,
  { on = 'node1', wrap = run => run, onWait }: ShellOptions = {},
) {
  /** As `HOST: SCRIPT`, for assertions on the text that a real host would get. */
  const commands: string[] = [];
  const run = wrap(async command => {
    commands.push(`${command.host}: ${command.script}`);
    return cluster.execute(command, on);
  });
  let elapsed = 0;
  const sleep = async (): Promise<void> => {
    elapsed += PAUSE_MS;
    await onWait?.();
    cluster.passTime();
  };
  const bench = createTestSession(command => run({ host: on, ...command }), {
    clock: { sleep, elapsedMs: () => elapsed, hostTime },
  });
  /** Like `crm LINE`, which can begin with `--force` or `--yes`. */
  const crm = async (line: string): Promise<CommandResult> => {
    bench.session.options.force = line.startsWith('--force ');
    bench.session.options.yes = line.startsWith('--yes ');
    const ok = await new Shell(bench.session).executeWords(line.replace(/^--(?:force|yes) /, '').split(' '));
    return {
      status: ok ? 0 : bench.session.failureStatus,
      output: bench.takeOutput(),
      errors: bench.takeErrors(),
    };
  };
  return { ...bench, commands, crm };
}

/** Differs after any change of the hosts or the configuration, and after a restart. */
export const takeFingerprint = ({ hosts, files, disks, cib }: ModelCluster): string =>
  JSON.stringify([hosts, files, disks, cib], (_, value) =>
    value instanceof Map || value instanceof Set ? [...value].sort() : value,
  );
