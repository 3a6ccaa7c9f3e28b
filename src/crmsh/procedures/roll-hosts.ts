/** The steps of a roll on hosts. */

import { isSameNodeName } from '../../core/model/names.ts';
import type { Runner } from '../../planning/procedures/roll-progress.ts';
import { ROLL_UNIT } from '../../planning/procedures/roll-steps.ts';
import { type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

const QUERY_TIMEOUT_SECONDS = 20;
/** The command of a roll holds a lock on this folder. */
const LOCK = '/etc/corosync';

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

  run(node: string, script: string, timeoutSeconds = QUERY_TIMEOUT_SECONDS): Promise<HostResult> {
    const host = this.all.find(({ name }) => isSameNodeName(name, node)) ?? { name: node, host: node };
    return runOnHost(this.#session, host, { script, timeoutSeconds });
  }

  /** Identifies a process by its boot and its start. Empty if there is no such process; nothing if the host does not answer. */
  async readStart(node: string, pid: number): Promise<string | undefined> {
    const { status, output } = await this.run(
      node,
      `# start of process ${pid}
start=$(sed 's/.*) //' /proc/${pid}/stat 2>/dev/null | cut -d ' ' -f 20)
[ -z "$start" ] || echo "$(cut -c 1-8 /proc/sys/kernel/random/boot_id)-$start"`,
    );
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

  /** The command of an interrupted roll can still run on the host, so a repetition waits for its lock. */
  runCommand(node: string, command: string, timeoutSeconds: number): Promise<HostResult> {
    // On this host, a timeout kills the first process. `exit` keeps the shell in that place, so the lock lasts as long as the command.
    return this.run(node, `flock -o ${LOCK} sh -c ${quoteForShell(command)} 2>&1; exit $?`, timeoutSeconds);
  }

  /** A roll without a command has not waited for the lock. */
  reboot(node: string): Promise<HostResult> {
    return this.run(
      node,
      `if ! flock -n ${LOCK} true; then echo 'the command of an earlier roll still runs' >&2; exit 1; fi
systemctl --no-block reboot`,
    );
  }

  /**
   * Starts the shell in a unit that ends with it, and that a reboot does not start again. Fails in a release without the roll, and
   * on a host that reaches this one only by a forwarded agent, which ends with the reboot.
   */
  startRunner(node: string, words: readonly string[]): Promise<HostResult> {
    // systemd replaces variables in the arguments.
    const args = words.map(word => quoteForShell(word.replaceAll('$', '$$$$'))).join(' ');
    return this.run(
      node,
      `crm help cluster roll >/dev/null && env -u SSH_AUTH_SOCK crm cluster run true ${quoteForShell(this.localNode ?? '')} >/dev/null &&
systemd-run --quiet --collect --unit ${ROLL_UNIT} --description 'crm cluster roll' --setenv HOME="$HOME" --setenv SUDO_USER="$SUDO_USER" -p KillMode=mixed -p SuccessExitStatus=3 "$(command -v crm)" cluster roll ${args}`,
    );
  }
}
