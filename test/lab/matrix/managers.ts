/** Gives Debian's Pacemaker and this project the same cluster. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster, formatCorosyncConfiguration } from '../cluster.ts';
import type { Hosts } from '../hosts.ts';
import { buildPresentPackage } from '../lab-test.ts';

export type Manager = 'pacemaker' | 'pacemaker-ts';

export const PACEMAKER_FILE = '/usr/lib/pacemaker/pacemaker-controld';
const CRM = join(import.meta.dirname, '../../../bin/crm');

/** This project gets the defaults of `crm cluster init`. Pacemaker gets the same token timeout and stickiness. */
export async function startCluster(nodes: Hosts, manager: Manager): Promise<void> {
  if (manager === 'pacemaker') {
    const configuration = formatCorosyncConfiguration(nodes.names).replace('token: 1000', 'token: 3000');
    await new Cluster(nodes).start(undefined, { configuration });
    await nodes.execute('node1', 'crm_attribute -t rsc_defaults -n resource-stickiness -v 1');
  } else {
    await nodes.executeOnAll(`dpkg -i ${buildPresentPackage(nodes)}`);
    await nodes.allowSsh();
    await nodes.execute('node1', `crm cluster init -y -N ${nodes.names.join(',')}`);
  }
  // All hosts see the load of the whole machine.
  await nodes.execute(
    'node1',
    'crm_attribute -n load-threshold -v 10000% && crm_attribute -n node-action-limit -v 16',
  );
}

/** Adds a text in crm syntax. The shell runs on the machine, because hosts with Pacemaker have none. */
export async function configure(nodes: Hosts, text: string): Promise<void> {
  const [CIB_file, file] = ['cib.xml', 'services.crm'].map(name => join(nodes.sharedFolder, name));
  await nodes.execute('node1', `cibadmin -Q >${CIB_file}`);
  writeFileSync(file, `${text}\n`);
  execFileSync(CRM, ['--force', 'configure', 'load', 'update', file], {
    env: { ...process.env, CIB_file },
    stdio: 'pipe',
  });
  await nodes.execute(
    'node1',
    `CIB_file=${CIB_file} cibadmin -Q -o configuration | cibadmin -R -o configuration -p && crm_resource --wait`,
  );
}
