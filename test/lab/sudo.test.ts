/** Hosts as companies run them: root cannot log in, and the administrators have sudo, and zsh with a greeting. */

import assert from 'node:assert/strict';
import { quoteForShell } from '../../src/system/ssh/host-command.ts';
import { runFirstGuide, runPageOnNodes } from './guide-pages.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** Only node1 and node4 have the private key of alice. That of bob is in no home folder. */
const formatPreparation = (keys: string): string => `set -e
echo 'PermitRootLogin no' >/etc/ssh/sshd_config.d/company.conf
sed -i /pam_systemd/d /etc/pam.d/common-session
for user in alice bob; do
  useradd --create-home --shell /bin/zsh --password '*' $user
  echo "$user ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/$user
  mkdir -m 700 /home/$user/.ssh
  printf %s "$(cat ${keys}/$user.pub)" >/home/$user/.ssh/authorized_keys
  echo 'echo Welcome; echo This host is monitored >&2' >/home/$user/.zshenv
  case $user@$(hostname) in alice@node[14]) cp ${keys}/alice /home/alice/.ssh/id_ed25519 ;; esac
  chown -R $user: /home/$user
done
systemctl enable --now ssh`;

testOnHosts(
  'the first guide, a roll and a backup work without the login of root',
  4,
  async (hosts, context) => {
    const keys = hosts.sharedFolder;
    await hosts.execute(
      'node1',
      `for user in alice bob; do ssh-keygen -q -t ed25519 -N '' -f ${keys}/$user; done`,
    );
    await hosts.executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}\n${formatPreparation(keys)}`);
    const sudo = (host: string, command: string): Promise<string> => {
      const line = command.replace(/(-N|-c|--qnetd-hostname) node/g, '$1 alice@node');
      return hosts.execute(host, `runuser -u alice -- sudo sh -c ${quoteForShell(line)}`);
    };

    await runFirstGuide(hosts, sudo);
    await runPageOnNodes(hosts, sudo);

    await context.test(
      'the history has the name of the person, also for a tool on another node',
      async () => {
        await sudo('node1', 'crm cluster run "crm_attribute --name cluster-delay --update 61s" node2');
        await waitUntil('the change is recorded', () =>
          hosts.succeeds('node3', 'crm history events | grep cluster-delay'),
        );
        const events = await sudo('node3', 'crm history events');
        assert.match(events, /alice \(crm on node1\)/);
        assert.match(events, /alice \(crm_attribute on node2\)/);
      },
    );

    await context.test(
      'a secret, a report and a backup reach all nodes, the backup also from a job of root',
      async () => {
        await sudo('node2', 'cibsecret set fence-node1 password sesame && crm cluster backup /root/first');
        await hosts.execute('node3', 'grep -r sesame /var/lib/pacemaker/lrm/secrets');
        assert.doesNotMatch(await hosts.execute('node3', 'crm cluster backup /root/nightly 2>&1'), /WARNING/);
        const files = await sudo(
          'node2',
          'cd /root && crm_report -f "1 hour ago" case && tar -tf case.tar.*',
        );
        assert.match(files, /node3\/cib.xml/);
      },
    );

    await context.test('a roll patches all hosts, its own too', async () => {
      await sudo('node1', `crm cluster roll 'id -u >/var/patched' || [ $? = 3 ]`);
      await sudo('node2', 'crm cluster roll --wait');
      assert.deepEqual(await hosts.selectFirst(3).executeOnAll('cat /var/patched'), ['0\n', '0\n', '0\n']);
    });

    await context.test('no command has tried the login of root', async () => {
      // From OpenSSH 9.8 on, other programs than sshd log the logins.
      const logs = await hosts.executeOnAll('journalctl --merge -t sshd -t sshd-session -t sshd-auth -o cat');
      assert.match(logs.join(), /Accepted publickey for alice/);
      assert.doesNotMatch(logs.join(), /user root|for root|ROOT LOGIN/);
    });

    await context.test(
      'a colleague needs only the key in an agent, and a sudo that asks is reported',
      async () => {
        await hosts.executeOnAll('rm /home/alice/.ssh/authorized_keys');
        const script = `ssh-add -q - && sudo --preserve-env=SSH_AUTH_SOCK crm cluster run "id -u" node2`;
        const run = () =>
          hosts.execute('node1', `runuser -u bob -- ssh-agent sh -c '${script}' <${keys}/bob`);
        assert.equal(await run(), 'OK: [node2]\n0\n');
        await hosts.execute('node2', 'sed -i s/NOPASSWD:// /etc/sudoers.d/bob');
        await assert.rejects(run(), /node2 needs sudo without a password/);
      },
    );
  },
  ['/usr/sbin/nginx', '/usr/bin/corosync-qnetd', '/usr/bin/sudo', '/bin/zsh'],
);
