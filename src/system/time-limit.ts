/**
 * A time limit for a command and all its children. `timeout -s KILL` is that only with GNU's coreutils: uutils kills the first process
 * and leaves its children, which keep the pipes open.
 */

import { readShellFile } from './ssh/shell-files.ts';

/**
 * The words of a command that ends by SIGKILL after this time, even if one of its children cannot be killed. Do not spawn it with
 * `detached`: `setsid` would then fork, and return at once.
 */
export const limitTime = (seconds: number, command: readonly string[]): readonly [string, ...string[]] => [
  '/usr/bin/setsid',
  '/bin/sh',
  '-c',
  readShellFile('system/time-limit.sh'),
  'sh',
  String(seconds),
  ...command,
];
