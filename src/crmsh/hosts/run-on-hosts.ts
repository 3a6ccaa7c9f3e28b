import { describeFailure, type HostCommand, type HostResult } from '../../system/ssh/host-command.ts';
import type { Session } from '../shell/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';

type CommandForHosts = Omit<HostCommand, 'host'>;

export const runOnHost = (
  { io }: Session,
  { host }: ClusterHost,
  command: CommandForHosts,
): Promise<HostResult> => io.runCommand(host === undefined ? command : { ...command, host });

/** Executes a command on all hosts at the same time. The results have the order of the hosts. */
export const runOnHosts = (
  session: Session,
  hosts: readonly ClusterHost[],
  command: CommandForHosts,
): Promise<readonly HostResult[]> => Promise.all(hosts.map(host => runOnHost(session, host, command)));

/** Prints each failure with its host. Returns whether nothing failed. `action` completes "cannot …". */
export function reportFailures(
  session: Session,
  hosts: readonly ClusterHost[],
  results: readonly HostResult[],
  action: string,
): boolean {
  let ok = true;
  for (const [index, result] of results.entries()) {
    if (result.status !== 0) {
      ok = session.error(`${hosts[index]?.name}: cannot ${action}: ${describeFailure(result)}`);
    }
  }
  return ok;
}
