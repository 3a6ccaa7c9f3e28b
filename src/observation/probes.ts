/** The facts about a host that the commands share. They are read with programs that Pacemaker has, too. */

import { parseVotes } from '../core/corosync/votes.ts';
import { readSbdSettings, type SbdSettings } from '../core/model/sbd-settings.ts';
import type { UnitStates } from '../planning/procedures/setup/facts.ts';
import { COROSYNC_CONF, UNITS } from '../planning/procedures/setup/operations.ts';
import { formatShellCall, readShellFile } from '../system/ssh/shell-files.ts';
import { parseEnvironmentFile, type Variables } from '../system/systemd/environment-file.ts';
import { parseAddresses } from './addresses.ts';
import { formatAgentSettingScript } from './agent-settings.ts';
import { listValues, type Probe, probeLines, probeNumber, probeTest, probeText } from './observe.ts';

const units: Probe<UnitStates> = {
  script: formatShellCall('observation/scripts/units.sh', ...UNITS),
  read: output => ({
    activeUnits: listValues(output, 'active|reloading'),
    stoppedUnits: listValues(output, 'inactive|failed|unknown'),
    enabledUnits: [...new Set(listValues(output, 'enabled'))],
  }),
};

/** The server's and the client's address of the ssh connection. */
const connection: Probe<{ readonly own: string; readonly client: string } | undefined> = {
  script: 'echo "$SSH_CONNECTION"',
  read: output => {
    const [client = '', , own] = output.split(' ');
    return own === undefined ? undefined : { own, client };
  },
};

export interface SbdFile {
  /** It depends on the distribution. Empty if `sbd` is not installed. */
  readonly path: string;
  readonly text: string;
  readonly variables: Variables;
  readonly settings: SbdSettings;
  /** The last start or stop of the unit. */
  readonly since: string;
}

const sbd: Probe<SbdFile> = {
  script: readShellFile('observation/scripts/sbd.sh'),
  read: output => {
    const [path = '', since = '', ...lines] = output.split('\n');
    const text = lines.join('\n');
    const variables = parseEnvironmentFile(text);
    return { path, since, text, variables, settings: readSbdSettings(variables) };
  },
};

const PROBES = {
  /** The host name, which becomes the name of a new node. */
  name: probeText('uname -n'),
  /** Empty if the cluster does not run. */
  nodeName: probeText('timeout 20 crm_node --name'),
  /** The kind of virtual machine or container; `none` for a physical host. */
  platform: probeText('systemd-detect-virt'),
  /** The version of the installed cluster manager. `--version` is the same in all releases. */
  version: probeText("pacemakerd --features | sed -n '1{s/:$//;p;}'"),
  /** The installed ones, of those that a cluster needs. */
  programs: probeLines(
    'for program in corosync corosync-qdevice pacemakerd systemctl; do command -v $program >/dev/null && echo $program; done',
  ),
  connection,
  /** The usable addresses for a link of Corosync. */
  addresses: {
    script: `ip -o addr show up scope global | grep -Ev ' (secondary|temporary|deprecated|tentative) ' |
  while read -r _ device _ address _; do echo "$device $address"; done`,
    read: parseAddresses,
  },
  units,
  sbd,
  hasDlm: probeTest('pidof dlm_controld'),
  /** Whether the CIB on the host's disk has resources. If its file is missing or cut off, the node starts from a backup. */
  hasResources: probeTest(`(cd /var/lib/pacemaker/cib && set -- cib.xml &&
  { grep -qs '</cib>' cib.xml || set -- cib.xml cib-*.raw; } && grep -Eqs '<(primitive|bundle) ' "$@")`),
  /** Absent if Corosync does not answer. */
  votes: { script: 'timeout 10 corosync-quorumtool -s -i', read: parseVotes },
  /** The addresses of the nodes and of the quorum device, as the running Corosync has them. */
  loadedAddresses: probeLines(
    `timeout 10 corosync-cmapctl nodelist.node quorum.device | sed -En 's/.*(ring._addr|net.host) .* = //p'`,
  ),
  /** The text of corosync.conf; empty if there is none. */
  configuration: {
    script: `[ ! -e ${COROSYNC_CONF} ] || cat ${COROSYNC_CONF}`,
    read: (output: string): string => output,
  },
  /** The input of `describeAgentSettings`. */
  agentSettings: probeLines(formatAgentSettingScript()),
  /** The free space in /usr. */
  freeMegabytes: probeNumber(`df -Pm /usr | awk 'NR == 2 { print $4 }'`),
};

export const selectProbes = <Name extends keyof typeof PROBES>(
  ...names: readonly Name[]
): Pick<typeof PROBES, Name> =>
  Object.fromEntries(names.map(name => [name, PROBES[name]])) as Pick<typeof PROBES, Name>;
