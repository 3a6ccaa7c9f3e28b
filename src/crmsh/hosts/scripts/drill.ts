/** The faults of a drill, as scripts for the host of its node. */
import type { Drill } from '../../../planning/procedures/drill.ts';
import { quoteForShell } from '../../../system/ssh/host-command.ts';

const NAME = 'pacemaker-drill';
const KILL_LOOP_SECONDS = 120;

/** Changes nothing if no drill has left anything. */
const END_FAULT = `systemctl stop ${NAME}.service 2>/dev/null
! command -v nft >/dev/null || nft delete table inet ${NAME} 2>/dev/null
if command -v iptables >/dev/null && iptables -w -nL ${NAME} >/dev/null 2>&1; then
  for command in iptables ip6tables; do
    $command -w -D INPUT -j ${NAME}; $command -w -D OUTPUT -j ${NAME}; $command -w -F ${NAME}; $command -w -X ${NAME}
  done
fi
true`;

/** Only Corosync is cut off, so that ssh can undo it. A link has the port 5405 plus its number, unless it sets one. */
const CUT = `ports=$( (seq 5405 5412; corosync-cmapctl totem.interface | sed -n 's/.*mcastport.*= //p') | sort -u | paste -sd,)
if command -v nft >/dev/null; then
  nft -f - <<END
table inet ${NAME} {
  chain input { type filter hook input priority -10; iif != lo meta l4proto { udp, sctp } th dport { $ports } drop; }
  chain output { type filter hook output priority -10; oif != lo meta l4proto { udp, sctp } th dport { $ports } drop; }
}
END
else
  for command in iptables ip6tables; do
    $command -w -N ${NAME}
    $command -w -A ${NAME} -p udp -m multiport --dports $ports -j DROP
    $command -w -I INPUT -j ${NAME}
    $command -w -I OUTPUT -j ${NAME}
  done
fi`;

/** The unit outlasts the shell, and the connection to the host. systemd would expand the variables of the script. */
const runInBackground = (script: string): string =>
  `systemd-run --quiet --collect --unit=${NAME} sh -c ${quoteForShell(script.replaceAll('$', '$$$$'))}`;

/** The script prints the time of the fault. A cut ends by itself after `timeoutMs`. */
function formatFault({ kind, subject = '', repeats }: Drill, timeoutMs: number): string {
  const resource = `--resource ${quoteForShell(subject)}`;
  const kill = `systemctl kill --kill-who=main --signal=KILL ${subject === 'pacemakerd' ? 'pacemaker' : subject}`;
  const loop = runInBackground(`for round in $(seq ${KILL_LOOP_SECONDS}); do sleep 1; ${kill}; done`);
  const undo = END_FAULT.split('\n').slice(1).join('\n');
  const scripts = {
    // An address or a mount has no process.
    service: `crm_resource --force-kill ${resource} >&2 || crm_resource --force-stop --force ${resource} >&2`,
    cut: `${runInBackground(`sleep ${Math.ceil(timeoutMs / 1000)}\n${undo}`)}\n${CUT}`,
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
  'end-fault': () => ({ script: END_FAULT, timeoutSeconds: 10 }),
};
