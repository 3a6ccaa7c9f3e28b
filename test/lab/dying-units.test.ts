/** The decisions of `self-heal` for units: they follow from the CIB and from the results, whatever the file of a unit contains. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** Runs on node2, unless its second argument is `everywhere`. Its first argument is its end. */
const PROGRAM = `#!/bin/sh
[ "$(uname -n)$2" != node2 ] || exec sleep infinity
sleep \${LIFE:-1}
eval "$1"
`;
const run = (words: string) => `ExecStart=/usr/local/bin/shop ${words}`;
const OWN_UNITS = {
  failing: `${run('false')}\nPrivateTmp=yes\n[Unit]\nWants=network-online.target`,
  ending: run('true'),
  stopping: `${run('false')}\nExecStop=/bin/echo quit\nRestart=always\nRestartSec=5`,
  forking: 'Type=forking\nExecStart=sh -c "shop true &"',
  notifying:
    'Type=notify\nNotifyAccess=all\nExecStart=sh -c "sleep 3; systemd-notify --ready; exec shop false"',
  trapping: run('"trap : EXIT; false podman mount"'),
  chosen: `${run('false')}\nEnvironment=LIFE=4`,
  working: `${run('true')}\nEnvironment=LIFE=4`,
  broken: run('false everywhere'),
};

/** They differ in `Restart=`, `KillMode=`, their stop commands and their scripts. Each is copied, because the names of some are covered. */
const PACKAGE_UNITS = ['cron', 'haproxy', 'nginx', 'mariadb', 'redis-server', 'prometheus', 'rsync'];
const COPIES = PACKAGE_UNITS.map(name => `copy-${name}`);

/**
 * The program is replaced. So are the settings without which it could not run.
 * A refused start takes a second: the first attempt is on the node with the oldest failure, and the CIB has whole seconds.
 */
const REPLACEMENT = `[Unit]
ConditionPathExists=
[Service]
Type=exec
User=root
PIDFile=
NoExecPaths=
ExecStartPre=
ExecStartPre=+sh -c 'test ! -e /run/refuse || ! sleep 1'
ExecStartPost=
ExecStart=
${run('false')}
`;

const countTries = (name: string): string =>
  `[Unit]\nStartLimitBurst=0\n[Service]\nExecCondition=+sh -c 'echo >>/run/${name}.starts'\n`;

async function installUnits(hosts: Hosts): Promise<void> {
  const folder = '/etc/systemd/system';
  await hosts.writeFile('/usr/local/bin/shop', PROGRAM);
  for (const [name, text] of Object.entries(OWN_UNITS))
    await hosts.writeFile(`${folder}/${name}.service`, `${countTries(name)}${text}\n`);
  for (const name of PACKAGE_UNITS) {
    const copy = `${folder}/copy-${name}.service`;
    await hosts.executeOnAll(`cp /lib/systemd/system/${name}.service ${copy}; mkdir ${copy}.d`);
    await hosts.writeFile(`${copy}.d/lab.conf`, REPLACEMENT + countTries(`copy-${name}`));
  }
  await hosts.executeOnAll('chmod +x /usr/local/bin/shop; systemctl daemon-reload');
}

const define = (name: string): string =>
  `primitive ${name} systemd:${name} op monitor interval=2s timeout=100s${name === 'chosen' ? ' meta self-heal=true' : ''}
location ${name}-home ${name} 100: node1`;

testOnHosts(
  'self-heal decides on a unit by the CIB and by its results',
  2,
  async (hosts, context) => {
    await new Cluster(hosts).start(buildPresentPackage(hosts));
    await installUnits(hosts);
    const names = [...Object.keys(OWN_UNITS), ...COPIES];
    const crm = (words: string) => hosts.execute('node1', `/usr/bin/crm ${words}`);
    const countStarts = async (host: string, name: string) =>
      Number(await hosts.execute(host, `cat /run/${name}.starts 2>/dev/null | wc -l`));
    const awaitStarts = (host: string, name: string, count: number) =>
      waitUntil(
        `${name} has had ${count} starts on ${host}`,
        async () => (await countStarts(host, name)) >= count || wait(2000, false),
        240_000,
      );
    await crm(`-F configure load update - <<END
property stonith-enabled=false
rsc_defaults self-heal=true resource-stickiness=1
${names.map(define).join('\n')}
END`);

    await context.test('each unit that ends just after its start moves once', async () => {
      for (const name of ['working', 'broken']) {
        await awaitStarts('node1', name, 6);
        await crm(`resource stop ${name}`);
      }
      const moving = names.filter(name => name !== 'working' && name !== 'broken');
      for (const name of moving) await awaitStarts('node2', name, 1);
      const starts = await Promise.all(names.map(async name => [name, await countStarts('node2', name)]));
      assert.deepEqual(Object.fromEntries(starts), {
        ...Object.fromEntries(moving.map(name => [name, 1])),
        working: 0,
        broken: 2,
      });
    });

    await context.test(
      'no unit of a package is tried again without its own setting, and each is with it',
      async () => {
        await hosts.executeOnAll('touch /run/refuse');
        await hosts.execute('node2', `systemctl kill --signal=KILL ${COPIES.join(' ')}`);
        for (const name of COPIES)
          await waitUntil(
            `${name} waits for a command`,
            async () =>
              (await hosts.execute('node1', 'crm_mon -1')).includes(
                `${name} is not tried again, because ${name} may hold data`,
              ) || wait(2000, false),
            240_000,
          );
        await hosts.executeOnAll('rm /run/refuse /run/*.starts');
        // The first attempt would be due after 10 s.
        await wait(25_000);
        assert.equal((await hosts.executeOnAll('ls /run')).join().includes('.starts'), false);
        for (const name of COPIES) await crm(`resource meta ${name} set self-heal true`);
        for (const name of COPIES) await awaitStarts('node2', name, 1);
      },
    );
  },
  PACKAGE_UNITS.map(name => `/lib/systemd/system/${name}.service`),
);
