/** The steps of a roll on a host. */

import { ROLL_UNIT } from '../../../planning/procedures/roll/steps.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { callScript } from './script-files.ts';

/** The command of a roll holds a lock on this folder. */
const LOCK = '/etc/corosync';
const DROP_IN_FOLDER = '/run/systemd/system';

export const ROLL_SCRIPTS = {
  'read-start': ({ pid }: { pid: number }) => ({ script: callScript('read-start', pid) }),
  /**
   * The command of an interrupted roll can still run on the host, so a repetition waits for its lock. On this host, a timeout kills the
   * first process. `exit` keeps the shell in that place, so the lock lasts as long as the command.
   */
  command: ({ command, units = [] }: { command: string; units?: readonly string[] }) => {
    const script =
      units.length === 0 ? command : callScript('refuse-starts', DROP_IN_FOLDER, command, ...units);
    return { script: `flock -o ${LOCK} sh -c ${quoteForShell(script)} 2>&1; exit $?` };
  },
  reboot: () => ({ script: callScript('reboot', LOCK) }),
  'hand-over': ({ from, words }: { from: string; words: readonly string[] }) => ({
    // systemd replaces variables in the arguments.
    script: callScript('hand-over', from, ROLL_UNIT, ...words.map(word => word.replaceAll('$', '$$$$'))),
  }),
  recall: () => ({ script: `systemctl stop ${ROLL_UNIT}` }),
};
