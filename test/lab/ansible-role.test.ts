/**
 * The role ha_cluster of linux-system-roles, with its package steps. `HA_CLUSTER_ROLE` names a clone of it. Ansible needs the
 * collection community.general.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const ROLE = process.env.HA_CLUSTER_ROLE ?? '$HA_CLUSTER_ROLE';

/** The role has no variables for Debian. These are its lists for RHEL, with Debian's names. */
const PACKAGE_VARIABLES = {
  __ha_cluster_role_essential_packages: ['pcs', 'openssl'],
  __ha_cluster_fullstack_node_packages: ['corosync', 'resource-agents', 'pacemaker'],
  __ha_cluster_fence_agent_packages_default: ['fence-agents'],
  __ha_cluster_cloud_agents_packages: {},
  __ha_cluster_qnet_node_packages: ['corosync-qnetd'],
  __ha_cluster_qdevice_node_packages: ['corosync-qdevice'],
  __ha_cluster_sbd_packages: ['sbd'],
  __ha_cluster_services: ['corosync', 'corosync-qdevice', 'pacemaker'],
};

const CLUSTER_VARIABLES = {
  ha_cluster_hacluster_password: 'only-in-the-lab',
  ha_cluster_totem: { options: [{ name: 'token', value: 10_000 }] },
  ha_cluster_resource_primitives: [
    { id: 'power', agent: 'stonith:fence_lab' },
    { id: 'mail', agent: 'ocf:pacemaker:Dummy' },
  ],
};

const READ_STATE = `systemctl show -P InvocationID corosync pacemaker pacemaker-execd
grep -E ' (start|stop) of ' /var/log/pacemaker/pacemaker.log | grep -v will; dpkg-query -W pacemaker pacemaker-ts`;

testOnHosts(
  'the role ha_cluster runs twice: the package stays, and the second run restarts nothing of the cluster',
  2,
  async (hosts, context) => {
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}; systemctl start dbus`);
    const write = (name: string, content: string) => {
      writeFileSync(join(hosts.sharedFolder, name), content, { mode: 0o755 });
      return join(hosts.sharedFolder, name);
    };
    // In the place of ssh, whose last two arguments are the host and the command.
    const ssh = write(
      'ssh',
      `#!/bin/bash\nexec ${hosts.formatCommand()} exec "\${@: -2:1}" sh -c "\${@: -1}"\n`,
    );
    const vars = {
      ...PACKAGE_VARIABLES,
      ...CLUSTER_VARIABLES,
      ansible_ssh_executable: ssh,
      ansible_ssh_transfer_method: 'piped',
      ansible_pipelining: true,
      ansible_python_interpreter: '/usr/bin/python3',
      // The role's scripts use pipefail, which Debian's sh lacks.
      ansible_shell_executable: '/bin/bash',
    };
    const playbook = write('playbook.json', JSON.stringify([{ hosts: 'all', vars, roles: [ROLE] }]));
    const runRole = async () => {
      const words = ['--inventory', `${hosts.names.join(',')},`, playbook];
      const running = promisify(execFile)('ansible-playbook', words, {
        env: { ...process.env, LC_ALL: 'C.UTF-8' },
      });
      const { stdout } = await running.catch(error =>
        assert.fail(`${error.stdout.slice(-3000)}${error.stderr}`),
      );
      const tasks = stdout.split(/^TASK /m).filter(task => /^changed: /m.test(task));
      context.diagnostic(`changed: ${tasks.map(task => /: (.*)\]/.exec(task)?.[1]).join('; ')}`);
      await hosts.execute('node1', 'crm_resource --wait --timeout 120s');
    };

    await runRole();
    assert.match(await hosts.execute('node1', 'crm_resource --locate -r mail'), /is running on/);
    const before = await hosts.executeOnAll(READ_STATE);
    for (const state of before) assert.match(state, /^pacemaker\t\S+\+ts\npacemaker-ts\t\S+\n/m);
    assert.match(before.join(''), / start of mail: ok/);
    await runRole();
    assert.deepEqual(await hosts.executeOnAll(READ_STATE), before);
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [ROLE, '/usr/bin/ansible-playbook', '/usr/sbin/pcs', '/usr/bin/xmllint'],
);
