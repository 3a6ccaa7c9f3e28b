/** Turns a host into a node of a cluster, and a node into a host without a cluster. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { describeFailure, type HostResult } from '../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../system/ssh/host-files.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { START_SCRIPT } from './units.ts';

export const AUTHKEY = '/etc/corosync/authkey';

/** The files that all nodes share. */
export interface ClusterFiles {
  /** The text of corosync.conf. */
  readonly configuration: string;
  /** The key for the encryption, coded in base64. Empty if the cluster has none. */
  readonly authkey: string;
}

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
const INSTALL_SCRIPT = `read -r configuration; read -r authkey; read -r enabled || exit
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

const UNINSTALL_SCRIPT = `# leave the cluster
for unit in corosync pacemaker corosync-qdevice sbd; do systemctl --quiet disable $unit 2>/dev/null; done
${RESET_SCRIPT}`;

/** Stopping the services of a node takes as long as their agents need. */
const STOP_TIMEOUT_SECONDS = 1800;

/** Writes the files of the cluster and starts its services. Prints the error if this fails. */
export async function installNode(
  session: Session,
  node: ClusterHost,
  { configuration, authkey }: ClusterFiles,
  {
    enabledUnits = ['corosync', 'pacemaker'],
  }: { readonly enabledUnits?: readonly string[] | undefined } = {},
): Promise<boolean> {
  const input = `${Buffer.from(configuration).toString('base64')}\n${authkey}\n${enabledUnits.join(' ')}\n`;
  const command = { script: INSTALL_SCRIPT, input, timeoutSeconds: STOP_TIMEOUT_SECONDS };
  return reportReset(session, node, await runOnHost(session, node, command), 'start the cluster');
}

/** Stops the cluster's services for good. Prints the error if this fails. */
export async function uninstallNode(session: Session, node: ClusterHost): Promise<boolean> {
  const command = { script: UNINSTALL_SCRIPT, timeoutSeconds: STOP_TIMEOUT_SECONDS };
  return reportReset(session, node, await runOnHost(session, node, command), 'leave the cluster');
}

function reportReset(session: Session, { name }: ClusterHost, result: HostResult, purpose: string): boolean {
  const folder = result.output.trim();
  if (folder !== '') session.info(`${name}: the files of the previous cluster are now in ${folder}`);
  return result.status === 0 || session.error(`${name}: cannot ${purpose}: ${describeFailure(result)}`);
}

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
