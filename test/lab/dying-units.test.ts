/** Which units `self-heal` moves when they end again and again. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

/** Runs on node2, unless its second argument is `everywhere`. Its first argument is its end. */
const PROGRAM = `#!/bin/sh
[ "$(uname -n)$2" != node2 ] || exec sleep infinity
sleep \${LIFE:-1}
eval "$1"
`;
const run = (words: string) => `ExecStart=/usr/local/bin/shop ${words}`;
const UNITS = {
  failing: `${run('false')}\nPrivateTmp=yes\n[Unit]\nWants=network-online.target`,
  ending: run('true'),
  stopping: `${run('false')}\nExecStop=/bin/echo quit\nRestart=always`,
  forking: 'Type=forking\nExecStart=sh -c "shop true &"',
  notifying:
    'Type=notify\nNotifyAccess=all\nExecStart=sh -c "sleep 3; systemd-notify --ready; exec shop false"',
  chosen: `${run('false')}\nEnvironment=LIFE=4`,
  working: `${run('true')}\nEnvironment=LIFE=4`,
  broken: run('false everywhere'),
  halted: run('"systemctl stop halted"'),
  java: run('"trap \'exit 143\' TERM; systemctl stop java"'),
  container: `${run('false')}\nExecStop=systemctl stop worker`,
  mounting: 'ExecStart=/usr/local/bin/mounting',
  requiring: `${run('false')}\n[Unit]\nRequires=volume.service`,
  wanting: `${run('false')}\n[Unit]\nWants=volume.service`,
  listening: `${run('false')}\n[Unit]\nRequires=listening.socket`,
  saved: run('false'),
};

testOnHosts(
  'a unit that ends just after each start moves, unless a person stops it, or the move would leave or kill something',
  2,
  async hosts => {
    await new Cluster(hosts).start(buildPresentPackage(hosts));
    await hosts.writeFile('/usr/local/bin/shop', PROGRAM);
    await hosts.writeFile('/usr/local/bin/mounting', '#!/bin/sh\nmount -t tmpfs data /mnt\nshop false\n');
    for (const [name, text] of Object.entries({ ...UNITS, volume: 'ExecStart=sleep infinity' }))
      await hosts.writeFile(
        `/etc/systemd/system/${name}.service`,
        `[Unit]\nStartLimitBurst=0\n[Service]\nExecStartPost=sh -c 'echo >>/run/${name}.starts'\n${text}\n`,
      );
    await hosts.writeFile('/etc/systemd/system/listening.socket', '[Socket]\nListenStream=/run/listening\n');
    await hosts.execute(
      'node1',
      'mkdir /srv/data && mount -t tmpfs data /srv/data && systemd-run -u backup -p WorkingDirectory=/srv/data sleep infinity',
    );
    await hosts.executeOnAll('chmod +x /usr/local/bin/shop /usr/local/bin/mounting; systemctl daemon-reload');
    const statements = Object.keys(UNITS).map(
      name =>
        `primitive ${name} systemd:${name} op monitor interval=2s timeout=100s${name === 'chosen' ? ' meta self-heal=true' : ''}\nlocation ${name}-home ${name} 100: node1`,
    );
    statements.push(
      'primitive files Filesystem device=data directory=/srv/data fstype=tmpfs op monitor interval=60s\ngroup store files saved',
    );
    await hosts.execute(
      'node1',
      `/usr/bin/crm -F configure load update - <<END\nproperty stonith-enabled=false\nrsc_defaults self-heal=true resource-stickiness=1\n${statements.join('\n')}\nEND`,
    );
    const countStarts = async (host, name) =>
      Number(await hosts.execute(host, `cat /run/${name}.starts 2>/dev/null | wc -l`));
    for (const name of Object.keys(UNITS).slice(Object.keys(UNITS).indexOf('working'))) {
      await waitUntil(
        `${name} is restarted on node1`,
        async () => (await countStarts('node1', name)) >= 6 || wait(2000, false),
        240_000,
      );
      // A node runs only a few operations at a time, so its restarts would delay those of the later units.
      if (name !== 'saved')
        await hosts.execute('node1', `crm_resource -r ${name} --meta -p target-role -v Stopped`);
    }
    const starts = await Promise.all(
      Object.keys(UNITS).map(async name => [name, await countStarts('node2', name)]),
    );
    assert.deepEqual(Object.fromEntries(starts), {
      failing: 1,
      ending: 1,
      stopping: 1,
      forking: 1,
      notifying: 1,
      chosen: 1,
      working: 0,
      broken: 2,
      halted: 0,
      java: 0,
      container: 0,
      mounting: 0,
      requiring: 0,
      wanting: 0,
      listening: 0,
      saved: 0,
    });
    await hosts.execute('node1', 'systemctl is-active backup && systemctl stop backup');
    await waitUntil(
      'saved moves after its backup',
      async () => (await countStarts('node2', 'saved')) > 0 || wait(2000, false),
      240_000,
    );
  },
);
