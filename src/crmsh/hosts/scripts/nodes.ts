/** The units and the files of a node. */

import {
  COROSYNC_CONF,
  MEMBER_UNITS,
  type NodeOperation,
} from '../../../planning/procedures/setup/operations.ts';
import { quoteForShell, type Script } from '../../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../../system/ssh/host-files.ts';
import { SKIP_DELAY_SCRIPT } from '../start-delay.ts';
import { OPEN_FIREWALL } from './firewall.ts';

export const AUTHKEY = '/etc/corosync/authkey';

const HAS_DEVICE = `grep -Eqs '^[[:space:]]*device[[:space:]]*[{]' ${COROSYNC_CONF}`;

/** The client of the quorum device stops with Corosync, but does not start with it. The services need not wait for its repair. */
const START_SCRIPT = `${SKIP_DELAY_SCRIPT}
systemctl start corosync || exit
! ${HAS_DEVICE} || systemctl start corosync-qdevice || :
systemctl start corosync pacemaker`;

/**
 * Stops the cluster's services and moves the files and the history of an earlier cluster away: the packages of some distributions start a
 * cluster of one node. Prints the new folder of the files. The status 5 means that the unit is not installed.
 */
const RESET_SCRIPT = `for unit in pacemaker corosync; do systemctl stop $unit || [ $? = 5 ] || exit 1; done
old=/var/lib/pacemaker/old-$(date +%Y%m%d-%H%M%S) moved=
for file in /var/lib/pacemaker/cib/* ${COROSYNC_CONF} ${AUTHKEY}; do
  [ -e "$file" ] || continue
  mkdir -p -m 750 "$old" && mv "$file" "$old" || exit 1
  moved=$old
done
for folder in /var/lib/pacemaker/events /var/lib/pacemaker/pengine /var/lib/pacemaker-web/history; do
  [ -n "$(ls -A "$folder" 2>/dev/null)" ] || continue
  mkdir -p -m 750 "$old" "$old/\${folder##*/}" && find "$folder" -mindepth 1 -maxdepth 1 -exec mv -t "$old/\${folder##*/}" {} + || exit 1
  moved=$old
done
systemctl try-restart pacemaker-web 2>/dev/null
echo "$moved"`;

/** Reads the files from its input, one a line. Opens the firewall. */
const INSTALL_SCRIPT = `read -r configuration; read -r authkey; read -r enabled || exit
${RESET_SCRIPT}
${REPLACE_FILE}
set -e
write() { echo "$1" | base64 -d | replace_file "$2" "$3" "$(echo "$1" | base64 -d | wc -c)"; }
[ -z "$authkey" ] || write "$authkey" ${AUTHKEY} 400
write "$configuration" ${COROSYNC_CONF} 600
grep -Eq '^[[:space:]]*key[[:space:]]*:' ${COROSYNC_CONF} || chmod 644 ${COROSYNC_CONF}
${OPEN_FIREWALL}
values() { sed -En "s/^[[:space:]]*$1[[:space:]]*:[[:space:]]*([^[:space:]]+).*/\\1/p" ${COROSYNC_CONF}; }
open_firewall "$(values 'ring._addr')" high-availability $(values mcastport | sed 's|$|/udp|')
for unit in corosync pacemaker corosync-qdevice; do
  case " $enabled " in *" $unit "*) systemctl --quiet enable $unit ;; *) systemctl --quiet disable $unit || : ;; esac 2>/dev/null
done
${START_SCRIPT}`;

const UNINSTALL_SCRIPT = `# leave the cluster
for unit in corosync pacemaker corosync-qdevice sbd; do systemctl --quiet disable $unit 2>/dev/null; done
${RESET_SCRIPT}`;

/** Stopping the services of a node takes as long as their agents need. */
export const allowLongRun = (script: string): Script => ({ script, timeoutSeconds: 1800 });

type Fields<Kind> = Extract<NodeOperation, { readonly kind: Kind }>;

export const NODE_SCRIPTS = {
  unit: ({ verb, unit }: Fields<'unit'>) =>
    allowLongRun(`systemctl ${verb === 'enable' || verb === 'disable' ? '--quiet ' : ''}${verb} ${unit}`),
  'start-cluster': () => allowLongRun(START_SCRIPT),
  /** The executor is a unit of its own in some packages. */
  'stop-manager': () =>
    allowLongRun('systemctl stop pacemaker && { systemctl stop pacemaker-execd 2>/dev/null || :; }'),
  'install-node': ({ files, enabledUnits = MEMBER_UNITS }: Fields<'install-node'>) => ({
    ...allowLongRun(INSTALL_SCRIPT),
    input: `${Buffer.from(files.configuration).toString('base64')}\n${files.authkey}\n${enabledUnits.join(' ')}\n`,
  }),
  'uninstall-node': () => allowLongRun(UNINSTALL_SCRIPT),
  'read-boot-setting': () => ({ script: 'systemctl is-enabled pacemaker', timeoutSeconds: 10 }),
  /** Prints the key in the first line, and then corosync.conf. */
  'read-shared-files': () => ({
    script: `{ base64 -w0 ${AUTHKEY} 2>/dev/null || [ ! -e ${AUTHKEY} ]; } && echo && cat ${COROSYNC_CONF}`,
  }),
  /** Prints the name of the host, those of `names` that have an address, and its own addresses. */
  'resolve-names': ({ names }: { names: readonly string[] }) => ({
    script: `uname -n\nfor name in ${names.map(quoteForShell).join(' ')}; do getent hosts "$name" >/dev/null && echo "$name"; done
ip -o addr show 2>/dev/null | sed -n 's|.* inet6\\? \\([^/ ]*\\).*|address \\1|p'`,
  }),
  /** Succeeds if the host refuses a datagram. A running Corosync discards it, and a host that is off does not answer. */
  'check-closed-port': ({ address, port }: { address: string; port: string }) => ({
    script: `LC_ALL=C bash -c 'exec <>"$0" && echo >&0 && read -t 0.2' ${quoteForShell(`/dev/udp/${address}/${port}`)} 2>&1 | grep -q refused`,
    timeoutSeconds: 3,
  }),
  ping: ({ address }: { address: string }) => ({ script: `ping -c 1 -W 1 ${address}` }),
};
