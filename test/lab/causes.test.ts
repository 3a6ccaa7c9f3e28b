/** The causes that only real hosts have. Each test types the commands that the product has printed. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';

const service = (line: string): string => `[Service]\nType=oneshot\nRemainAfterExit=yes\n${line}`;

const UNITS = {
  'full.service': [service('ExecStart=/bin/cp /etc/passwd /dev/full'), /No space left on device/],
  'absent.service': [
    service('ExecStart=/bin/shop'),
    /executable \/bin\/shop: No such file|cannot execute the program/,
  ],
  'stranger.service': [
    service('ExecStart=/bin/true\nUser=stranger'),
    /user credentials: No such|cannot find the account/,
  ],
  'leaky.service': [
    service(
      `EnvironmentFile=/etc/leaky\nExecStart=/bin/sh -c 'echo cannot log in with $LOGIN; sleep 0.5; false'`,
    ),
    /cannot log in with \*{6}/,
  ],
  'terse.service': [service(`ExecStart=/bin/sh -c 'echo no database; sleep 0.5; false'`), /; no database/],
  'srv.mount': ['[Mount]\nWhat=none\nWhere=/srv\nType=nofs', /; mount: \/srv: /],
  'follower.service': [
    `[Unit]\nRequiresMountsFor=/srv\n${service('ExecStart=/bin/true')}`,
    /srv.mount has failed; mount: \/srv: /,
  ],
} as const;

describe('causes', { skip: findObstacle() ?? false, timeout: 1_200_000 }, () => {
  let hosts: Hosts;
  let cluster: Cluster;
  const run = (command: string) => hosts.execute('node1', `{ ${command}\n} 2>&1`);
  const until = (command: string) =>
    waitUntil(command, () => hosts.succeeds('node1', `${command} || { sleep 2; false; }`), 180_000);
  const untilStatus = (pattern: string) => until(`crm_mon -1 | grep -q '${pattern}'`);
  const configure = (text: string) =>
    run(`crm -F configure load update - <<'END'\n${text}\nEND\ncrm_resource --wait`);

  /** The quoted commands in the line of `--why` with this title. */
  async function readAdvice(title: string, resource = 'shop'): Promise<readonly string[]> {
    const answer = await run(`crm_resource --why -r ${resource}`);
    const line = answer.split('\n').find(text => text.trim().startsWith(title)) ?? assert.fail(answer);
    return [...line.matchAll(/"(.*?)"/g)].map(match => match[1]);
  }

  before(async () => {
    hosts = await Hosts.start(2);
    cluster = new Cluster(hosts);
    await hosts.allowSsh();
    const configuration = formatCorosyncConfiguration(hosts.names, { tokenMs: 5000 }).replace(
      'to_syslog: yes',
      'to_logfile: yes\nlogfile: /var/log/corosync/corosync.log',
    );
    await cluster.start(buildPackage(hosts.sharedFolder, '0.0.1'), { configuration });
    await configure(`property load-threshold=10000% node-action-limit=1
primitive power stonith:fence_lab params pcmk_delay_base="node1:120s;node2:10s"
primitive shop ocf:pacemaker:Dummy op monitor interval=60s
location only-node1 /^(shop|bad)/ resource-discovery=never -inf: node2`);
  });
  after(() => hosts.stop());

  test('a failed unit or mount has its cause, and no secret', async () => {
    const files = Object.entries(UNITS).map(([name, [text]]) => `cat >${name} <<'END'\n${text}\nEND`);
    await run(
      `echo LOGIN=swordfish >/etc/leaky; cd /etc/systemd/system\n${files.join('\n')}\nsystemctl daemon-reload`,
    );
    const units = Object.keys(UNITS).map((name, i) => `primitive bad${i} systemd:${name}`);
    await configure(
      `${units.join('\n')}\nprimitive bad-disk Filesystem params device=none directory=/mnt fstype=tmpfs options=size=x`,
    );
    const health = await run('crm_mon -1 --exclude=all --include=health');
    const cib = await run('cibadmin -Q');
    await run('crm_report --single-node --from "1 hour ago" --as-directory /root/report');
    await run(`crm -F configure delete bad-disk ${units.map((_, i) => `bad${i}`).join(' ')}`);
    for (const [i, [, cause]] of Object.values(UNITS).entries())
      assert.match(health, new RegExp(`bad${i} failed.*(?:${cause.source})`));
    assert.match(health, /Couldn't mount.*; mount: \/mnt: /);
    assert.doesNotMatch(cib, /swordfish/);
    assert.match(await run('cat /root/report/node1/journal.log'), /sh\[\d+\]: cannot log in with \*{4}\n/);
    assert.equal(await run('grep -rl swordfish /root/report /var/log/pacemaker || true'), '');
  });

  test('the command for a forgotten promotable=true starts the service that waits', async () => {
    await configure(`primitive disk ocf:pacemaker:Stateful\nclone disks disk\nprimitive files ocf:pacemaker:Dummy
order disk-first Mandatory: disks:promote files:start`);
    for (const command of await readAdvice('* disks lacks', 'files')) await run(command);
    await untilStatus('files.*Started');
    await run('crm -F configure delete files disks disk');
  });

  test('both commands for a missing secret bring the service back', async () => {
    await run('cibsecret set shop passwd first-value && crm_resource --wait');
    for (const i of [0, 1]) {
      await run(
        'crm -w resource stop shop; rm -r /var/lib/pacemaker/lrm/secrets/shop; crm resource start shop; crm_resource --wait',
      );
      await hosts.execute(i === 0 ? 'node2' : 'node1', (await readAdvice('To change this'))[i]);
      await run('crm resource cleanup shop node1');
      await untilStatus('shop.*Started node1');
    }
  });

  test('the story and the health name the pause of a fenced host', async () => {
    await hosts.control('freeze', 'node2');
    await untilStatus('node2: UNCLEAN');
    await hosts.control('thaw', 'node2');
    await until(`crm history story | grep -q 'node2 was fenced'`);
    await untilStatus('Online: . node1 node2');
    await until(`crm history story | grep -q 'node2 stood still for'`);
    assert.match(await run('crm cluster health || true'), /Corosync (?:on node2|there) has paused/);
  });

  test('the last node has its failed stop and its own fencing in the story', async () => {
    await run('crm_resource -r power --delete-parameter pcmk_delay_base');
    await hosts.execute('node2', 'systemctl stop pacemaker corosync');
    await hosts.control('hold', 'node2');
    await run(
      `printf '[Unit]\\nRefuseManualStop=yes\\n[Service]\\nExecStart=/bin/sleep 7777\\n' >/etc/systemd/system/stuck.service`,
    );
    await configure('primitive stuck systemd:stuck');
    // The fencing can end the command.
    await hosts.succeeds('node1', 'crm resource stop stuck');
    await untilStatus('DC: node1.*WITHOUT quorum');
    assert.match(await run('crm history story'), /stop of stuck on node1 failed.*node1 is fencing itself/s);
  });

  test('the advice ends the wait of the rebooted survivor', async () => {
    assert.match(await run('crm_mon -1 --include=health'), /wait_for_all/);
    for (const command of await readAdvice('Or:')) await run(command);
    await untilStatus('shop.*Started node1');
  });
});
