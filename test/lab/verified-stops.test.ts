/** Agents that are wrong while the host changes, on a cluster node and on a remote node. The hosts are the judge. */
import assert from 'node:assert/strict';
import { testWithRemotes } from './remote-cluster.ts';

const AGENT = '/usr/lib/ocf/resource.d/lab/Careless';
/** Its monitor and its stop believe a file, as those of `mysql` do. `hidden` escapes as after `su -`. `site` has a job. */
const CARELESS = `#!/bin/bash
file=/run/$OCF_RESOURCE_INSTANCE.id
case $1 in
  meta-data) echo '<resource-agent name="Careless"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start)
    [[ $OCF_RESOURCE_INSTANCE != hidden* ]] || ulimit -S -x unlimited
    [[ $OCF_RESOURCE_INSTANCE != site* ]] || job="(trap '' TERM; exec setsid sleep 7770) &"
    setsid -f env -i sh -c "$job echo \\$\\$ >$file; exec sleep 7777" >/dev/null 2>&1
    until [ -s $file ]; do sleep 0.05; done ;;
  stop)
    [ ! -e $file ] || { kill $(cat $file); rm $file; }
    [ ! -e $file.late ] || mv $file.late $file ;;
  monitor) [ -e $file ] || exit 7 ;;
  *) exit 3 ;;
esac
`;
const UNITS = {
  leaky: '[Service]\nExecStart=/bin/sh -c "sleep 7774 & exec sleep 7773"\nKillMode=process\n',
  limited: '[Unit]\nStartLimitBurst=2\nStartLimitIntervalSec=1h\n[Service]\nExecStart=/bin/sleep 7772\n',
};
const SSHD = '/usr/sbin/sshd -o ListenAddress=127.0.0.1:2222 -o PidFile=/run/door.id';
const HOSTS = ['node1', 'node2'];
const LOG = '/var/log/pacemaker/pacemaker.log';

const formatService = (name, host, agent) =>
  `primitive ${name}-${host} ${agent} op monitor interval=1h timeout=60s op stop timeout=60s interval=0
location ${name}-${host}-location ${name}-${host} resource-discovery=exclusive inf: ${host}`;

const formatServices = host =>
  Object.entries({
    db: 'ocf:lab:Careless',
    lost: 'ocf:lab:Careless',
    site: 'ocf:lab:Careless',
    hidden: 'ocf:lab:Careless',
    address: `ocf:heartbeat:IPaddr2 params ip=10.77.9.10${host.at(-1)}`,
    leaky: 'systemd:leaky',
  }).map(([name, agent]) => formatService(name, host, agent));

testWithRemotes('verified stops', { kind: 'ours', members: 1, remotes: 1 }, async (cluster, context) => {
  const { hosts } = cluster;
  const until = (host, command) => cluster.waitFor(command, () => hosts.succeeds(host, command));
  const run = command => hosts.execute('node1', command);
  await hosts.writeFile(AGENT, CARELESS);
  for (const [name, text] of Object.entries(UNITS))
    await hosts.writeFile(`/etc/systemd/system/${name}.service`, text);
  await hosts.executeOnAll(`chmod +x ${AGENT}; systemctl daemon-reload; ip link add front type veth peer name port
    ip address add 10.77.9.1/24 dev front; ip link set port up; ip link set front up
    ip link add spare type bridge; for i in 1 2; do ip address add 10.77.9.10$i/32 dev spare; done`);
  await cluster.configure(`rsc_defaults verify-stop=true
primitive node2 ocf:pacemaker:remote op monitor interval=30s
${HOSTS.flatMap(formatServices).join('\n')}`);
  await cluster.waitForNodes('node2');
  await cluster.settle();

  await cluster.check(context, 'the health names the services that cannot be found', async () => {
    const notes = (await run('crm_mon -1 --include=health')).match(
      /(?<=verify-stop finds no .* of )\S+(?= on)/g,
    );
    assert.deepEqual(notes, ['hidden-node1', 'hidden-node2']);
  });

  const stop = (id: string) => run(`crm_resource -r ${id} --meta -p target-role -v Stopped`);
  const saveId = (id: string) => `cp /run/${id}.id /run/away`;
  for (const host of HOSTS) {
    for (const { name, title, fault = ':', steps, result } of [
      {
        name: 'db',
        title: 'the repeated stop ends a server whose file is late',
        fault: `${saveId(`db-${host}`)}; mv /run/db-${host}.id /run/db-${host}.id.late`,
        steps: ['is repeated'],
        result: '! kill -0 $(cat /run/away)',
      },
      {
        name: 'lost',
        title: 'SIGTERM ends a server that its agent cannot find',
        fault: `${saveId(`lost-${host}`)}; rm /run/lost-${host}.id`,
        steps: ['is repeated', 'sends SIGTERM'],
        result: '! kill -0 $(cat /run/away)',
      },
      {
        name: 'site',
        title: 'SIGKILL ends a job that outlives its server',
        steps: ['sends SIGTERM', 'has killed'],
        result: `! pgrep -fx 'sleep 7770'`,
      },
      {
        name: 'leaky',
        title: 'a job of a unit with KillMode=process stays',
        steps: [],
        result: `pgrep -fx 'sleep 7774'`,
      },
    ])
      await cluster.check(context, `${host}: ${title}`, async () => {
        await hosts.execute(host, fault);
        await stop(`${name}-${host}`);
        await until(host, `grep 'stop of ${name}-${host}: ok' ${LOG}`);
        await cluster.settle();
        const log = await hosts.execute(host, `grep 'stop of ${name}-${host}' ${LOG}`);
        assert.deepEqual(log.match(/is repeated|sends SIGTERM|has killed/g) ?? [], steps);
        assert.deepEqual([await hosts.succeeds(host, result), await cluster.readFailures()], [true, []]);
      });

    await cluster.check(
      context,
      `${host}: a stop deletes the address on its lost link, not on a second one`,
      async () => {
        const hasAddress = (link: string) =>
          hosts.succeeds(host, `ip address show ${link} | grep 10.77.9.10`);
        await hosts.execute(host, 'ip link set front down');
        await stop(`address-${host}`);
        await until(host, `grep 'stop of address-${host}: ok' ${LOG}`);
        await hosts.execute(host, 'ip link set front up');
        await cluster.settle();
        assert.deepEqual(
          [await hasAddress('front'), await hasAddress('spare'), await cluster.readFailures()],
          [false, true, []],
        );
      },
    );
  }

  await cluster.check(
    context,
    'only starts by hand use up the start limit, and the reason names it',
    async () => {
      const start = 'crm_resource --force-start --class systemd --agent limited 2>&1';
      const crash =
        'systemctl kill -s KILL limited; until systemctl -q is-failed limited; do sleep 0.1; done';
      for (let i = 0; i < 3; i += 1) await run(`${start} && { ${crash}; }`);
      for (let i = 0; i < 2; i += 1) await run(`systemctl start limited && { ${crash}; }`);
      assert.match(await run(`${start} || true`), /limited.service has reached the start limit/);
    },
  );

  for (const pam of ['yes', 'no'])
    await cluster.check(context, `the kill of an sshd with UsePAM=${pam} spares its logins`, async () => {
      const door = CARELESS.replace(/setsid -f.*/, `${SSHD} -o UsePAM=${pam}`).replace(
        /^file=.*/m,
        'file=/run/door.id',
      );
      await hosts.writeFile(`${AGENT}-${pam}`, door);
      await run(`chmod +x ${AGENT}-${pam}; mkdir -p /run/sshd /root/.ssh; rm -f /run/key /run/nologin
        ssh-keygen -q -t ed25519 -N '' -f /run/key; cat /run/key.pub >>/root/.ssh/authorized_keys`);
      await cluster.configure(formatService(`door-${pam}`, 'node1', `ocf:lab:Careless-${pam}`));
      await until('node1', 'test -s /run/door.id');
      await cluster.settle();
      await run(
        `ssh -f -i /run/key -o StrictHostKeyChecking=no -p 2222 127.0.0.1 'exec -a login-${pam} sleep 7771' >/dev/null 2>&1`,
      );
      await until('node1', `pgrep -f ^login-${pam}`);
      assert.match(await run(`crm_resource -r door-${pam}-node1 --force-kill`), /^Killed \d+ \(sshd\)\n$/);
      await run(`crm resource stop door-${pam}-node1`);
      await cluster.settle();
      assert.deepEqual(
        [await hosts.succeeds('node1', `pgrep -f ^login-${pam}`), await cluster.readFailures()],
        [true, []],
      );
    });

  await cluster.check(context, 'neither an OOM kill nor needrestart ends a unit with services', async () => {
    for (const [host, unit] of [
      ['node1', 'pacemaker-execd'],
      ['node2', 'pacemaker_remote'],
    ]) {
      assert.equal(await hosts.execute(host, `systemctl show -P OOMPolicy ${unit}`), 'continue\n');
      const rules = `do $_ for </etc/needrestart/conf.d/pacemaker*.conf>; %rules = %{$nrconf{override_rc}}`;
      const query = `perl -e '${rules}; print @rules{grep { "${unit}.service" =~ $_ } keys %rules}'`;
      assert.equal(await hosts.execute(host, query), '0');
    }
  });

  await cluster.check(context, 'the health names a limit that the agents do not get', async () => {
    await hosts.writeFile('/etc/systemd/system/pacemaker.service.d/db.conf', '[Service]\nLimitNOFILE=3000\n');
    assert.match(await run('crm cluster health 2>&1 || true'), /do not get LimitNOFILE= from \S+db.conf/);
  });

  await cluster.check(context, 'an address that stays until the timeout gets its node fenced', async () => {
    // The executor deletes no address of an unknown agent.
    await hosts.executeOnAll('ln -s ../heartbeat/IPaddr2 /usr/lib/ocf/resource.d/lab/Address');
    await cluster.configure(
      formatService('stuck', 'node2', 'ocf:lab:Address params ip=10.77.9.200').replace(
        'stop timeout=60s',
        'stop timeout=5s',
      ),
    );
    await until('node2', 'ip address | grep 10.77.9.200');
    await cluster.settle();
    const events = cluster.watch();
    await hosts.execute('node2', 'ip link set front down');
    await stop('stuck-node2');
    await cluster.waitForFencing('node2', events);
  });
});
