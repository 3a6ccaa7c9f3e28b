import { type Failure, failWithAny } from '../../core/base/failure.ts';
import { runOnHost } from '../../observation/host-access.ts';
import { describeFailure, type HostResult, type Script } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';

/** Executes a command on all hosts at the same time. The results have the order of the hosts. */
export const runOnHosts = (
  session: Session,
  hosts: readonly ClusterHost[],
  command: Script,
): Promise<readonly HostResult[]> => Promise.all(hosts.map(host => runOnHost(session, host, command)));

/** Has a line for each host on which the command has failed. `action` completes "cannot …". */
export const findHostFailure = (
  hosts: readonly ClusterHost[],
  results: readonly HostResult[],
  action: string,
): Failure | undefined =>
  failWithAny(
    results.flatMap((result, i) =>
      result.status === 0 ? [] : `${hosts[i]?.name}: cannot ${action}: ${describeFailure(result)}`,
    ),
  );

/** Prints that failure. Returns whether nothing failed. */
export const reportFailures = (
  session: Session,
  hosts: readonly ClusterHost[],
  results: readonly HostResult[],
  action: string,
): boolean => session.accept(findHostFailure(hosts, results, action) ?? true) ?? false;
