import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { withObstacle } from '../../../test/support/clusters/checked-nodes.ts';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { answerProbes, NEW_HOST } from '../../../test/support/hosts/probe-outputs.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { listRejections } from '../agents/before-write.ts';
import { checkHealth } from '../commands/cluster-health.ts';
import { checkNodes } from '../commands/node-checks.ts';
import { Inquiry } from './inquiry.ts';

const OPTIONS = { skip: needsLinux };
const AGENT = 'ocf/resource.d/site/shop';
const FILES = `mkdir -p bin ocf/resource.d/site ocf/resource.d/heartbeat
script() { printf '#!/bin/sh\\n%s\\n' "$2" >$1; chmod +x $1; }
script ${AGENT} "echo \\$1 >>$PWD/calls; echo '<resource-agent/>'"
for name in Filesystem IPaddr2 ZFS drbd mysql LVM-activate nfsserver exportfs; do ln -s ../site/shop ocf/resource.d/heartbeat/$name; done
script bin/systemctl "cat $PWD/unit"; script bin/drbdadm :
unit() { printf '%s\\n' "$@" >>unit; }
starts() { unit "ExecStart$3Ex={ path=\${1%% *} ; argv[]=$1 ; flags=$2 ; pid=0 }"; }`;

/** The services run on node1. The real questions go to node2, whose files `setup` creates in the folder `@`. */
function createCluster(context, configuration, setup, { duringPause = '', change = '', outputs = {} } = {}) {
  const root = createTestFolder(context);
  const env = { PATH: `${root}/bin:${process.env.PATH}`, OCF_ROOT: `${root}/ocf` };
  const run = (script, input = '') =>
    spawnSync('sh', ['-c', script], { cwd: root, env, input, encoding: 'utf8' });
  run(`${FILES}\n${setup.replaceAll('@', root)}`);
  const start = text =>
    startOnPaper(
      `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync\nlocation home /.*/ 1: node1\n${text.replaceAll('@', root)}`,
      Date.now(),
    );
  const status = start(configuration);
  const hosts = new SimulatedHosts('node1', (host, { script, input, operation: { probes } }) => {
    const empty = Object.fromEntries(probes?.map(name => [name, '']) ?? []);
    if (probes)
      return answerProbes(probes, {
        ...empty,
        ...NEW_HOST,
        account: '0',
        units: 'enabled corosync\nenabled pacemaker',
        ...outputs,
      });
    if (host === 'node1') return '';
    const limit = setup.includes('sleep') ? 'KILL 0.3' : '$&';
    return run(
      script,
      input
        .replace(/\/etc\/corosync|\/var\/lib\/pacemaker\/lrm|\/proc\/sys\/net\/ipv4\/conf/g, root)
        .replace('KILL 20', limit),
    ).stdout;
  });
  hosts.files.set(
    'node1:/etc/corosync/corosync.conf',
    'nodelist {\nnode {\nname: node1\n}\nnode {\nname: node2\n}\n}\n',
  );
  const cib =
    change === '' ? status.cib : settle({ cib: load(status.cib, change), now: Date.now() }).status.cib;
  const writes = [];
  const request = async ({ kind, input }) => {
    if (input !== undefined) writes.push(input);
    return kind === 'cib' ? { ok: true, output: cib, provisional: input && 'no quorum' } : { ok: false };
  };
  const { session, takeErrors } = createTestSession(hosts.runCommand, {
    clock: { sleep: async () => duringPause && run(duringPause) },
    connect: async () => ({ request }),
  });
  const read = () => takeErrors().replaceAll(root, '@');
  const check = () => checkNodes(session, status, [SPARE]).then(read);
  const store = () => check().then(() => JSON.stringify(writes));
  return { store, root, run, session, hosts, writes, start, status, read, check };
}

const SPARE = { name: 'node2', host: 'node2' };
const OCF = 'primitive shop ocf:site:shop';
const UNIT = 'primitive shop systemd:shop';
const SECRET = `${OCF} params key="lrm://"`;
const MOUNT = 'primitive files Filesystem directory=@/data';
const STORED = `${MOUNT} device=tmpfs\n${UNIT}\ngroup site files shop`;
const MIRRORED = `primitive copy drbd\nclone mirror copy meta promotable=true\n${MOUNT} device=/dev/drbd0
primitive db mysql config=@/data/my.cnf\ngroup site files db\ncolocation with inf: site mirror:Promoted`;
const EXPORTED = `primitive volumes LVM-activate\n${MOUNT} device=/dev/nfs/files\nprimitive nfs nfsserver nfs_shared_infodir=@/data/state
primitive export exportfs directory=@/data/projects\ngroup site volumes files nfs export`;
const VIP = 'primitive vip IPaddr2 ip=10.0.0.9';
const BAN = '\nlocation never shop -inf: node2';
const ACTIVE = 'unit ActiveState=active';
const secret = signed =>
  `mkdir -p secrets/shop; cd secrets/shop; echo 'a ' >key; printf ${signed} | md5sum | cut -c -32 >key.sign`;
const disk = numbers => `unit WorkingDirectory=@; script bin/stat 'echo ${numbers}'`;
const written = lines => `unit FragmentPath=@/file; printf '%s\\n' ${lines} >file`;
/** `sdb` has the number of the file system at /proc. */
const AT_PROC = `touch sdb; script bin/stat "printf '%x %x block' $(cut -d ' ' -f 3,5 /proc/self/mountinfo | sed -n 's|:| |; s| /proc$||p' | tail -n 1)"`;
const withVariables = line =>
  `starts @/run; echo "#!/usr/bin/env none9" >run; chmod +x run; echo ${line} >env; unit EnvironmentFiles=@/env`;
const VENV = `${withVariables('A=1')}; mkdir venv; ln -s /bin/sh venv/none9`;
const CLOSED_VENV = `${VENV}; unit User=nobody; script bin/setpriv 'case $7 in */venv/*) exit 77 ;; esac'`;
const logsWith = options => `unit LogsDirectory=.; script bin/stat :; script bin/findmnt 'echo ${options}'`;
const onLoopback = ignore => `script bin/ip 'echo 1: lo inet 10.0.0.9/32; echo 2: eth0 inet 10.0.0.2/24'
mkdir all eth0; echo 0 >all/arp_ignore; echo ${ignore} >eth0/arp_ignore; script bin/nft :; script bin/arptables-save :`;
const NONE = /^$/;

for (const [title, configuration, setup, expected, options] of [
  [
    'a missing agent',
    OCF,
    `rm ${AGENT}`,
    /^WARNING: node2: shop cannot start there, because the agent ocf:site:shop is not installed\n$/,
  ],
  ['a missing agent on a banned node', OCF + BAN, `rm ${AGENT}`, NONE],
  ['a broken agent on a banned node', OCF + BAN, `chmod -x ${AGENT}`, /next probe of shop fails/],
  ['an agent without its interpreter', OCF, `echo '#!@/perl -w' >${AGENT}`, /interpreter @\/perl of/],
  ['an agent from Windows', OCF, `printf '#!/bin/sh\\r\\n' >${AGENT}`, /Windows line ends/],
  ['an agent that hangs', OCF, `script ${AGENT} 'sleep 9'`, /check is incomplete: no answer/],
  ['a missing fence agent', 'primitive power stonith:fence_none', '', /fence_none is not installed/],
  ['a missing alert agent', 'alert pager "@/page"', '', /alerts are lost, because @\/page is missing/],
  ['a missing secret', SECRET, '', /the secret key is missing/],
  ['a damaged secret', SECRET, secret('b'), /the secret key is damaged/],
  ['a sound secret', SECRET, secret('a'), NONE],
  ['a missing program', UNIT, 'starts @/shop', /because @\/shop is missing/],
  ['a missing script', UNIT, 'starts "/bin/sh @/shop.sh"', /@\/shop.sh is missing/],
  ['a program that is missing only once', UNIT, 'starts @/shop', NONE, { duringPause: `cp ${AGENT} shop` }],
  ['a command that may fail', UNIT, 'starts @/shop ignore-failure Pre', NONE],
  ['a program that the unit installs', UNIT, 'starts "/bin/cp x @/shop" "" Pre; starts @/shop', NONE],
  ['a program in another root', UNIT, 'starts @/shop; unit RootDirectory=/x', NONE],
  ['a program in a bound folder', UNIT, 'starts @/shop; unit BindPaths=/srv:@:rbind', NONE],
  [
    'a program beside a bound device',
    UNIT,
    'starts @/shop; unit BindReadOnlyPaths=/dev/log:/x:rbind',
    /shop is missing/,
  ],
  ['a program in maintenance', `${UNIT} meta maintenance=true`, 'starts @/shop', NONE],
  ['a link to the storage', STORED, 'ln -s data/v2 current; starts @/current/shop', NONE],
  ['a program beside the storage', STORED, 'starts @/database', /@\/database is missing/],
  [
    'a program that a pool may have',
    `primitive pool ZFS\n${UNIT}\ngroup site pool shop`,
    'starts @/shop',
    NONE,
  ],
  ['a missing account', STORED, 'unit User=no-such-account', /the account no-such-account is missing/],
  ['a dynamic account', UNIT, 'unit User=no-such-account DynamicUser=yes', NONE],
  ['missing variables', UNIT, 'unit "EnvironmentFiles=@/env (ignore_errors=no)"', /@\/env is missing/],
  ['optional variables', UNIT, 'unit "EnvironmentFiles=@/env (ignore_errors=yes)"', NONE],
  ['a missing folder', UNIT, 'unit WorkingDirectory=@/home', /@\/home is missing/],
  [
    'a folder that systemd creates',
    UNIT,
    'unit WorkingDirectory=/var/lib/shop StateDirectory=shop; script bin/stat :',
    NONE,
  ],
  [
    'a program in the search path of the unit',
    UNIT,
    'starts shop; unit "ExecSearchPath=/x @/ocf/resource.d/site"',
    NONE,
  ],
  [
    'an interpreter that env lacks',
    UNIT,
    'starts @/run; echo "#!/usr/bin/env none9" >run; chmod +x run',
    /interpreter none9 of/,
  ],
  [
    'variables that a job fetches',
    UNIT,
    'unit "EnvironmentFiles=@/env (ignore_errors=no)" Requires=fetch.service Type=oneshot',
    NONE,
  ],
  ['a number without an account', UNIT, 'unit User=47114', /account 47114 is missing/],
  [
    'a missing further group',
    UNIT,
    'unit SupplementaryGroups=no-such-group',
    /group no-such-group is missing/,
  ],
  ['a missing folder of the sandbox', UNIT, 'unit "ReadWritePaths=-@/a @/b"', /^.*@\/b is missing\n$/],
  [
    'a missing folder for the output',
    UNIT,
    written('StandardOutput=append:@/logs/out'),
    /@\/logs is missing/,
  ],
  [
    'a file that forbids the start',
    UNIT,
    written('ConditionPathExists=!@/unit'),
    /@\/unit forbids its start/,
  ],
  [
    'a program that systemd has not loaded',
    UNIT,
    `starts /bin/sh; ${written('"ExecStart=@/new -x"')}`,
    /@\/new is missing/,
  ],
  ['a program that a drop-in replaces', UNIT, written('ExecStart=@/old ExecStart= ExecStart=-@/new'), NONE],
  ['a written program in another root', UNIT, `unit RootDirectory=/x; ${written('ExecStart=@/new')}`, NONE],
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
  ['an unmet condition', UNIT, written('AssertPathExists=@/on'), /@\/on is missing/],
  [
    'a deleted condition, and an alternative',
    UNIT,
    written('ConditionPathExists=@/on ConditionHost= "ConditionPathExists=|@/on"'),
    NONE,
  ],
  ['a missing disk', `${MOUNT} device=@/sdb`, '', /@\/sdb is missing/],
  ['a disk of DRBD', `${MOUNT} device=@/sdb\nprimitive copy drbd\ngroup site copy files`, '', NONE],
  ['a database on a mirror', MIRRORED, 'for name in mysqld_safe getent; do script bin/$name :; done', NONE],
  [
    'an export on a volume group',
    EXPORTED,
    `for name in lvm exportfs; do script bin/$name :; done; ${ACTIVE}`,
    NONE,
  ],
  ['a missing label', `${MOUNT} device="-L shop"`, 'script bin/blkid "exit 2"', /disk LABEL=shop is missing/],
  ['a label that udev has not seen', `${MOUNT} device="-L shop"`, 'script bin/blkid :', NONE],
  [
    'a full disk for the output',
    UNIT,
    `${written('StandardOutput=append:@/logs/out')}; mkdir logs; script bin/stat '[ $4 != @/logs ] || echo 4096 9000 3 50 9'`,
    /the disk of @\/logs is full/,
  ],
  ['a missing interpreter beside other variables', UNIT, withVariables('PORT=1'), /interpreter none9/],
  [
    'a search path without the interpreter',
    UNIT,
    `${VENV}; unit 'Environment=A=1 PATH=/x'`,
    /interpreter none9 of @\/run is missing/,
  ],
  [
    'a search path with the interpreter',
    UNIT,
    `${VENV}; unit 'Environment=PATH=/x:@/venv "A=b PATH=/x c"'`,
    NONE,
  ],
  ['a search path with a blank', UNIT, `${VENV}; unit 'Environment="PATH=/x y"'`, NONE],
  [
    'a search path that a file replaces',
    UNIT,
    `${VENV}; unit Environment=PATH=@/venv; echo 'PATH="/x"' >env`,
    /interpreter none9/,
  ],
  ['the last search path of a file', UNIT, `${VENV}; echo PATH=/x >env; echo PATH=@/venv >>env`, NONE],
  ['a search path within another value', UNIT, `${VENV}; printf 'PATH=@/venv\nA="\nPATH=/x\n"' >env`, NONE],
  ['a search path with a relative folder', UNIT, withVariables('PATH=/x:venv'), NONE],
  ['a search path on the storage', STORED, withVariables('PATH=/x:@/data/bin'), NONE],
  ['a search path that a command may fill', UNIT, `${withVariables('PATH=/x')}; starts /bin/sh "" Pre`, NONE],
  ['a search path that PAM may replace', UNIT, `${withVariables('PATH=/x')}; unit PAMName=login`, NONE],
  [
    'a missing interpreter with options',
    UNIT,
    `${VENV}; echo '#!/usr/bin/env -S none9 -u' >run`,
    /interpreter none9/,
  ],
  [
    'a closed search path',
    UNIT,
    `${CLOSED_VENV}; unit ExecSearchPath=@/venv`,
    /nobody may not execute the interpreter none9/,
  ],
  [
    'a closed folder before an open one',
    UNIT,
    `${CLOSED_VENV}; script none9 :; echo PATH=@/venv:@ >env`,
    NONE,
  ],
  [
    'a closed interpreter',
    UNIT,
    `${CLOSED_VENV}; echo '#!@/venv/none9' >run`,
    /may not execute the interpreter @\/venv/,
  ],
  ['a folder of variables', UNIT, 'unit "EnvironmentFiles=@/bin (ignore_errors=no)"', /@\/bin is a folder/],
  ['an optional folder of variables', UNIT, 'unit "EnvironmentFiles=@/bin (ignore_errors=yes)"', NONE],
  ['a file as the working folder', UNIT, 'unit WorkingDirectory=@/unit', /@\/unit is not a folder/],
  ['a folder as the output', UNIT, written('StandardError=file:@/bin'), /@\/bin is a folder/],
  ['an output that the start creates', UNIT, written('StandardOutput=append:@/out'), NONE],
  ['a read-only log folder', UNIT, logsWith('ro,noatime'), /the disk of \/var\/log\S* is read-only/],
  ['a writable log folder', UNIT, logsWith('rw,errors=remount-ro'), NONE],
  ['a full disk', UNIT, disk('4096 9000 3 50 9'), /the disk of @ is full/],
  ['a disk without free inodes', UNIT, disk('4096 9000 8000 50 0'), /is full/],
  ['a large disk with some gigabytes', UNIT, disk('4096 900000000 900000 0 0'), NONE],
  ['a second copy of a unit', UNIT, ACTIVE, /unit shop.service is active outside the cluster/],
  ['a unit that has moved here meanwhile', UNIT, ACTIVE, NONE, { change: 'location go shop inf: node2' }],
  [
    'a unit of another resource',
    `${UNIT}\nprimitive twin systemd:shop\nlocation go twin inf: node2`,
    ACTIVE,
    NONE,
  ],
  ['a second address', VIP, 'script bin/ip "echo 2: eth0 inet 10.0.0.9/24"', /address 10.0.0.9 is active/],
  ['an address on lo', VIP, onLoopback(0), /address 10.0.0.9 on lo is active/],
  ['an address on lo that ARP ignores', VIP, onLoopback(1), NONE],
  [
    'an address on lo behind a firewall',
    VIP,
    `${onLoopback(0)}; script bin/nft 'echo table arp filter'`,
    NONE,
  ],
  ['an address on lo for direct routing', `${VIP} lvs_support=true`, onLoopback(0), NONE],
  ['an address on lo beside a director', `${VIP}\nprimitive lvs systemd:ldirectord`, onLoopback(0), NONE],
  ['a second address that belongs on lo', `${VIP} nic=lo`, onLoopback(1), /on lo is active/],
  ['a second mount', 'primitive files Filesystem directory=/proc/ device=proc', '', /mount \/proc is active/],
  ['an accepted finding', `${UNIT} meta accept-service-check=known`, ACTIVE, /^INFO: .*Accepted: known/],
])
  test(`the check ${expected === NONE ? 'accepts' : 'finds'} ${title}`, OPTIONS, async context =>
    assert.match(await createCluster(context, configuration, setup, options).check(), expected),
  );

test('an agent is only asked for its metadata, once for all its resources', OPTIONS, async context => {
  const { root, check, writes } = createCluster(context, `${OCF}\nprimitive other ocf:site:shop`, '');
  assert.equal(await check(), '');
  assert.equal(readFileSync(`${root}/calls`, 'utf8'), 'meta-data\n');
  assert.equal(writes.length, 1);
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
    createCluster(context, `${OCF} params file=/etc/corosync/shop`, '', { duringPause }).store();
  assert.match(await store(''), /missing/);
  assert.doesNotMatch(await store('touch shop'), /missing/);
});

test(
  'the account of a unit tries the files in its command line, unless it has further rights',
  OPTIONS,
  async context => {
    const setup =
      'starts "/bin/cat /etc/passwd"; unit User=nobody; script bin/setpriv \'case "$*" in *passed*) echo failed ;; esac\'';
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

test('a digest needs a key, and depends on it and on the content', OPTIONS, async context => {
  const { root, run, session, hosts } = createCluster(context, '', 'echo 1234 >pin');
  const digest = async key =>
    (await new Inquiry(session, SPARE, { storage: [], key }).ask('file', `${root}/pin`)).split(' ')[2];
  assert.equal(await digest(undefined), undefined);
  assert.notEqual(await digest('first-key'), await digest('second-key'));
  assert.doesNotMatch(hosts.commands.join(), /first-key/);
  run('echo random >authkey');
  const regular = await digest(undefined);
  assert.equal(await digest('first-key'), regular);
  run('echo 1235 >pin');
  assert.notEqual(await digest(undefined), regular);
});

for (const [title, configuration, setup, expected] of [
  [
    'is not executable on a banned node',
    OCF + BAN,
    `chmod -x ${AGENT}`,
    /^shop may fail its probe and its stop on node2.*not executable$/,
  ],
  ['is missing', OCF, `rm ${AGENT}`, /^WARNING: node2: shop cannot start there/],
  [
    'is not probed',
    `${OCF}\nlocation never shop resource-discovery=never -inf: node2`,
    `chmod -x ${AGENT}`,
    NONE,
  ],
  ['has no metadata on any node', OCF, `script ${AGENT} 'exit 3'`, NONE],
])
  test(`the shell tries a new agent that ${title}`, OPTIONS, async context => {
    const { session, start, status, read } = createCluster(context, configuration, setup);
    const risks = await listRejections(session, { before: start('').cib, after: status.cib });
    assert.match(risks.map(({ message }) => message).join() + read(), expected);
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
