/** The set-up on hosts with the rules of a company: the real sshd with the algorithms of FIPS, firewalld and ufw. */

import assert from 'node:assert/strict';
import { downloadWithDependencies } from './debian-packages.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const FIPS = `echo PubkeyAcceptedAlgorithms ecdsa-sha2-nistp256,rsa-sha2-256,rsa-sha2-512 >/etc/ssh/sshd_config.d/policy.conf
sed -i /pam_systemd/d /etc/pam.d/common-session; mkdir -p -m 700 /root/.ssh; rm -f /root/.ssh/id_*; systemctl restart ssh`;

/** The interface is not in the default zone, and one rule is not permanent. */
const FIREWALLD = `systemctl start firewalld; firewall-cmd --zone=internal --change-interface=eth0; firewall-cmd --zone=internal --add-port=8080/tcp`;
const UFW = 'ufw logging off; ufw allow 22/tcp; ufw --force enable';

const HARDENING = '-p MemoryDenyWriteExecute=yes -p CapabilityBoundingSet= -p ProtectSystem=strict';

testOnHosts(
  'init and join pass firewalld, ufw and an sshd that refuses Ed25519; the tools work in a hardened unit',
  3,
  async hosts => {
    const run = (host: string, command: string) => hosts.execute(host, `set -e; exec 2>&1\n${command}`);
    const install = (name: string) =>
      `dpkg -i ${downloadWithDependencies([name], hosts.sharedFolder).join(' ')}`;
    const createKey = (host: string, type: string) =>
      run(host, `ssh-keygen -q -t ${type} -N '' -f /root/.ssh/id_${type}; cat /root/.ssh/id_${type}.pub`);
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}\n${FIPS}`);
    await Promise.all([
      run('node1', `${install('firewalld')}\n${FIREWALLD}`),
      ...['node2', 'node3'].map(host => run(host, `${install('ufw')}\n${UFW}`)),
    ]);
    await hosts.writeFile(
      '/root/.ssh/authorized_keys',
      (await createKey('node1', 'ecdsa')) + (await createKey('node3', 'ecdsa')),
    );
    await createKey('node2', 'ed25519');

    assert.doesNotMatch(
      await run('node1', 'crm cluster init -y -i eth0 -N node2 --qnetd-hostname node3'),
      /cannot log in/,
    );
    assert.equal(await run('node2', 'crm cluster run hostname node1'), 'OK: [node1]\nnode1\n');
    assert.match(
      await run('node1', 'firewall-cmd --zone=internal --list-all'),
      /high-availability.*8080\/tcp/s,
    );
    await run('node1', 'firewall-cmd --permanent --zone=internal --query-service=high-availability');
    assert.match(await run('node2', 'ufw status'), /5405:5412\/udp +ALLOW/);
    assert.match(await run('node3', 'ufw status'), /5403\/tcp +ALLOW/);

    await run('node1', 'crm cluster remove -y --qdevice');
    await run('node3', 'ufw insert 1 reject proto tcp from 10.77.0.2 to any port 22');
    const output = await run('node3', 'crm cluster join -y -c node1');
    assert.deepEqual(output.match(/\w+ cannot log in to \w+/g), ['node2 cannot log in to node3']);
    assert.match(output, /Online: node1, node2, node3/);

    const runConfined = (command: string) =>
      run('node1', `systemd-run --quiet --pipe ${HARDENING} ${command} </dev/null`);
    assert.match(await runConfined('crm_mon -1'), /Current DC/);
    await runConfined('crm_ticket --ticket site --grant --force');
    assert.match(await runConfined('cibadmin --query'), /granted="true"/);
  },
  ['/usr/bin/corosync-qnetd'],
);
