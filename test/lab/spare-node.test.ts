/** The check that each node makes of itself, against what happens after the loss of the active node. */
import assert from 'node:assert/strict';
import manifest from '../../package.json' with { type: 'json' };
import { Cluster } from './cluster.ts';
import { buildPackage, type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, findBuiltPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { AGENTS, copyAgent, SERVICES, SLEEP, writeUnit } from './spare-services.ts';

const CHECK = 'systemctl start pacemaker-check';
const WAIT = 'crm_resource --wait --timeout 240s';
const SLOW_MS = 240_000;
/** A fencing after a failed stop would hide which services can start. */
const OPERATIONS =
  'op monitor interval=300s timeout=100s op start timeout=100s op stop timeout=100s on-fail=block';

const run = (hosts: Hosts, command: string, host = 'node1') =>
  hosts.execute(host, `{ ${command}\n} 2>&1 || true`);
const readLine = (hosts: Hosts) => run(hosts, 'crm_mon -s');
const configure = (hosts: Hosts, text: string) =>
  hosts.execute('node1', `crm -F configure load update - 2>&1 <<'END' && ${WAIT}\n${text}\nEND`);
const assertIncludes = (text: string, parts: readonly string[]) =>
  assert.deepEqual(
    parts.filter(part => !text.includes(part)),
    [],
    text,
  );

async function createCluster(hosts: Hosts): Promise<void> {
  await hosts.allowSsh();
  await hosts.execute('node1', 'crm cluster init -y -N node2 && crm_attribute -n load-threshold -v 10000%');
  await new Cluster(hosts, 2).enableFencing();
}

const writeMount = (name: string, ...lines: readonly string[]): string =>
  `printf '%s\\n' '${lines.join("' '")}' "Where=$(systemd-escape -up '${name.split('.')[0]}')" '[Install]' WantedBy=local-fs.target >'/etc/systemd/system/${name}'`;

/** These survive the loss. The program of `stored` is on a mount of the cluster. */
const SOUND_SETUP = `install -D /bin/sleep /srv/source/run; mkdir -p /srv/mounted /srv/small; ln -s /srv/mounted /opt/current
mount -t tmpfs -o size=1m tmpfs /srv/small; echo PASSWORD=hunter2 >/etc/sound; install /bin/true /opt/page
ip link add front up type veth peer front-end; ip link set front-end up; ip address add 10.99.0.1/24 dev front
${writeUnit('stored', 'ExecStart=/opt/current/run infinity', 'LogsDirectory=stored')}
${writeUnit('sound', SLEEP, 'EnvironmentFile=/etc/sound', 'WorkingDirectory=/srv/small')}
${writeMount('srv-files.mount', '[Mount]', 'What=/dev/data')}
${writeMount('srv-old\\x2ddata.mount', '[Mount]', 'What=/dev/data')}; ${writeMount('srv-old\\x2ddata.automount', '[Automount]')}
${writeMount('srv-backup.mount', '[Mount]', 'What=/dev/data')}
${writeUnit('backup', SLEEP, 'WorkingDirectory=/srv/backup', '[Install]', 'WantedBy=multi-user.target')}
install -D /bin/sleep /opt/search/run; ${writeUnit('fetch', 'Type=oneshot', 'ExecStart=/bin/touch /etc/fetched')}
${writeUnit('prepared', 'ExecSearchPath=/opt/search', 'ExecStart=run infinity', 'EnvironmentFile=/etc/fetched', '[Unit]', 'Requires=fetch.service', 'After=fetch.service')}
touch /etc/token; ${writeUnit('token', SLEEP, 'ExecStartPost=/bin/rm /etc/token', 'ExecStopPost=/bin/touch /etc/token', '[Unit]', 'AssertPathExists=/etc/token')}
${writeUnit('ignored', SLEEP, 'AssertPathExists=/etc/none', '[Unit]', 'StandardOutput=file:/none/log', 'Description=a \\', 'AssertPathExists=/etc/none')}
${writeUnit('follower', SLEEP, '[Unit]', 'AssertPathExists=/srv/ready')}
${copyAgent('Slow')}; sed -i '1a [ $1 != meta-data ] || [ ! -e /run/hang ] || { touch /run/hanging; sleep 600; }' ${AGENTS}/Slow`;
const SOUND_SERVICES = [
  { id: 'vip', agent: 'IPaddr2 params ip=10.77.0.100' },
  { id: 'front', agent: 'IPaddr2 params ip=10.99.0.9 nic=front cidr_netmask=24' },
  {
    id: 'bound',
    agent: 'Filesystem params device=/srv/source directory=/srv/mounted fstype=none options=bind',
  },
  { id: 'stored', agent: 'systemd:stored' },
  { id: 'sound', agent: 'systemd:sound' },
  { id: 'prepared', agent: 'systemd:prepared meta accept-service-check=fetched' },
  { id: 'token', agent: 'systemd:token' },
  { id: 'ignored', agent: 'systemd:ignored' },
  { id: 'signal', agent: 'ocf:heartbeat:Dummy params state=/srv/ready' },
  { id: 'follower', agent: 'systemd:follower' },
  { id: 'slow', agent: 'ocf:site:Slow' },
];

async function startServices(hosts: Hosts): Promise<void> {
  await hosts.addSharedDisk('/dev/data');
  await hosts.execute('node1', 'mkfs.ext4 -q /dev/data');
  await hosts.executeOnAll(
    [
      'set -e',
      `dpkg -i ${buildPresentPackage(hosts)}`,
      SOUND_SETUP,
      ...SERVICES.map(({ setup }) => setup),
      'systemctl daemon-reload',
    ].join('\n'),
  );
  await createCluster(hosts);
  const primitives = [...SOUND_SERVICES, ...SERVICES].map(
    ({ id, agent }) => `primitive ${id} ${agent} meta self-heal=false ${OPERATIONS}`,
  );
  await configure(
    hosts,
    `${primitives.join('\n')}\ngroup store bound stored\ngroup pair signal follower\norder listen Mandatory: vip web\nlocation home /.*/ 100: node1\nalert pager /opt/page`,
  );
  await hosts.executeOnAll('systemctl stop ssh pacemaker-check.timer pacemaker-check');
}

const LIST_NEW_FILES = `find /etc /run /srv /tmp /dev/shm /var/lib/nginx /var/lib/apache2 /var/log /usr/lib/ocf -xdev -newer /run/stamp |
  grep -Ev '^/(run/(systemd|crm|log)|var/log/(journal|corosync|pacemaker)|dev/shm($|/qb-[0-9]))'`;

async function checkSoundHosts(hosts: Hosts): Promise<void> {
  // The input of an earlier transition can still be saved, and logged.
  const readRuns = () =>
    hosts.executeOnAll(
      'grep -cE "new transition requested|transition [0-9]+ starts" /var/log/pacemaker/pacemaker.log || true',
    );
  const before = await readRuns();
  assert.ok(before.some(count => Number(count) > 0));
  await hosts.executeOnAll(`touch /run/stamp; ${CHECK}`);
  assert.match(await readLine(hosts), /^CLUSTER OK/);
  assert.equal(await run(hosts, LIST_NEW_FILES, 'node2'), '');
  assert.deepEqual(await readRuns(), before);
  assert.equal(await run(hosts, 'cibadmin -Q | grep -c "<node_check.*/etc/sound"'), '2\n');
}

const CONF = '/etc/corosync/corosync.conf';
const enabling = (unit: string, text: string) => [
  `systemctl enable '${unit}'`,
  `systemctl disable '${unit}'`,
  text,
];
const MISTAKES = [
  enabling('srv-files.mount', 'srv-files.mount mounts /srv/files at boot'),
  enabling('srv-old\\x2ddata.automount', "systemctl disable 'srv-old\\x2ddata.automount'"),
  enabling('backup', 'delete that unit, which backup.service starts'),
  [
    'ip address add 10.88.0.9/32 dev lo',
    'echo 1 >/proc/sys/net/ipv4/conf/back/arp_ignore',
    'the address 10.88.0.9 on lo is active outside',
  ],
  [
    'mount --mkdir -t tmpfs -o ro tmpfs /var/log/stored',
    'umount /var/log/stored',
    'the disk of /var/log/stored is read-only',
  ],
  ['systemctl start sound', 'systemctl stop sound', 'the unit sound.service is active outside'],
  [
    'ip address add 10.77.0.100/32 dev back',
    'ip address del 10.77.0.100/32 dev back',
    'the address 10.77.0.100 is active outside',
  ],
  [
    'mount --bind /srv/source /srv/mounted',
    'umount /srv/mounted',
    'the mount /srv/mounted is active outside',
  ],
  ['ip link set front-end down', 'ip link set front-end up', 'the link of front is down'],
  ['yes >/srv/small/fill', 'rm /srv/small/fill', 'the disk of /srv/small is full'],
  ['chmod 700 /opt/page', 'chmod 755 /opt/page', 'the account hacluster may not execute /opt/page'],
  ['chmod -x /usr/sbin/fence_lab', 'chmod +x /usr/sbin/fence_lab', '/usr/sbin/fence_lab is not executable'],
  [
    `sed -i.good 's/token: .*/token: 4000/' ${CONF}`,
    `mv ${CONF}.good ${CONF}`,
    'corosync.conf has (totem.token)',
  ],
];

async function checkMistakes(hosts: Hosts): Promise<void> {
  await run(
    hosts,
    `${MISTAKES.map(([damage]) => damage).join('; ')}; echo PASSWORD=hunter3 >/etc/sound; ${CHECK}`,
    'node2',
  );
  const line = await readLine(hosts);
  await run(hosts, `echo 'totem {' >>${CONF}; ${CHECK}`, 'node2');
  const refusal = await readLine(hosts);
  await hosts.execute('node2', MISTAKES.map(([, repair]) => repair).join('; '));
  await hosts.executeOnAll(CHECK);
  assertIncludes(
    line,
    MISTAKES.map(([, , text]) => text),
  );
  assert.match(refusal, /node2: Corosync would not start again.*brace/);
  assert.match(await readLine(hosts), /^CLUSTER OK/);
  assert.match(await run(hosts, 'crm_mon -1 --exclude=all --include=health'), /node2: \/etc\/sound differs/);
  assert.doesNotMatch(await run(hosts, 'cibadmin -Q'), /hunter/);
}

/** A deployment and a new site have reached only the active node. */
async function compareFolders(hosts: Hosts): Promise<void> {
  await hosts.executeOnAll('systemctl start ssh');
  await hosts.execute(
    'node1',
    'touch /etc/declared/new /etc/nginx/conf.d/new.conf /etc/apache2/new /etc/haproxy/new; sleep 1',
  );
  const output = await run(hosts, 'crm cluster health');
  await hosts.executeOnAll('systemctl stop ssh');
  assertIncludes(output, [
    '/etc/declared differs from the folder that declared has on node1, in new',
    '/etc/nginx differs from the folder that web has on node1, in conf.d/new.conf',
    '/etc/apache2 differs from the folder that pages has on node1, in new',
    '/etc/haproxy differs from the folder that proxy has on node1, in new',
  ]);
  assert.match(await readLine(hosts), /^CLUSTER OK/);
}

async function checkActiveNode(hosts: Hosts): Promise<void> {
  const output = await run(
    hosts,
    `mv /srv/output /srv/aside; crm cluster health --local; mv /srv/aside /srv/output; ${CHECK}`,
  );
  assertIncludes(output, ['node1: output cannot start there, because /srv/output is missing']);
  assert.match(await readLine(hosts), /^CLUSTER OK/);
}

async function moveDuringChecks(hosts: Hosts): Promise<void> {
  const move = (node: string) =>
    `crm_resource -M -r store -N ${node}; crm_resource -M -r front -N ${node}; crm_resource -M -r slow -N ${node}; ${WAIT}`;
  let isMoving = true;
  const moves = hosts
    .execute(
      'node1',
      `${move('node2')}; ${move('node1')}; for id in store front slow; do crm_resource -U -r $id; done`,
    )
    .finally(() => {
      isMoving = false;
    });
  const outputs = [];
  while (isMoving) outputs.push(...(await hosts.executeOnAll('crm cluster health --local 2>&1')));
  await moves;
  assert.doesNotMatch(outputs.join(''), /WARNING|ERROR/);
}

async function recoverDuringHang(hosts: Hosts): Promise<void> {
  await hosts.execute(
    'node1',
    `touch /run/hang; ${CHECK} --no-block; until [ -e /run/hanging ]; do sleep 0.5; done`,
  );
  const state = await run(
    hosts,
    `crm_resource --restart -r store >/dev/null && systemctl is-active pacemaker-check; ${CHECK}; rm /run/hang`,
  );
  const line = await readLine(hosts);
  await hosts.execute('node1', CHECK);
  assert.equal(state, 'activating\n');
  assert.match(line, /node1: the check is incomplete: no answer about \S+Slow/);
}

async function loseActiveNode(hosts: Hosts): Promise<void> {
  await hosts.execute(
    'node2',
    `set -e; ${SERVICES.map(({ damage }) => damage).join('; ')}; systemctl daemon-reload; ${CHECK}`,
  );
  const line = await readLine(hosts);
  console.log(line);
  await hosts.control('hold', 'node1');
  await waitUntil(
    'node2 takes over',
    () => hosts.succeeds('node2', 'sleep 2; systemctl is-active stored'),
    SLOW_MS,
  );
  const status = await run(hosts, `${WAIT}; crm_mon -1 -r`, 'node2');
  const all = [...SOUND_SERVICES, ...SERVICES].map(({ id }) => id);
  const down = all.filter(id => !new RegExp(`\\* ${id}\\s.*Started node2`).test(status));
  assert.deepEqual(
    down,
    SERVICES.map(({ id }) => id),
    status,
  );
  assertIncludes(
    line,
    SERVICES.map(({ id, reason }) => `${id} would stay down after the loss of node1: ${reason} on node2`),
  );
  assert.equal(line.match(/would stay down/g).length, down.length);
}

testOnHosts(
  'the check of a spare node',
  2,
  async (hosts, context) => {
    await startServices(hosts);
    await context.test('finds nothing on sound hosts, leaves no file, and starts no transition', () =>
      checkSoundHosts(hosts),
    );
    await context.test('finds each mistake of the node, until its repair', () => checkMistakes(hosts));
    await context.test('names the files in which a folder differs', () => compareFolders(hosts));
    await context.test('finds the missing output folder of a running unit', () => checkActiveNode(hosts));
    await context.test('finds nothing while services move', () => moveDuringChecks(hosts));
    await context.test('reports an agent that hangs, and holds up no restart', () =>
      recoverDuringHang(hosts),
    );
    await context.test('names exactly the services that then stay down', () => loseActiveNode(hosts));
  },
  ['/usr/sbin/nginx', '/usr/sbin/haproxy', '/usr/sbin/apache2'],
);

const waitForResult = (hosts: Hosts, node: string) =>
  waitUntil(
    `the timer checks ${node}`,
    () => hosts.succeeds('node1', `sleep 3; cibadmin -Q | grep "node_check:${node}.*hasTimer[^,]*true"`),
    SLOW_MS,
  );

/** Of the check's processes, and of systemd, which answers them. */
async function measureCheck(hosts: Hosts): Promise<number> {
  const ids = Array.from({ length: 100 }, (_, i) => `load${i}`);
  await hosts.executeOnAll(
    ids
      .map(
        id =>
          `cp /bin/sleep /opt/${id}; touch /etc/${id}; ${writeUnit(id, `ExecStart=/opt/${id} infinity`, `EnvironmentFile=/etc/${id}`, 'User=nobody')}`,
      )
      .join('\n'),
  );
  await configure(
    hosts,
    `${ids.map(id => `primitive ${id} systemd:${id} meta target-role=Stopped op stop timeout=100s`).join('\n')}\nlocation members /^load/ resource-discovery=never -inf: node3`,
  );
  const ticks = `$(($(cut -d ' ' -f 14,15 /proc/1/stat | tr ' ' +) + $(cut -d ' ' -f 16,17 /proc/$$/stat | tr ' ' +)))`;
  const output = await run(
    hosts,
    `before=${ticks}; crm cluster health --local; echo $((${ticks} - before))`,
    'node2',
  );
  assert.match(output, /^node2: no findings\n\d+\n$/);
  return Number(output.split('\n')[1]) / 100;
}

testOnHosts('the timer of the check', 3, async (hosts, context) => {
  const [present, built] = [buildPresentPackage(hosts), findBuiltPackage('pacemaker-ts-remote')];
  const remote = built
    ? sharePackage(hosts, built)
    : buildPackage(hosts.sharedFolder, manifest.version, 'deb', 'remote');
  const packages = [present, sharePackage(hosts, buildReleasedPackage(PREVIOUS)), remote];
  await Promise.all(
    hosts.names.map((host, i) => hosts.execute(host, `dpkg -i ${packages[i]} && ${copyAgent('Shop')}`)),
  );
  await createCluster(hosts);
  await hosts.execute('node1', 'crm node add-remote node3');
  await configure(hosts, `primitive shop ocf:site:Shop ${OPERATIONS}\nlocation home shop 100: node1`);
  await context.test('runs on a member and a remote node, also beside the release before', async () => {
    for (const node of hosts.names) await waitForResult(hosts, node);
    for (const node of ['node1', 'node2']) assert.match(await run(hosts, 'crm_mon -s', node), /^CLUSTER OK/);
  });
  await context.test('does not run again after a reload of systemd', async () => {
    const readStart = 'systemctl show -P ExecMainStartTimestampMonotonic pacemaker-check';
    const before = await hosts.execute('node1', readStart);
    assert.equal(await hosts.execute('node1', `systemctl daemon-reload; sleep 140; ${readStart}`), before);
  });
  await context.test('is not needed by the health, or by the try of a new agent', async () => {
    const setMode = (mode: string) =>
      Promise.all(['node2', 'node3'].map(host => hosts.execute(host, `chmod ${mode} ${AGENTS}/Shop`)));
    await setMode('644');
    const health = await run(hosts, 'crm cluster health');
    const change = await run(
      hosts,
      `{ crm configure show; echo primitive new ocf:site:Shop ${OPERATIONS}; } >/root/new.crm; crm apply /root/new.crm`,
    );
    await setMode('755');
    assert.match(health, /node2, node3: shop cannot start there, because \S+ is not executable/);
    assert.match(health, /shop would stay down after the loss of node1/);
    assertIncludes(change, ['its stop on node2', 'its stop on node3']);
    assert.deepEqual(hosts.readFencedHosts(), []);
  });
  await context.test('outlasts an upgrade', async () => {
    await hosts.execute('node2', `dpkg -i ${present}`);
    await hosts.execute('node1', `${CHECK} --no-block; dpkg -i ${present}`);
    await hosts.execute('node3', `dpkg -i ${remote}; ${CHECK}`);
    await waitForResult(hosts, 'node2');
    assert.match(await readLine(hosts), /^CLUSTER OK/);
    await hosts.executeOnAll('systemctl is-active pacemaker-check.timer');
    assert.match(
      await run(hosts, `${CHECK}; systemctl show -P NextElapseUSecMonotonic pacemaker-check.timer`, 'node2'),
      /^[1-9]/,
    );
  });
  await context.test('waits for the connection of a remote node', async () => {
    const setRole = (role: string) => `crm_resource -r node3 --meta -p target-role -v ${role} && ${WAIT}`;
    await hosts.execute('node1', setRole('Stopped'));
    const [output] = await Promise.all([
      run(hosts, 'crm cluster health --local', 'node3'),
      hosts.execute('node1', `sleep 5; ${setRole('Started')}`),
    ]);
    assert.equal(output, 'node3: no findings\n');
  });
  await context.test('costs less than 10 s of processor time with 100 resources', async () => {
    const seconds = await measureCheck(hosts);
    context.diagnostic(`100 units: ${seconds} s`);
    assert.ok(seconds < 10);
  });
});
