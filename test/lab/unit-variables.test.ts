/** The variables of units with the real systemd, on a cluster node and on a remote node, and each place where one could show. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from './hosts.ts';
import { testWithRemotes } from './remote-cluster.ts';

/** Each line has the word `sesame`, and none looks like a password. */
const formatValue = (name: string): string =>
  ` ${name} "sesame" it's $HOME \${PATH} 100%n \`id\` \\n\\\r\n#sesame grüße 密码 \\\n\nsesame\t\n`;
const STORED = formatValue('stored');
const PLAIN = formatValue('plain');

/** Records its variables in a file, and prints them as a careless program does. */
const PROGRAM = `#!/bin/sh
printf '%s|%s|%s' "$STORED" "$PLAIN" "$WORKERS" >/var/tmp/$1
printf 'error: got %s\\n' "$STORED" "$PLAIN"
[ ! -e /var/tmp/broken ] || [ $1 = stop ] || exit 1
[ $1 != start ] || exec sleep infinity
`;
const UNIT = `[Service]
Type=exec
User=nobody
ExecStart=/usr/local/bin/mailer start
ExecStop=/usr/local/bin/mailer stop
`;

const CONFIGURATION = `primitive node2 ocf:pacemaker:remote
primitive mailer systemd:mailer params env-WORKERS=1 op monitor interval=2s meta target-role=Stopped
location home mailer 100: node1
role haclient-limit read xpath:/cib`;

const OUTLETS = [
  'crm export',
  'crm configure changes',
  'crm history story',
  'crm_mon -1 -rf --output-as=xml',
  'cibadmin --query --scope status',
  'crm --plan resource param mailer delete env-PLAIN',
];
const HOST_OUTLETS = [
  'ps -efww',
  'systemctl show mailer',
  'systemctl cat mailer',
  'grep -rha "" /var/log/pacemaker',
  'journalctl -a -u "pacemaker*" -u init.scope',
];
const WATCHER_OUTLETS = [
  'cibadmin --query',
  'crm configure show',
  'crm_resource -r mailer --get-parameter env-PLAIN',
  'crm_simulate --live-check --simulate',
  'crm resource log mailer',
  'grep -rs "" /run/systemd/system',
];

testWithRemotes(
  'the variables of a unit',
  { kind: 'ours', members: 1, remotes: 1 },
  async (cluster, context) => {
    const { hosts } = cluster;
    const run = (command: string): Promise<string> => hosts.execute('node1', command);
    const readRecord = (host: string, name: string): Promise<string> =>
      hosts.execute(host, `cat /var/tmp/${name}`).catch(() => '');
    const share = (name: string, text: string): string => {
      writeFileSync(join(hosts.sharedFolder, name), text);
      return join(hosts.sharedFolder, name);
    };
    const assertStarted = (host: string, stored = STORED): Promise<void> =>
      waitUntil(`the program on ${host} has its variables`, async () => {
        return (await readRecord(host, 'start')) === `${stored}|${PLAIN}|1`;
      });
    const assertHidden = async (host: string, command: string): Promise<void> => {
      const output = await hosts.execute(host, command);
      assert.deepEqual(output.match(/^.*sesame.*/gm), null, `${command} on ${host}`);
    };
    const assertMaskedLog = async (host: string): Promise<void> => {
      const log = await run(`crm resource log mailer ${host}`);
      assert.match(log, /error: got +\*{6}/);
      assert.doesNotMatch(log, /sesame/);
    };

    await hosts.allowSsh();
    await hosts.writeFile('/usr/local/bin/mailer', PROGRAM);
    await hosts.writeFile('/etc/systemd/system/mailer.service', UNIT);
    await hosts.executeOnAll('chmod 755 /usr/local/bin/mailer; systemctl daemon-reload');
    await run('useradd --create-home --groups haclient watcher');
    await cluster.configure(CONFIGURATION);
    await cluster.waitForNodes('node2');

    await cluster.check(context, 'a secret that would not arrive is refused', async () => {
      await assert.rejects(run('crm resource secret mailer set STORED x'), /name it env-STORED/);
      const file = share('stored', STORED);
      await assert.rejects(
        run(`cibsecret set mailer env-STORED <${file} >&2`),
        /--whole-input keeps them all/,
      );
      await assert.rejects(
        run(`printf 'a\\0b' | cibsecret --whole-input set mailer env-STORED >&2`),
        /a character that no variable can hold/,
      );
    });

    await cluster.check(context, 'each value arrives byte for byte', async () => {
      await run(`crm resource secret mailer set env-STORED first
      cibsecret --whole-input set mailer env-STORED <${share('stored', STORED)}`);
      // The dot keeps the last line break.
      await run(
        `value=$(cat ${share('plain', PLAIN)}; echo .); crm_resource -r mailer -p env-PLAIN -v "\${value%.}"`,
      );
      await run('crm -w resource start mailer');
      await assertStarted('node1');
      assert.doesNotMatch(await run('crm cluster health 2>&1 || true'), /sesame|damaged|mailer.* missing/);
    });

    await cluster.check(context, 'the stop command has them, and a remote node gets them', async () => {
      await run('crm -w resource move mailer node2');
      assert.equal(await readRecord('node1', 'stop'), `${STORED}|${PLAIN}|1`);
      assert.equal(await run('find /run/systemd/system -type f -path "*mailer*"'), '');
      await assertStarted('node2');
      await assertMaskedLog('node1');
      await assertMaskedLog('node2');
    });

    await cluster.check(context, 'a failure names its exit status, and no value', async () => {
      await hosts.execute('node2', 'touch /var/tmp/broken; systemctl restart mailer || true');
      await waitUntil('the failure is recorded', async () => (await cluster.readFailures()).length > 0);
      assert.match(await run('crm_mon -1 -rf'), /with exit status 1/);
      await hosts.execute('node2', 'rm /var/tmp/broken');
      await assertHidden('node1', 'cibadmin --query --scope status');
      await run('crm resource clear mailer; crm resource cleanup mailer; crm_resource --wait');
      await assertMaskedLog('node2');
    });

    await cluster.check(context, 'no outlet has a value', async () => {
      for (const command of OUTLETS) await assertHidden('node1', `${command} 2>&1`);
      for (const host of hosts.names) for (const command of HOST_OUTLETS) await assertHidden(host, command);
      for (const command of WATCHER_OUTLETS)
        await assertHidden('node1', `runuser -l watcher -c 'PATH=$PATH:/usr/sbin; ${command}' 2>&1 || true`);

      await run(`crm_report --from '1 hour ago' --as-directory /root/report`);
      assert.match(await run('cat /root/report/node1/journal.log'), /error: got/);
      await assertHidden(
        'node1',
        'grep -ra "" /root/report; find /root/report -name "*.bz2" -exec bzcat {} +',
      );
    });

    await cluster.check(
      context,
      'a new secret restarts nothing, until the command that it names',
      async () => {
        const readProcess = (): Promise<string> => run('systemctl show -P MainPID mailer');
        const process = await readProcess();
        const output = await run('crm resource secret mailer set env-STORED second; crm_resource --wait');
        assert.match(output, /"crm service deploy mailer true" applies the new one/);
        assert.equal(await readProcess(), process);

        await run('crm resource restart mailer');
        await assertStarted('node1', 'second');
      },
    );

    await cluster.check(context, 'stash keeps a value exactly, and a deleted variable is gone', async () => {
      await run('cibsecret stash mailer env-PLAIN');
      assert.equal(await run('cibsecret get mailer env-PLAIN'), `${PLAIN}\n`);
      await run(
        `for name in STORED PLAIN WORKERS; do cibsecret delete mailer env-$name; done; crm_resource --wait`,
      );
      await waitUntil('no variable is left', async () => (await readRecord('node1', 'start')) === '||');
    });

    await cluster.check(context, 'the job of a timer gets them', async () => {
      await hosts.writeFile(
        '/etc/systemd/system/job.service',
        '[Service]\nExecStart=/usr/local/bin/mailer job\n',
      );
      await hosts.writeFile(
        '/etc/systemd/system/often.timer',
        '[Timer]\nOnCalendar=*:*:0/2\nAccuracySec=1ms\nUnit=job.service\n',
      );
      await cluster.configure(
        'primitive often systemd:often.timer params env-WORKERS=7\nlocation here often inf: node1',
      );
      await waitUntil('the job has run', async () => (await readRecord('node1', 'job')) === '||7');
      await run('crm -w resource stop often');
      assert.equal(await run('systemctl show -P EnvironmentFiles job.service'), '');
    });
  },
);
