/** Reads the files of the cluster from a host, and writes them to one. */

import { pathsOf } from '../../core/model/node-paths.ts';
import type { ActionResult } from '../../planning/procedures/decision.ts';
import { REPLACE_FILE } from '../../system/ssh/host-files.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import { FIND_KEY } from '../setup/remote-key.ts';
import type { Session } from '../shell/session.ts';
import type { SavedFile } from './backup-file.ts';
import { toActionResult } from './client.ts';

const { secretFolder } = pathsOf(undefined);

export const isSecretFile = ({ path }: SavedFile): boolean => `${path}/`.startsWith(`${secretFolder}/`);

/** `db.password` for each value. */
export const nameSecrets = (files: readonly SavedFile[]): readonly string[] =>
  files
    .filter(file => isSecretFile(file) && file.content !== undefined && !file.path.endsWith('.sign'))
    .map(({ path }) => path.slice(secretFolder.length + 1).replace('/', '.'));

const SETTINGS = ['pacemaker', 'pacemaker-web', 'corosync', 'corosync-qdevice', 'sbd'];

const PRINT_ENABLED_UNITS =
  'for unit in corosync pacemaker corosync-qdevice; do ! systemctl --quiet is-enabled $unit 2>/dev/null || echo "enabled $unit"; done';

const parseEnabledUnits = (output: string): readonly string[] => output.match(/(?<=^enabled )\S+$/gm) ?? [];

/** Prints a line for each file and folder. The certificates of a quorum server belong to another cluster. */
const READ_SCRIPT = `# read the files of the cluster
${FIND_KEY}
[ -r ${COROSYNC_CONF} ] && [ "$(id -u)" = 0 ] || { echo 'only root on a node can read the files of the cluster' >&2; exit 1; }
${PRINT_ENABLED_UNITS}
for path in /etc/corosync /etc/pacemaker ${secretFolder} "$key" "$certificate" \\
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

/** Each folder precedes its content. Returns the result of the command if it has failed. */
export async function readFiles(session: Session, host: ClusterHost) {
  const result = await runOnHost(session, host, { script: READ_SCRIPT });
  if (result.status !== 0) return { failure: { ...result, output: '' } };
  const files = [...result.output.matchAll(/^(\d+) (\S+) (\S+) (\S+) (.+)$/gm)].map(
    ([, mode = '', user = '', group = '', content = '', path = '']): SavedFile => ({
      ...{ path, mode, user, group },
      ...(content === '-' ? {} : { content: content.slice(1) }),
    }),
  );
  return { files, enabledUnits: parseEnabledUnits(result.output) };
}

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

export async function writeFiles(
  session: Session,
  host: ClusterHost,
  files: readonly SavedFile[],
): Promise<ActionResult> {
  const input = files
    .map(
      ({ mode, user, group, content, path }) =>
        `${mode} ${user} ${group} ${content === undefined ? '-' : `:${content}`} ${path}\n`,
    )
    .join('');
  return toActionResult(
    await runOnHost(session, host, { script: WRITE_SCRIPT, input }),
    `write the files on ${host.name}`,
  );
}
