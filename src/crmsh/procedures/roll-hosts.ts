/** The hosts of a roll or a deployment, by the names of their nodes. */

import { createHash } from 'node:crypto';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import type { Runner } from '../../planning/procedures/progress-set.ts';
import { type HostResult, UNKNOWN_STATUS } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { type Operation, runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';

const QUERY_TIMEOUT_SECONDS = 20;

/** So short that it gives away no password in the command. */
export const identifyWork = ({
  command,
  reboots,
}: {
  readonly command: string | undefined;
  readonly reboots: boolean;
}): string => createHash('sha256').update(`${reboots} ${command}`).digest('hex').slice(0, 4);

interface Command {
  readonly command: string | undefined;
  readonly timeoutMs: number;
  /** The command cannot start these, unless they are active on the host. */
  readonly units?: readonly string[];
}

export class RollHosts {
  readonly #session: Session;
  readonly all: readonly ClusterHost[];

  constructor(session: Session, all: readonly ClusterHost[]) {
    this.#session = session;
    this.all = all;
  }

  get localNode(): string | undefined {
    return this.all.find(({ host }) => host === undefined)?.name;
  }

  isLocal(node: string): boolean {
    return isSameNodeName(this.localNode, node);
  }

  run(node: string, operation: Operation, timeoutSeconds = QUERY_TIMEOUT_SECONDS): Promise<HostResult> {
    const host = this.all.find(({ name }) => isSameNodeName(name, node)) ?? { name: node, host: node };
    return runOperation(this.#session, host, operation, { timeoutSeconds });
  }

  /** Identifies a process by its boot and its start. Empty if there is no such process; nothing if the host does not answer. */
  async readStart(node: string, pid: number): Promise<string | undefined> {
    const { status, output } = await this.run(node, { kind: 'read-start', pid });
    return status === 0 ? output.trim() : undefined;
  }

  /** The start of the first process also changes when a container reboots. */
  readBoot(node: string): Promise<string | undefined> {
    return this.readStart(node, 1);
  }

  /** Nothing if its host does not answer. */
  async isRunning({ node, pid, start }: Runner): Promise<boolean | undefined> {
    const present = await this.readStart(node, pid);
    return present === undefined ? undefined : present === start;
  }

  /** A runner on a host that does not answer may still run, unless the cluster has lost that host, too. */
  async mayRun(runner: Runner, input: ScheduleInput): Promise<boolean> {
    return (
      (await this.isRunning(runner)) ?? readClusterStatus(input).nodeByName.get(runner.node)?.online === true
    );
  }

  /** Nothing if this host is not in corosync.conf. */
  async identifyThisProcess({ cib }: ScheduleInput): Promise<Runner | undefined> {
    const node = this.localNode;
    const start = node && (await this.readStart(node, process.pid));
    return node && start ? { node: resolveNodeNameInCib(cib, node), pid: process.pid, start } : undefined;
  }

  /** Runs the command of the administrator. */
  async runCommand(
    node: string,
    { command = '', timeoutMs, units = [] }: Command,
    print: (line: string) => void,
  ): Promise<ActionResult> {
    const { status, output, errors } = await this.run(
      node,
      { kind: 'command', command, units },
      timeoutMs / 1000,
    );
    for (const line of `${output}${errors}`.split('\n').filter(Boolean)) print(line);
    if (status === 0) return OK;

    const lines = [`the command has failed on ${node} with exit status ${status}`];
    return { kind: status === UNKNOWN_STATUS ? 'unknown' : 'failed', lines };
  }
}
