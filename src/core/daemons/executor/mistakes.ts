/** Names common mistakes of agents, from their exit status and output. */

import { type Failure, failWith } from '../../base/failure.ts';
import { OCF } from '../../model/operation-status.ts';
import type { XmlElement } from '../../xml/element.ts';
import { parseXml } from '../../xml/parse.ts';

/** Exit statuses of shells. */
const NOT_EXECUTABLE = 126;
const NOT_FOUND = 127;

/** The messages of dash, bash, BusyBox and env. */
const MISSING_COMMAND = /: (?:line )?\d+: (?:exec: )?([^\s:]+): (?:command )?not found$/;
/** The message of dash for the same mistake, if the account cannot read a folder of PATH. */
const MISSING_IN_UNREADABLE_PATH = /: \d+: (?:exec: )?([^\s:/]+): Permission denied$/;
const MISSING_PROGRAM = /: ['‘]?([^\s:'‘’]+)['’]?: (?:No such file or directory|(?:command )?not found)$/;
const DENIED_PROGRAM = /: ['‘]?([^\s:'‘’]+)['’]?: Permission denied$/;

const findLast = (lines: readonly string[], pattern: RegExp): string | undefined =>
  lines.map(line => pattern.exec(line)?.[1]).findLast(name => name !== undefined);

/** A command that the shell has not found. The script continues after it, so that any exit status can follow. */
export const findMissingCommand = (errorLines: readonly string[]): string | undefined =>
  findLast(errorLines, MISSING_COMMAND) ?? findLast(errorLines, MISSING_IN_UNREADABLE_PATH);

export interface FailedRun {
  readonly standard: string;
  readonly operation: string;
  /** The exit status, as the agent has returned it. */
  readonly status: number;
  readonly errorLines: readonly string[];
}

/** Returns an exit reason for a failed agent that has printed none, if its exit status or its errors show a common mistake. */
export function nameMistake({ standard, operation, status, errorLines }: FailedRun): string | undefined {
  if (status === NOT_FOUND) {
    const command = findLast(errorLines, MISSING_PROGRAM) ?? findMissingCommand(errorLines);
    return `exit status 127: ${command === undefined ? 'a command of the agent' : `the command ${command}`} was not found`;
  }
  if (status === NOT_EXECUTABLE) {
    const command = findLast(errorLines, DENIED_PROGRAM) ?? 'a command of the agent';
    return `exit status 126: no permission to execute ${command}`;
  }

  const command = findMissingCommand(errorLines);
  if (command !== undefined) return `the command ${command} was not found`;

  return standard === 'ocf' && operation === 'monitor' && status === OCF.unimplemented
    ? 'monitor exited 3, which means "stopped" only for init scripts: an OCF agent must exit 7'
    : undefined;
}

export type MetadataReading = { readonly ok: true; readonly root: XmlElement } | Failure;

/** Parses the output of a successful action `meta-data`. */
export function parseMetadata(output: string): MetadataReading {
  if (output.trim() === '') return failWith('the action meta-data printed nothing to standard output');
  const parsed = parseXml(output);
  if (!parsed.ok) return failWith(`the metadata are not valid XML: line ${parsed.line}: ${parsed.message}`);
  const { root } = parsed;
  return root.name === 'resource-agent'
    ? parsed
    : failWith(`the metadata begin with <${root.name}> instead of <resource-agent>`);
}
