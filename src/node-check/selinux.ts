/** With SELinux, the daemons need the domain of Pacemaker: see packaging/selinux. */

import { listValues, type Probe } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';

const FOLDER = '/usr/lib/pacemaker-ts';
const INSTALLER = `${FOLDER}/scripts/selinux-module`;

/** The domains of Fedora's policy and of Debian's. */
const DOMAINS = ['cluster_t', 'pacemaker_t'];
const LABELS = ['cluster_exec_t', 'pacemaker_exec_t'];

/** Each line has a name and a context. That of a process which has just ended is empty. */
const listOtherTypes = (lines: readonly string[], types: readonly string[]): string =>
  lines
    .flatMap(line => {
      const [name, , , type] = line.split(/[ :]/);
      return type === undefined || types.includes(type) ? [] : `${name} has ${type}`;
    })
    .join(', ');

export const CHECK_DOMAINS: Probe<readonly string[]> = {
  script: formatShellCall('node-check/scripts/selinux.sh', FOLDER),
  read: output => {
    const labels = listOtherTypes(listValues(output, 'label'), LABELS);
    const domains = listOtherTypes(listValues(output, 'domain'), DOMAINS);
    return [
      labels &&
        `wrong SELinux labels in ${FOLDER} (${labels}), so the next start or reload can fail; "${INSTALLER} install" corrects that`,
      domains &&
        `wrong SELinux domains (${domains}), so sbd and services can be refused; with the right labels, "crm cluster restart" on that host corrects that`,
    ].filter(text => text !== '');
  },
};
