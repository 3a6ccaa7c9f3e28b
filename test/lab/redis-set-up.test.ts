/** `crm script run redis` on hosts with Debian's settings, and with keys. */
import assert from 'node:assert/strict';
import {
  createPair,
  expectRefusal,
  findOther,
  followRemedies,
  installHalts,
  killAtPoint,
  listRemedies,
} from './database-set-up.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { runCommand } from './shop.ts';

const KEY_COUNT = 2000;
const FILE = '/etc/redis/redis.conf';
const SET_UP = 'crm script run redis ip=10.77.0.101';
const CLI = 'REDISCLI_AUTH=secret timeout 10 redis-cli 2>/dev/null';
const OPEN = `printf '%s\\n' 'bind *' 'requirepass secret' 'repl-diskless-sync-delay 0' >> ${FILE}`;
const STATE = `find /etc/redis /var/lib/redis* -type f | sort | xargs md5sum; systemctl show -p MainPID,UnitFileState redis-server`;

const DEPENDENT_UNIT =
  '[Unit]\nWants=redis-server.service\n[Service]\nExecStart=true\n[Install]\nWantedBy=multi-user.target\n';

const refuse = (hosts: Hosts, command: string, reason: RegExp): Promise<string> =>
  expectRefusal(hosts, command, { reason, stateCommand: STATE });

const addKeys = (hosts: Hosts, node: string, count = KEY_COUNT): Promise<string> =>
  hosts.execute(node, `seq -f 'set ${node}-%.0f value' ${count} | ${CLI} >/dev/null`);

const deleteService = (hosts: Hosts): Promise<string> =>
  hosts.execute('node1', 'crm --force configure delete redis-ip redis redis-server && crm_resource --wait');

/** Both hosts are as after the installation, with these further commands before the start of the unit. */
async function reset(hosts: Hosts, change = 'true'): Promise<void> {
  if (await hosts.succeeds('node1', 'crm_resource -r redis --query-xml')) await deleteService(hosts);
  await hosts.execute('node1', 'crm_attribute -n redis-server_COPIES_REPL_INFO -D');
  await hosts.executeOnAll(`set -e; systemctl stop redis-server; systemctl reset-failed
    [ -e /root/redis.conf ] || cp ${FILE} /root; cat /root/redis.conf > ${FILE}
    rm -rf /var/lib/redis/* /var/lib/redis.* ${FILE}.pacemaker; ${change}; systemctl -q enable --now redis-server`);
}

async function expectKeys(hosts: Hosts, count = KEY_COUNT): Promise<void> {
  assert.equal(Number(await hosts.execute('node1', `${CLI} -h 10.77.0.101 dbsize`)), count);
  assert.deepEqual((await hosts.executeOnAll(`${CLI} dbsize`)).map(Number), [count, count]);
}

const countKept = async (hosts: Hosts, node: string): Promise<number> =>
  Number(
    /(\d+) keys read/.exec(
      await hosts.execute(node, 'redis-check-rdb /var/lib/redis.replaced-1/dump.rdb'),
    )?.[1],
  );

testOnHosts(
  'the set-up of Redis serves the keys, or refuses',
  2,
  async (hosts, context) => {
    await createPair(hosts);

    for (const source of hosts.names)
      await context.test(`a running server with stock settings and keys on ${source}`, async () => {
        await reset(hosts);
        await addKeys(hosts, source);
        const output = await refuse(hosts, SET_UP, new RegExp(`has keys on ${source},.*"primary=${source}"`));
        assert.match(output, /'requirepass [\w-]{24}'/);
        await followRemedies(hosts, output.replace(/(?<=requirepass )[\w-]{24}/g, 'secret'), 'printf');
        await refuse(
          hosts,
          `crm --force script run redis ip=10.77.0.101 primary=${findOther(source)}`,
          /would overwrite/,
        );

        const before = await hosts.executeOnAll(STATE);
        console.log(await hosts.execute('node1', `crm script verify redis ip=10.77.0.101 primary=${source}`));
        await hosts.execute('node1', `${SET_UP} primary=${source} --plan`);
        assert.deepEqual(await hosts.executeOnAll(STATE), before);

        console.log(await hosts.execute('node1', `${SET_UP} primary=${source}`));
        await expectKeys(hosts);
        assert.deepEqual(await hosts.executeOnAll('systemctl is-enabled redis-server || true'), [
          'disabled\n',
          'disabled\n',
        ]);
      });

    await context.test('a replicated key survives a crash of the primary', async () => {
      assert.equal(
        await hosts.execute('node2', `printf 'set order paid\\nwait 1 5000\\n' | ${CLI}`),
        'OK\n1\n',
      );
      await hosts.execute('node2', 'kill -9 $(cat /run/redis/redis-server.pid)');
      await waitUntil('the crash is noticed', () => hosts.succeeds('node1', 'crm_mon -1 | grep Failed'));
      await hosts.execute('node1', 'crm_resource --wait; crm resource cleanup redis');
      const isListed = () =>
        hosts.succeeds('node1', 'sleep 6; crm_mon -1 -A | grep "redis-server-state.*: replica"');
      await waitUntil('the primary has listed its replica', isListed, 180_000);
      await expectKeys(hosts, KEY_COUNT + 1);
    });

    await context.test(
      'the first command is harmless later, also after a switchover and a deletion',
      async () => {
        const first = `${SET_UP} primary=node2 replace=node1`;
        await hosts.execute('node1', 'crm resource switchover redis node1 && crm_resource --wait');
        const pids = await hosts.executeOnAll('pidof -s redis-server');
        assert.match(await hosts.execute('node1', first), /exists already/);
        assert.deepEqual(await hosts.executeOnAll('pidof -s redis-server'), pids);

        await deleteService(hosts);
        const output = await refuse(hosts, first, /node1 was the last primary/);
        await hosts.execute('node1', `${SET_UP} ${listRemedies(output, 'primary=')[0]?.[1]}`);
        await expectKeys(hosts, KEY_COUNT + 1);

        await deleteService(hosts);
        await followRemedies(
          hosts,
          await refuse(hosts, first, /node1 was the last primary/),
          'crm_attribute',
        );
        await hosts.execute('node1', first);
        await expectKeys(hosts, KEY_COUNT + 1);
      },
    );

    for (const [source, setting] of [
      ['node1', 'appendonly no'],
      ['node2', 'appendonly yes'],
    ] as const)
      await context.test(
        `a stopped server with a password, a dump and "${setting}" on ${source}`,
        async () => {
          await reset(hosts, OPEN);
          await addKeys(hosts, source);
          await hosts.executeOnAll(`systemctl stop redis-server; echo '${setting}' >> ${FILE}`);
          await refuse(hosts, SET_UP, new RegExp(`has keys on ${source}`));

          if (setting.endsWith('no')) {
            const output = await refuse(hosts, `${SET_UP} primary=${source}`, /in no append-only file/);
            await followRemedies(hosts, output, 'systemctl start');
          }
          await hosts.execute('node1', `${SET_UP} primary=${source}`);
          await expectKeys(hosts);
        },
      );

    await context.test('each further refusal names a command that helps', async () => {
      const plan = `${SET_UP} primary=node2 --plan`;
      await reset(hosts, OPEN);
      await addKeys(hosts, 'node2');
      await hosts.execute(
        'node2',
        `systemctl stop redis-server; echo 'appendonly yes' >> ${FILE}; systemctl start redis-server`,
      );
      await hosts.execute('node1', 'systemctl stop redis-server');
      await followRemedies(hosts, await refuse(hosts, plan, /runs without the keys/), 'cp -p');

      for (const [line, reason] of [
        ['requirepass other', /different passwords/],
        ['cluster-enabled yes', /has cluster-enabled/],
        ['port 0', /has the port 0/],
      ] as const) {
        await hosts.execute('node1', `echo '${line}' >> ${FILE}`);
        await refuse(hosts, plan, reason);
        await hosts.execute('node1', `sed -i '$d' ${FILE}`);
      }
      await hosts.execute(
        'node1',
        `printf '%s\\n' 'port 6380' 'requirepass "secret"' 'replicaof node2 6379' >> ${FILE}`,
      );
      await followRemedies(hosts, await refuse(hosts, plan, /has the port 6380/), 'printf');

      await hosts.execute('node1', `sed -i 's|^dir .*|dir ./|' ${FILE}`);
      const ofFolder = await refuse(hosts, plan, /dir is no absolute path/);
      await followRemedies(hosts, ofFolder.replace('FOLDER', '/var/lib/redis'), 'echo');

      await hosts.execute(
        'node1',
        'mkdir /var/lib/redis.replacing && mv /var/lib/redis/* /var/lib/redis.replacing',
      );
      await followRemedies(hosts, await refuse(hosts, plan, /an interrupted set-up/), 'mv -n');

      await hosts.writeFile('/etc/systemd/system/shop.service', DEPENDENT_UNIT);
      await hosts.execute('node1', 'systemctl enable shop');
      await refuse(hosts, plan, /node1: shop.service starts redis-server.service at boot/);
      await hosts.execute('node1', 'systemctl disable shop');

      await hosts.execute('node2', `${CLI} config set requirepass old`);
      const ofPassword = await refuse(hosts, plan, /running Redis has another password/);
      await followRemedies(hosts, ofPassword.replace('"redis-cli', '"echo old | redis-cli'), 'echo old');

      await hosts.execute('node1', `${SET_UP} primary=node2`);
      await expectKeys(hosts);
    });

    await context.test('replaced keys on a disk of their own are kept, too', async () => {
      await reset(hosts, `${OPEN}; mount -t tmpfs -o uid=$(id -u redis) none /var/lib/redis`);
      await addKeys(hosts, 'node1');
      await addKeys(hosts, 'node2', 7);

      await hosts.execute('node1', `${SET_UP} primary=node1 replace=node2`);
      await expectKeys(hosts);
      assert.equal(await countKept(hosts, 'node2'), 7);
    });

    await context.test(
      'a set-up that is killed at any point keeps the keys of both hosts, and can be repeated',
      async () => {
        const command = `${SET_UP} primary=node2 replace=node1`;
        await installHalts(hosts, { systemctl: 'disable*' });

        for (let point = 1, isKilled = true; isKilled; point += 1) {
          await reset(hosts, `${OPEN}; echo 'save ""' >> ${FILE}`);
          await hosts.execute('node1', 'crm configure property stop-all-resources=true');
          await addKeys(hosts, 'node1', 7);
          await addKeys(hosts, 'node2');

          isKilled = await killAtPoint(hosts, command, point);
          await hosts.execute('node1', command);
          assert.equal(await countKept(hosts, 'node1'), 7, `point ${point}`);
          const loaded = await hosts.execute(
            'node2',
            `systemctl start redis-server; ${CLI} dbsize; systemctl stop redis-server`,
          );
          assert.equal(Number(loaded), KEY_COUNT, `point ${point}`);
          assert.ok(isKilled || point > 7, `only ${point} points`);
        }

        await hosts.execute('node1', 'crm configure property stop-all-resources=false');
        const isServed = () =>
          hosts.succeeds('node1', `${CLI} -h 10.77.0.101 info replication | grep state=online`);
        await waitUntil('the primary has its replica', isServed, 180_000);
        await hosts.execute('node1', 'crm_resource --wait');
        await expectKeys(hosts);
      },
    );

    await context.test('a node that is down prevents only the first run', async () => {
      await hosts.execute('node2', 'crm cluster stop; systemctl stop ssh ssh.socket || true');
      assert.match(await hosts.execute('node1', SET_UP), /node2: not checked/);
      await deleteService(hosts);

      const { status, output } = await runCommand(hosts, 'node1', `${SET_UP} primary=node1 replace=node2`);
      assert.equal(status, 1);
      assert.match(output, /node2 is down, and its data would be replaced/);
    });
  },
  ['/usr/bin/redis-server'],
);
