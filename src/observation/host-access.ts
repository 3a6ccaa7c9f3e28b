import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import type { CommandRunner, HostResult, Script } from '../system/ssh/host-command.ts';

/** The means to run scripts on the hosts. A session of the shell is one. */
export interface HostAccess {
  readonly io: { readonly runCommand: CommandRunner };
}

export const runOnHost = ({ io }: HostAccess, { host }: ClusterHost, command: Script): Promise<HostResult> =>
  io.runCommand(host === undefined ? command : { ...command, host });
