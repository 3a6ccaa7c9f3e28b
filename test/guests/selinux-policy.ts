/** Gives the guests a policy of SELinux: Debian's, or the one that is installed under the folder `SELINUX_POLICY_ROOT`. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInRoot } from './image.ts';

/** It has etc/selinux and var/lib/selinux with a policy of Fedora's family. */
const OTHER_POLICY = process.env.SELINUX_POLICY_ROOT;

export const DOMAINS = OTHER_POLICY
  ? { daemon: 'cluster_t', sbd: 'sbd_t' }
  : { daemon: 'pacemaker_t', sbd: 'initrc_t' };

/** The others are for programs that do not run here. With them, a guest would compile the policy for many minutes. */
const DEBIAN_MODULES =
  'base apache apt clock corosync cron getty hostname iptables lvm mta netutils pacemaker rpc rpcbind ssh staff su sudo unconfined unprivuser xdg xserver'.split(
    ' ',
  );

/** Debian's policy lacks these rights for Pacemaker, too. */
const DEBIAN_RULES = `(typepermissive corosync_t)
; For the fence agent of the guests.
(allow pacemaker_t port_type (tcp_socket (name_connect)))
`;

/** The scripts of the package get the domain that they would have with rpm. */
const RULES_FOR_DPKG = `(typealias dpkg_script_t)
(typealiasactual dpkg_script_t rpm_script_t)
(allow rpm_script_t file_type (file (entrypoint)))
`;

/** The early boot of Debian is not the subject, and another distribution's policy does not fit it. */
const ENFORCING_UNIT = `[Unit]
Before=ssh.service corosync.service sbd.service pacemaker-execd.service pacemaker-web.service
[Service]
Type=oneshot
ExecStart=setenforce 1
[Install]
WantedBy=multi-user.target
`;

function adaptDebianPolicy(root: string): void {
  const store = join(root, 'var/lib/selinux/default/active');
  const unused = readdirSync(join(store, 'modules/100')).filter(name => !DEBIAN_MODULES.includes(name));
  writeFileSync(join(store, 'booleans.local'), 'pacemaker_startstop_all_services=1\n');
  writeFileSync(join(root, 'root/guests.cil'), DEBIAN_RULES);
  runInRoot(root, `semodule -n -i /root/guests.cil -X 100 -r ${unused.join(' ')}`);
}

function copyPolicy(source: string, root: string): void {
  execFileSync('cp', ['-a', join(source, 'etc'), join(source, 'var'), root]);
  writeFileSync(join(root, 'root/guests.cil'), RULES_FOR_DPKG);
  runInRoot(root, 'semodule -n -i /root/guests.cil');
}

/** Labels the files, so it comes after all other changes. */
export function installPolicy(root: string): void {
  if (OTHER_POLICY) copyPolicy(OTHER_POLICY, root);
  else adaptDebianPolicy(root);
  writeFileSync(join(root, 'etc/systemd/system/enforce.service'), ENFORCING_UNIT);
  runInRoot(root, 'systemctl enable enforce; rm -f /.autorelabel');
  const name = /(?<=^SELINUXTYPE=).*/m.exec(readFileSync(join(root, 'etc/selinux/config'), 'utf8'))?.[0];
  const contexts = join(root, `etc/selinux/${name}/contexts/files/file_contexts`);
  execFileSync('setfiles', ['-m', '-F', '-r', root, contexts, root], { stdio: 'pipe' });
}
