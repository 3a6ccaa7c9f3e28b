/** The files of the cluster on a host, for a backup and a restore. */

import { pathsOf } from '../../../core/model/node-paths.ts';
import { COROSYNC_CONF } from '../../../planning/procedures/setup/operations.ts';
import { REPLACE_FILE } from '../../../system/ssh/host-files.ts';
import { FIND_KEY } from './remote.ts';

const SETTINGS = ['pacemaker', 'pacemaker-web', 'corosync', 'corosync-qdevice', 'sbd'];

const PRINT_ENABLED_UNITS =
  'for unit in corosync pacemaker corosync-qdevice; do ! systemctl --quiet is-enabled $unit 2>/dev/null || echo "enabled $unit"; done';

/** Prints a line for each file and folder. The certificates of a quorum server belong to another cluster. */
const READ_SCRIPT = `# read the files of the cluster
${FIND_KEY}
[ -r ${COROSYNC_CONF} ] && [ "$(id -u)" = 0 ] || { echo 'only root on a node can read the files of the cluster' >&2; exit 1; }
${PRINT_ENABLED_UNITS}
for path in /etc/corosync /etc/pacemaker ${pathsOf(undefined).secretFolder} "$key" "$certificate" \\
  "$(setting PCMK_key_file)" "$(setting PCMK_ca_file)" "$(setting PCMK_crl_file)" \\
  "$(sed -n 's/^[[:space:]]*keyfile:[[:space:]]*//p' ${COROSYNC_CONF})" \\
  ${SETTINGS.flatMap(name => [`/etc/default/${name}`, `/etc/sysconfig/${name}`]).join(' ')} \\
  /etc/systemd/system/sbd.service.d /etc/modules-load.d/sbd-watchdog.conf; do
  [ ! -e "$path" ] || find -L "$path" -path /etc/corosync/qnetd -prune -o \\( -type d -o -type f \\) -print
done | LC_ALL=C sort -u | while IFS= read -r path; do
  content=-
  [ -d "$path" ] || content=:$(base64 -w0 "$path") || exit 1
  printf '%s %s %s\\n' "$(stat -L -c '%a %U %G' "$path")" "$content" "$path"
done`;

/** The settings go to the folder in which this distribution has Pacemaker's. */
const WRITE_SCRIPT = `# write the files of the cluster
set -e
${REPLACE_FILE}
decode() { printf %s "\${content#:}" | base64 -d; }
settings=/etc/default; [ ! -e /etc/sysconfig/pacemaker ] || settings=/etc/sysconfig
while read -r mode user group content path; do
  case $path in /etc/default/* | /etc/sysconfig/*) path=$settings/\${path##*/} ;; esac
  getent passwd "$user" >/dev/null || user=root
  getent group "$group" >/dev/null || group=root
  (umask 022; mkdir -p "\${path%/*}")
  if [ "$content" = - ]; then install -d -m "$mode" -o "$user" -g "$group" "$path"; continue; fi
  decode | replace_file "$path" "$mode" "$(decode | wc -c)" "$user:$group"
done`;

interface FileEntry extends Readonly<Record<'path' | 'mode' | 'user' | 'group', string>> {
  /** In base64. Absent for a folder. */
  readonly content?: string | undefined;
}

const formatEntry = ({ mode, user, group, content, path }: FileEntry): string =>
  `${mode} ${user} ${group} ${content === undefined ? '-' : `:${content}`} ${path}\n`;

export const BACKUP_SCRIPTS = {
  'save-files': () => ({ script: READ_SCRIPT }),
  'restore-files': ({ files }: { files: readonly FileEntry[] }) => ({
    script: WRITE_SCRIPT,
    input: files.map(formatEntry).join(''),
  }),
};
