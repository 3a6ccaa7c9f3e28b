import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { withCheck, withObstacle } from '../../test/support/clusters/checked-nodes.ts';
import { inject, load } from '../../test/support/clusters/paper-cluster.ts';
import {
  AGENT,
  createCluster,
  MOUNT,
  NONE,
  OCF,
  OPTIONS,
  SPARE,
  STORED,
  testFindings,
  UNIT,
  VIP,
} from '../../test/support/hosts/checked-spare.ts';
import { readNodeChecks } from '../core/cib/node-checks.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { element } from '../core/xml/element.ts';
import { listHostFindings } from '../crmsh/agents/before-write.ts';
import { checkHealth } from '../crmsh/commands/cluster-health.ts';
import { checkNodes } from '../crmsh/commands/node-checks.ts';
import { formatFinding } from '../planning/risks/finding.ts';

const SECRET = `${OCF} params key="lrm://"`;
const EXPORTED = `primitive volumes LVM-activate\n${MOUNT} device=/dev/nfs/files\nprimitive nfs nfsserver nfs_shared_infodir=@/data/state
primitive export exportfs directory=@/data/projects\ngroup site volumes files nfs export`;
const CONTAINER = 'primitive shop ocf:heartbeat:podman params image="localhost/shop"';
const PODMAN = 'ln -s ../site/shop ocf/resource.d/heartbeat/podman; script bin/podman';
const BAN = '\nlocation never shop -inf: node2';
const ACTIVE = 'unit ActiveState=active';
const secret = signed =>
  `mkdir -p secrets/shop; cd secrets/shop; echo 'a ' >key; printf ${signed} | md5sum | cut -c -32 >key.sign`;
/** `sdb` has the number of the file system at /proc. */
const AT_PROC = `touch sdb; script bin/stat "printf '%x %x block' $(cut -d ' ' -f 3,5 /proc/self/mountinfo | sed -n 's|:| |; s| /proc$||p' | tail -n 1)"`;
const advise = (timeout: string): string =>
  `echo '<resource-agent><actions>\n<action timeout="${timeout}" name="stop"/>\n</actions></resource-agent>' >metadata; script ${AGENT} "cat $PWD/metadata"`;

testFindings([
  ['an agent that advises 120 s for its stop', OCF, advise('120'), NONE],
  [
    'an agent that advises more',
    OCF,
    advise('3min'),
    /WARNING: .*advises 180 s for a stop.* is 120 s.*default-timeouts shop/,
  ],
  ['an advice beside a typed timeout', `${OCF} op stop timeout=30s`, advise('3min'), NONE],
  [
    'a missing agent',
    OCF,
    `rm ${AGENT}`,
    /^WARNING: node2: shop cannot start there, because the agent ocf:site:shop is not installed\n$/,
  ],
  ['a missing agent on a banned node', OCF + BAN, `rm ${AGENT}`, NONE],
  ['a broken agent on a banned node', OCF + BAN, `chmod -x ${AGENT}`, /next probe of shop fails/],
  ['an agent that hangs', OCF, `script ${AGENT} 'sleep 9'`, /check is incomplete: no answer/],
  [
    'a systemd that does not answer',
    UNIT,
    'script bin/busctl false',
    /incomplete: busctl cannot read the unit shop/,
  ],
  ['a missing secret', SECRET, '', /the secret key is missing/],
  ['a damaged secret', SECRET, secret('b'), /the secret key is damaged/],
  ['a sound secret', SECRET, secret('a'), NONE],
  ['a secret that ends with a blank', SECRET, secret("'a '"), NONE],
  ['a missing image', CONTAINER, `${PODMAN} 'exit 1'`, /because podman lacks the image localhost\/shop/],
  ['a present image', CONTAINER, `${PODMAN} :`, NONE],
  ['an image that the start pulls', `${CONTAINER} allow_pull=true`, `${PODMAN} 'exit 1'`, NONE],
  ['a podman that fails', CONTAINER, `${PODMAN} 'exit 125'`, NONE],
  ['a missing program', UNIT, 'starts @/shop', /because @\/shop is missing/],
  ['a program in maintenance', `${UNIT} meta maintenance=true`, 'starts @/shop', NONE],
  ['a link to the storage', STORED, 'ln -s data/v2 current; starts @/current/shop', NONE],
  [
    'the disk in another folder',
    `${MOUNT} device=@/sdb fstype=ext4`,
    AT_PROC,
    /the mount \S+ is active outside/,
  ],
  ['a disk for several hosts in another folder', `${MOUNT} device=@/sdb fstype=gfs2`, AT_PROC, NONE],
  [
    'a disk of that name on a banned node',
    `${MOUNT} device=@/sdb fstype=ext4${BAN.replace('shop', 'files')}`,
    AT_PROC,
    NONE,
  ],
  [
    'an export on a volume group',
    EXPORTED,
    `for name in lvm exportfs; do script bin/$name :; done; ${ACTIVE}`,
    NONE,
  ],
  ['a second copy of a unit', UNIT, ACTIVE, /unit shop.service is active outside the cluster/],
  ['a unit that has moved here meanwhile', UNIT, ACTIVE, NONE, { change: 'location go shop inf: node2' }],
  [
    'a unit of another resource',
    `${UNIT}\nprimitive twin systemd:shop\nlocation go twin inf: node2`,
    ACTIVE,
    NONE,
  ],
  ['a second address', VIP, 'script bin/ip "echo 2: eth0 inet 10.0.0.9/24"', /address 10.0.0.9 is active/],
  ['a second mount', 'primitive files Filesystem directory=/proc/ device=proc', '', /mount \/proc is active/],
  ['an accepted finding', `${UNIT} meta accept-service-check=known`, ACTIVE, /^INFO: .*Accepted: known/],
]);

test('an agent is only asked for its metadata, once for all its resources', OPTIONS, async context => {
  const { root, check, writes } = createCluster(context, `${OCF}\nprimitive other ocf:site:shop`, '');
  assert.equal(await check(), '');
  assert.equal(readFileSync(`${root}/calls`, 'utf8'), 'meta-data\n');
  assert.equal(writes.length, 1);
});

const HOUR_MS = 3_600_000;

test(
  'a service that moves during the check keeps its old result with its old time',
  OPTIONS,
  async context => {
    const { session, status, writes, read } = createCluster(context, UNIT, '');
    const time = Math.floor(status.now) - HOUR_MS;
    const services = [{ id: 'shop', findings: [{ level: 'warning', text: 'shop.service is enabled' }] }];
    const before = withCheck(status, 'node2', { time, services });
    const after = settle({ cib: load(before.cib, 'location go shop inf: node2'), now: status.now }).status;
    session.request = async ({ input }) => {
      if (input !== undefined) writes.push(input);
      return { ok: true, output: after.cib };
    };

    await checkNodes(session, before, [SPARE]);
    assert.equal(read(), 'WARNING: node2: shop.service is enabled (checked 60 min ago)\n');
    const stored = readNodeChecks(element('cib', {}, writes)).get('node2');
    assert.deepEqual([stored.time, stored.services[0].time], [time + HOUR_MS, time]);
  },
);

test('a disconnected link is printed, and not stored', OPTIONS, async context => {
  const brokenLinks = 'LINK ID 0\nnodeid: 1: connected\nLINK ID 1\nnodeid: 1: disconnected';
  const votes = 'Total votes: 2\nQuorum: 1\n 1 1 node1\n 2 1 node2 (local)';
  const { check, writes } = createCluster(context, UNIT, '', { outputs: { brokenLinks, votes } });
  assert.equal(await check(), 'WARNING: node2: link 1 to node1 was disconnected\n');
  assert.deepEqual(readNodeChecks(element('cib', {}, writes)).get('node2').findings, []);
});

test('the second look waits for the package manager', OPTIONS, async context => {
  const answers = ['yes', ''];
  const { check } = createCluster(context, UNIT, 'starts @/shop', {
    outputs: { isInstalling: () => answers.shift() },
    duringPause: `mv unpacked shop; cp ${AGENT} unpacked`,
  });
  assert.equal(await check(), '');
});

test('a file is recorded as missing only if it still is after the pause', OPTIONS, async context => {
  const store = duringPause =>
    createCluster(context, `${OCF} params file=/etc/shop`, '', { duringPause }).store();
  assert.match(await store(''), /missing/);
  assert.doesNotMatch(await store('mkdir etc; touch etc/shop'), /missing/);
});

test(
  'the account of a unit tries the files in its command line, unless it has further rights',
  OPTIONS,
  async context => {
    const setup =
      'starts "/bin/cat /etc/passwd"; unit User=nobody; script bin/setpriv \'printf "failed r/etc/passwd\\\\0"\'';
    assert.match(
      await createCluster(context, UNIT, setup).store(),
      /account nobody may not read \/etc\/passwd/,
    );
    assert.doesNotMatch(
      await createCluster(context, UNIT, `${setup}; unit SupplementaryGroups=adm`).store(),
      /may not read/,
    );
  },
);

test('the health stores nothing while a node waits for its fencing', OPTIONS, async context => {
  const { session, status, writes } = createCluster(context, '', '');
  const [lost, spare] = status.nodes;
  await checkNodes(session, { ...status, nodes: [{ ...lost, unclean: true }, spare] }, [SPARE]);
  assert.deepEqual(writes, []);
});

test('the result of another account than root is not stored', OPTIONS, async context => {
  const { check, writes } = createCluster(context, SECRET, '', { outputs: { account: '1000' } });
  assert.equal(await check(), 'WARNING: node2: the check is incomplete: it needs root\n');
  assert.deepEqual(writes, []);
});

test(
  'a test of a server keeps its words on the host, and needs its storage and a unit of root',
  OPTIONS,
  async context => {
    const setup = `script nginx 'echo "[emerg] bad hunter2 in /etc/site:3"'; starts "@/nginx --password /hunter2/x"`;
    const store = (configuration, more = '') =>
      createCluster(context, configuration, `${setup}; ${more}`).store();
    const stored = await store(UNIT);
    assert.match(stored, /fails at \/etc\/site/);
    assert.doesNotMatch(stored, /hunter2/);
    assert.doesNotMatch(await store(STORED), /fails at/);
    assert.doesNotMatch(await store(UNIT, 'unit User=nobody'), /fails at/);
  },
);

for (const [title, configuration, setup, expected] of [
  [
    'is not executable on a banned node',
    OCF + BAN,
    `chmod -x ${AGENT}`,
    /^shop may fail its probe and its stop on node2.*not executable$/,
  ],
  ['is missing', OCF, `rm ${AGENT}`, /^node2: shop cannot start there/],
  [
    'is not probed',
    `${OCF}\nlocation never shop resource-discovery=never -inf: node2`,
    `chmod -x ${AGENT}`,
    NONE,
  ],
  ['advises a longer stop', OCF, advise('3min'), /advises 180 s.*"op stop timeout=180s"/],
  ['has no metadata on any node', OCF, `script ${AGENT} 'exit 3'`, NONE],
])
  test(`the shell tries a new agent that ${title}`, OPTIONS, async context => {
    const { session, start, status, read } = createCluster(context, configuration, setup);
    const risks = await listHostFindings(session, { before: start('').cib, after: status.cib });
    assert.match(risks.map(formatFinding).join() + read(), expected);
  });

test('the health of the demo runs no command on the workstation', OPTIONS, async context => {
  const { session, hosts } = createCluster(context, 'property cluster-infrastructure=local-bus', '');
  await checkHealth(session);
  assert.deepEqual(hosts.commands, []);
});

test('the health names a corosync.conf that is damaged or missing', OPTIONS, async context => {
  const { session, hosts, read, writes } = createCluster(context, '', '');
  hosts.files.set('node1:/etc/corosync/corosync.conf', 'totem {\n');
  assert.equal(await checkHealth(session), false);
  assert.match(read(), /ERROR: \/etc\/corosync\/corosync.conf, line/);
  assert.equal(writes.length, 2);
  hosts.files.clear();
  await checkHealth(session);
  assert.match(read(), /WARNING: the hosts and the fence devices were not checked/);
});

test('a failed login is no finding if that host was lost during the check', OPTIONS, async context => {
  const machine = 'primitive vm VirtualDomain migration_transport=ssh meta allow-migrate=true';
  const { check, session, status } = createCluster(context, machine, '', { outputs: { logins: 'node1' } });
  assert.match(await check(), /vm cannot migrate to node1/);
  const output = inject(status.cib, { nodesDown: ['node1'] }, Date.now());
  context.mock.method(session, 'request', async () => ({ ok: true, output }));
  assert.doesNotMatch(await check(), /cannot migrate/);
});

test(
  'the number of an account is recorded if its data move, and keep their owner',
  OPTIONS,
  async context => {
    const store = (configuration, more = '') =>
      createCluster(context, configuration, `unit User=root ${more}`).store();
    assert.match(await store(STORED), /'owner','name':'root','value':'0'/);
    assert.doesNotMatch(await store(STORED, 'StateDirectory=shop'), /owner/);
    assert.doesNotMatch(await store(UNIT), /owner/);
  },
);

test('a check in maintenance keeps a finding until its repair, and adds none', OPTIONS, async context => {
  const { root, run, session, status, read } = createCluster(
    context,
    `${UNIT} meta maintenance=true`,
    'starts @/shop; unit User=47114',
  );
  const known = withObstacle(status, 'shop', 'node2', `${root}/shop is missing`);
  const check = () => checkNodes(session, known, [SPARE]).then(read);
  assert.match(await check(), /^.*@\/shop is missing\n$/);
  run(`cp ${AGENT} shop`);
  assert.equal(await check(), '');
});
