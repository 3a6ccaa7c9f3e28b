/** The files of a node, and the scripts that turn a host into a node, and a node into a host without a cluster. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../system/ssh/host-files.ts';
import type { Session } from '../shell/session.ts';
import { type ClusterHost, COROSYNC_CONF } from './cluster-hosts.ts';
import { runOnHost } from './run-on-hosts.ts';
import { SKIP_DELAY_SCRIPT } from './start-delay.ts';

export const AUTHKEY = '/etc/corosync/authkey';
/** Of the client of a quorum device. */
export const CERTIFICATE_FOLDER = '/etc/corosync/qdevice/net/nssdb';

/** The files that all nodes share. */
export interface ClusterFiles {
  /** The text of corosync.conf. */
  readonly configuration: string;
  /** The key for the encryption, coded in base64. Empty if the cluster has none. */
  readonly authkey: string;
}

const HAS_DEVICE = `grep -Eqs '^[[:space:]]*device[[:space:]]*[{]' ${COROSYNC_CONF}`;

/** The client of the quorum device stops with Corosync, but does not start with it. The services need not wait for its repair. */
export const START_SCRIPT = `${SKIP_DELAY_SCRIPT}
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

/** Reads the files from its input, one a line. Opens the firewall if firewalld runs. */
export const INSTALL_SCRIPT = `read -r configuration; read -r authkey; read -r enabled || exit
${RESET_SCRIPT}
${REPLACE_FILE}
set -e
write() { echo "$1" | base64 -d | replace_file "$2" "$3" "$(echo "$1" | base64 -d | wc -c)"; }
[ -z "$authkey" ] || write "$authkey" ${AUTHKEY} 400
write "$configuration" ${COROSYNC_CONF} 600
grep -Eq '^[[:space:]]*key[[:space:]]*:' ${COROSYNC_CONF} || chmod 644 ${COROSYNC_CONF}
if command -v firewall-cmd && firewall-cmd --state; then
  firewall-cmd --permanent --add-service=high-availability && firewall-cmd --reload
fi >/dev/null 2>&1 || :
for unit in corosync pacemaker corosync-qdevice; do
  case " $enabled " in *" $unit "*) systemctl --quiet enable $unit ;; *) systemctl --quiet disable $unit || : ;; esac 2>/dev/null
done
${START_SCRIPT}`;

export const UNINSTALL_SCRIPT = `# leave the cluster
for unit in corosync pacemaker corosync-qdevice sbd; do systemctl --quiet disable $unit 2>/dev/null; done
${RESET_SCRIPT}`;

/** Reads the shared files from a node. */
export async function readClusterFiles(session: Session, node: ClusterHost): Promise<ClusterFiles | Failure> {
  const result = await runOnHost(session, node, {
    script: `{ base64 -w0 ${AUTHKEY} 2>/dev/null || [ ! -e ${AUTHKEY} ]; } && echo && cat ${COROSYNC_CONF}`,
  });
  const end = result.output.indexOf('\n');
  if (result.status === 0) {
    return { authkey: result.output.slice(0, end), configuration: result.output.slice(end + 1) };
  }
  return failWith(`${node.name} is not part of a cluster: ${describeFailure({ ...result, output: '' })}`);
}
