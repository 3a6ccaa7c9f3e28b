/** The faults of a drill, as scripts for the host of its node. */

import type { Drill } from '../../../planning/procedures/drill/drill.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { readScript } from './script-files.ts';

const NAME = 'pacemaker-drill';
const KILL_LOOP_SECONDS = 120;

/** The unit outlasts the shell, and the connection to the host. systemd would expand the variables of the script. */
const runInBackground = (script: string): string =>
  `systemd-run --quiet --collect --unit=${NAME} sh -c ${quoteForShell(script.replaceAll('$', '$$$$'))}`;

/** The script prints the time of the fault. A cut ends by itself after `timeoutMs`. */
function formatFault({ kind, subject = '', repeats }: Drill, timeoutMs: number): string {
  const resource = `--resource ${quoteForShell(subject)}`;
  const kill = `systemctl kill --kill-who=main --signal=KILL ${subject === 'pacemakerd' ? 'pacemaker' : subject}`;
  const loop = runInBackground(`for round in $(seq ${KILL_LOOP_SECONDS}); do sleep 1; ${kill}; done`);
  const undo = readScript('end-cut');
  const scripts = {
    // An address or a mount has no process.
    service: `crm_resource --force-kill ${resource} >&2 || crm_resource --force-stop --force ${resource} >&2`,
    cut: `${runInBackground(`sleep ${Math.ceil(timeoutMs / 1000)}\n${undo}`)}\n${readScript('cut-links')}`,
    daemon: repeats ? `${kill}\n${loop}` : kill,
    fence: '',
  };
  return `set -e\n${scripts[kind]}\ndate +%s%3N`;
}

export const DRILL_SCRIPTS = {
  'cause-fault': ({ drill, timeoutMs }: { drill: Drill; timeoutMs: number }) => ({
    script: formatFault(drill, timeoutMs),
    timeoutSeconds: 300,
  }),
  'end-fault': () => ({
    script: `systemctl stop ${NAME}.service 2>/dev/null\n${readScript('end-cut')}`,
    timeoutSeconds: 10,
  }),
};
