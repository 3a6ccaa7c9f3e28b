import { type Hosts, waitUntil } from './hosts.ts';

export const settle = (hosts: Hosts, host: string) =>
  hosts.execute(host, 'crm_resource --wait --timeout 120s');

/** Resolves with the output of dpkg when both daemons run the installed Node.js: dpkg has deleted the file of the earlier processes. */
export async function upgradeHost(hosts: Hosts, host: string, packageFile: string): Promise<string> {
  const output = await hosts.execute(host, `dpkg -i ${packageFile}`);
  const isInstalled = `for unit in pacemaker pacemaker-execd; do
    [ /proc/$(systemctl show -P MainPID $unit)/exe -ef /usr/lib/pacemaker-ts/node_modules/node/bin/node ] || exit 1
  done; crmadmin -S ${host} | grep -Eq 'S_IDLE|S_NOT_DC'`;
  await waitUntil(`the new daemons run on ${host}`, () => hosts.succeeds(host, isInstalled), 120_000);
  await settle(hosts, host);
  return output;
}
