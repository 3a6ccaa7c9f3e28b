/** The two programs that move the address of a proxy, each with the set-up of its usual guide. */
import type { ProxySite } from '../test/lab/proxy-site.ts';

export interface AddressManager {
  /** The unit that sends to the peer. */
  readonly unit: string;
  readonly setUp: (site: ProxySite) => Promise<unknown>;
  /** Waits until each server could take the address. */
  readonly waitUntilWhole: (site: ProxySite) => Promise<void>;
  readonly switchOver: (
    site: ProxySite,
    move: { readonly from: string; readonly to: string },
  ) => Promise<unknown>;
}

const formatKeepalivedConfiguration = (address: string): string => `vrrp_script alive {
  script "/usr/bin/curl -fsm 2 http://127.0.0.1/alive"
  interval 2
  fall 2
  rise 2
}
vrrp_instance proxy {
  interface eth0
  virtual_router_id 51
  @node1 priority 101
  @node2 priority 102
  nopreempt
  virtual_ipaddress {
    ${address}/24
  }
  track_script {
    alive
  }
}
`;

export const MANAGERS: Readonly<Record<string, AddressManager>> = {
  keepalived: {
    unit: 'keepalived',
    setUp: async ({ servers, address }) => {
      await servers.writeFile('/etc/keepalived/keepalived.conf', formatKeepalivedConfiguration(address));
      await servers.executeOnAll('systemctl enable --now haproxy keepalived');
    },
    waitUntilWhole: site =>
      site.waitOnServers(`systemctl -q is-active keepalived &&
        journalctl -b -u keepalived | grep Entering | tail -n 1 | grep -qE 'BACKUP|MASTER'`),
    switchOver: ({ hosts }, { from }) => hosts.execute(from, 'systemctl restart keepalived'),
  },
  'pacemaker-ts': {
    unit: 'corosync',
    setUp: async site => {
      await site.createCluster();
      await site.runRecipe();
    },
    waitUntilWhole: site => site.waitForCluster(),
    switchOver: ({ hosts }, { to }) => hosts.execute(to, `crm resource switchover proxy-ip ${to} </dev/null`),
  },
};
