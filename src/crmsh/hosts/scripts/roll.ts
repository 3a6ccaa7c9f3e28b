/** The steps of a roll on a host. */

import { ROLL_UNIT } from '../../../planning/procedures/roll-steps.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';

/** The command of a roll holds a lock on this folder. */
const LOCK = '/etc/corosync';

export const ROLL_SCRIPTS = {
  /** Prints the boot and the start of a process, or nothing if it does not exist. */
  'read-start': ({ pid }: { pid: number }) => ({
    script: `# start of process ${pid}
start=$(sed 's/.*) //' /proc/${pid}/stat 2>/dev/null | cut -d ' ' -f 20)
[ -z "$start" ] || echo "$(cut -c 1-8 /proc/sys/kernel/random/boot_id)-$start"`,
  }),
  /**
   * The command of an interrupted roll can still run on the host, so a repetition waits for its lock. On this host, a timeout kills the
   * first process. `exit` keeps the shell in that place, so the lock lasts as long as the command.
   */
  command: ({ command }: { command: string }) => ({
    script: `flock -o ${LOCK} sh -c ${quoteForShell(command)} 2>&1; exit $?`,
  }),
  /** A roll without a command has not waited for the lock. */
  reboot: () => ({
    script: `if ! flock -n ${LOCK} true; then echo 'the command of an earlier roll still runs' >&2; exit 1; fi
systemctl --no-block reboot`,
  }),
  /**
   * Starts the shell in a unit that ends with it, and that a reboot does not start again. Fails in a release without the roll, and
   * on a host that reaches `from` only by a forwarded agent, which ends with the reboot.
   */
  'hand-over': ({ from, words }: { from: string; words: readonly string[] }) => {
    // systemd replaces variables in the arguments.
    const args = words.map(word => quoteForShell(word.replaceAll('$', '$$$$'))).join(' ');
    return {
      script: `crm help cluster roll >/dev/null && env -u SSH_AUTH_SOCK crm cluster run true ${quoteForShell(from)} >/dev/null &&
systemd-run --quiet --collect --unit ${ROLL_UNIT} --description 'crm cluster roll' --setenv HOME="$HOME" --setenv SUDO_USER="$SUDO_USER" -p KillMode=mixed -p SuccessExitStatus=3 "$(command -v crm)" cluster roll ${args}`,
    };
  },
  recall: () => ({ script: `systemctl stop ${ROLL_UNIT}` }),
};
