/** `crm resource log` with the real systemd and its journal. The hosts have no ssh. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { addHangingMount, FUSE_FILES } from './hanging-mount.ts';
import { type RemoteCluster, testWithRemotes } from './remote-cluster.ts';
import { runCommand } from './shop.ts';

/** No rule of the masker finds these by their form or by the word before them. */
const SECRETS = {
  inUnit: 'tulip-garden',
  inFile: 'violet/meadow',
  inOption: 'marigold',
  ofTwoLines: 'Qx\nbluebell',
  stored: 'snapdragon',
};

const UNIT = `[Service]
Environment=FIRST=${SECRETS.inUnit}
EnvironmentFile=/etc/shop.env
EnvironmentFile=-/etc/absent.env
ExecStartPre=/usr/local/bin/read-settings %i --password ${SECRETS.inOption}
ExecStart=/bin/sleep infinity
LogRateLimitIntervalSec=0
`;

/** journald splits a line after 48 KiB: here within the value of FIRST. The journal can lack the lines of a process that ends at once. */
const PROGRAM = String.raw`#!/bin/sh
echo "shop $1 begins on $(uname -n)"
if [ -e /run/flood ]; then
  yes "$(printf '%0400d' 0 | tr 0 '<')" | head -n 30000
  yes "$(printf '%0600d' 0 | sed 's/0/token_/g')" | head -n 300
  echo 'the flood is over'
  sleep 2
fi
[ -e /run/typo ] || exit 0
echo "one $FIRST two $SECOND three $3 four"
echo "$API_TOKEN"
echo "as a URL: $(echo "$SECOND" | sed 's,/,%2F,') and encoded: /$(printf %s "$FIRST" | base64)."
printf '%049146d%s\n' 0 "$FIRST"
printf '<b>bold</b> \033[31mred\033[0m \033]0;title\007bell\007 back\rwards\n'
echo 'line 12 has the unknown word colour' >&2
sleep 1; exit 1
`;

const AGENT = `#!/bin/sh
case $1 in
  meta-data) echo '<resource-agent name="Talker"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start) echo "starting with $OCF_RESKEY_word"; echo 'a warning' >&2; touch /run/talker ;;
  stop) rm -f /run/talker ;;
  monitor) [ -e /run/talker ] || exit 7; date +%s%3N >>/run/monitors ;;
esac
`;

const CONFIGURATION = `primitive node3 ocf:pacemaker:remote op monitor interval=30s
primitive address ocf:pacemaker:Dummy
primitive shop-unit systemd:shop@blue op monitor interval=2s
group shop address shop-unit
location shop-first shop 100: node1
location shop-second shop 50: node2
primitive worker service:shop@green
clone workers worker
primitive talker ocf:lab:Talker op monitor interval=1s meta target-role=Stopped
location talker-home talker inf: node1`;

async function install(cluster: RemoteCluster): Promise<void> {
  const { hosts } = cluster;
  await hosts.writeFile('/etc/systemd/system/shop@.service', UNIT);
  await hosts.writeFile('/etc/shop.env', `SECOND=${SECRETS.inFile}\nAPI_TOKEN="${SECRETS.ofTwoLines}"\n`);
  await hosts.writeFile('/usr/local/bin/read-settings', PROGRAM);
  await hosts.writeFile('/usr/lib/ocf/resource.d/lab/Talker', AGENT);
  await hosts.executeOnAll(
    'chmod 755 /usr/local/bin/read-settings /usr/lib/ocf/resource.d/lab/Talker && systemctl daemon-reload',
  );

  await cluster.configure(CONFIGURATION);
  await cluster.waitForNodes('node3');
  await cluster.run(`mkdir -p /var/lib/pacemaker/lrm/secrets/talker && cd /var/lib/pacemaker/lrm/secrets/talker &&
    echo ${SECRETS.stored} >word && printf ${SECRETS.stored} | md5sum | cut -c-32 >word.sign &&
    crm_resource -r talker -p word -v lrm:// && crm resource start talker`);
  await cluster.settle();
}

const readLog = (cluster: RemoteCluster, operands: string, host = 'node2') =>
  runCommand(cluster.hosts, host, `crm resource log ${operands}`);

/** Without the heading and the times. */
const listLines = (output: string): readonly string[] =>
  output.split('\n').flatMap(line => /^\d{4}-.*? {2}(.*)/.exec(line)?.[1] ?? []);

async function checkFailedUnit(cluster: RemoteCluster): Promise<void> {
  await cluster.hosts.execute('node1', 'touch /run/typo && systemctl kill -s KILL shop@blue');
  await cluster.waitFor('the failover', async () => (await cluster.findNodeOf('shop-unit')) === 'node2');

  const { status, output } = await readLog(cluster, 'shop');
  assert.equal(status, 0);
  assert.match(output, /^The journal of shop@blue.service on node1:\n/);
  const lines = listLines(output);
  const first = lines.findIndex(line => line.startsWith('one '));
  assert.deepEqual(lines.slice(first, first + 7), [
    'one ****** two ****** three ****** four',
    '******',
    '******',
    'as a URL: ****** and encoded: /******.',
    '[a line of more than 4 KB is left out]',
    '<b>bold</b> red bell� back�wards',
    'line 12 has the unknown word colour',
  ]);

  const traces = 'cibadmin -Q; cat /var/log/pacemaker/pacemaker.log /var/lib/pacemaker/events/*';
  for (const member of cluster.members)
    assert.equal(await cluster.hosts.succeeds(member, `(${traces}) | grep 'begins on'`), false);
}

async function checkOtherResources(cluster: RemoteCluster): Promise<void> {
  for (const [node, host] of [
    ['node1', 'node3'],
    ['node3', 'node1'],
    ['node3', 'node2'],
  ]) {
    const { output } = await readLog(cluster, `workers ${node}`, host);
    assert.match(output, new RegExp(`^The journal of shop@green.service on ${node}:\n.*Started `, 's'));
  }

  assert.deepEqual(listLines((await readLog(cluster, 'talker')).output), [
    'start of talker ended with exit status 0:',
    '  starting with ******',
    '  a warning',
  ]);
  assert.match((await readLog(cluster, 'talker node3')).output, /The agent has printed nothing there/);
  assert.match((await readLog(cluster, 'shop node3')).output, /The journal has no line of this unit/);
}

async function checkSecondName(cluster: RemoteCluster): Promise<void> {
  const unit =
    '[Service]\nLogNamespace=books\nExecStart=/bin/sh -c "echo ledger is open; exec sleep infinity"\n';
  await cluster.hosts.writeFile('/etc/systemd/system/ledger.service', unit);
  await cluster.hosts.executeOnAll(
    'ln -s ledger.service /etc/systemd/system/books.service && systemctl daemon-reload',
  );
  await cluster.configure('primitive books systemd:books');
  await cluster.settle();

  const lines = /^The journal of ledger.service(?=.*Started )(?=.* {2}ledger is open)/s;
  await cluster.waitFor('the lines', async () => lines.test((await readLog(cluster, 'books')).output));
}

async function checkUnknownSecrets(cluster: RemoteCluster): Promise<void> {
  for (const [change, undo, reason] of [
    [
      'mv /etc/shop.env /run',
      'mv /run/shop.env /etc',
      'its EnvironmentFile= /etc/shop.env is missing on this host',
    ],
    [
      'mkdir /etc/absent.env',
      'rmdir /etc/absent.env',
      'a file of its EnvironmentFile= cannot be read, or has a wildcard',
    ],
  ]) {
    await cluster.hosts.execute('node1', change);
    const { status, output } = await readLog(cluster, 'shop node1');
    await cluster.hosts.execute('node1', undo);
    assert.equal(status, 1);
    assert.equal(
      output,
      `ERROR: no log of shop-unit on node1: the journal of shop@blue.service is not shown, because its secrets cannot be masked: ${reason}\n`,
    );
  }
}

async function checkPermissions(cluster: RemoteCluster): Promise<void> {
  await cluster.hosts.execute('node2', 'useradd -G haclient olga && useradd -G haclient carl');
  await cluster.configure(`role operator read xpath:/cib write xpath:/cib/status
role configurer read xpath:/cib write xpath:/cib/configuration/resources
acl_target olga operator
acl_target carl configurer
property enable-acl=true`);
  const readAs = (user: string) =>
    runCommand(cluster.hosts, 'node2', `runuser -u ${user} -- crm resource log shop`);

  assert.partialDeepStrictEqual(await readAs('olga'), {
    status: 1,
    output:
      'ERROR: no log of shop-unit on node1: Permission denied: a log is only for users who may configure resources\n',
  });
  assert.match((await readAs('carl')).output, /the unknown word colour/);
}

/**
 * Returns the reply of the API on node2 for a log of node1. Unlike the shell, the server is running already, so the duration is that of
 * the request. The monitors of `talker` on node1 have an interval of 1 s, and the margins are for a busy machine.
 */
async function measureRequest(cluster: RemoteCluster, context: TestContext, resource: string) {
  const address = new URL(
    /http\S+/.exec(await cluster.hosts.execute('node2', 'pacemaker-web --show-address'))?.[0] ?? '',
  );
  const url = `${address.origin}/api/v1/resources/${resource}/log?node=node1`;
  const header = `Authorization: Bearer ${address.searchParams.get('key')}`;
  await cluster.hosts.execute('node1', ': >/run/monitors; sleep 2');

  const curl = `curl -sk --noproxy '*' -H '${header}' -w '\\n%{time_total}' '${url}'`;
  const [body = '', seconds] = (await cluster.hosts.execute('node2', curl)).split('\n');
  const times = await cluster.hosts.execute('node1', 'sleep 2; cat /run/monitors; date +%s%3N');
  const monitors = times.trim().split('\n').map(Number);
  const pauseMs = Math.max(...monitors.slice(1).map((time, i) => time - (monitors[i] ?? time)));
  context.diagnostic(
    `reply of ${body.length} characters after ${seconds} s; monitors at most ${pauseMs} ms apart`,
  );

  assert.ok(Number(seconds) < 5.5, `the request took ${seconds} s`);
  assert.ok(pauseMs < 2500, `a monitor came ${pauseMs} ms after the one before it`);
  return JSON.parse(body);
}

async function checkHugeJournal(cluster: RemoteCluster, context: TestContext): Promise<void> {
  await cluster.hosts.execute(
    'node1',
    'rm /run/typo && touch /run/flood && systemctl start shop@flood && systemctl stop shop@flood && journalctl --sync',
  );
  await cluster.configure('primitive flood systemd:shop@flood meta target-role=Stopped');
  await cluster.settle();

  const reply = await measureRequest(cluster, context, 'flood');
  assert.equal(reply.isCut, true);
  assert.ok(reply.lines.some(({ text }) => text === 'the flood is over'));
}

async function checkHangingJournal(cluster: RemoteCluster, context: TestContext): Promise<void> {
  // journald keeps its open files, and journalctl has to find them by their path.
  const mount = await addHangingMount(cluster.hosts, 'node1', '/run/log/journal');
  const first = await measureRequest(cluster, context, 'shop');
  const second = await measureRequest(cluster, context, 'shop');
  const processes = await cluster.hosts.execute('node1', 'pgrep -cx journalctl || true');
  await mount.remove();

  assert.equal(first.message, 'systemd or its journal has not answered within 4 s');
  assert.equal(second.message, 'journalctl still hangs in an earlier request');
  assert.equal(processes, '1\n');
  await cluster.waitFor(
    'the log can be read again',
    async () => (await readLog(cluster, 'shop')).status === 0,
  );
}

const missing = FUSE_FILES.find(path => !existsSync(path));

testWithRemotes(
  'the log of a resource comes from any node',
  { kind: 'ours', members: 2, remotes: 1, obstacle: missing && `${missing} is not installed` },
  async (cluster, context) => {
    await install(cluster);
    await cluster.hosts.execute('node2', 'systemctl start pacemaker-web');
    const check = (title: string, body: typeof checkHugeJournal) =>
      cluster.check(context, title, () => body(cluster, context));

    await check('the journal of a failed unit has no secret and no control character', checkFailedUnit);
    await check('a clone, the class service, an OCF agent and a remote node have logs', checkOtherResources);
    await check('a unit has its log under its second name, and in its namespace', checkSecondName);
    await check('nothing is shown if the values of the unit cannot be read', checkUnknownSecrets);
    await check('a huge journal is cut, and delays no monitor', checkHugeJournal);
    await check('a journal that hangs ends the request in time, and delays no monitor', checkHangingJournal);
    await check('an ACL user needs the permission to configure resources', checkPermissions);
  },
);

testWithRemotes(
  'a remote node without logs is named',
  { kind: 'debian', members: 2, remotes: 1 },
  async cluster => {
    await cluster.configure('primitive node3 ocf:pacemaker:remote\nprimitive job ocf:pacemaker:Dummy');
    await cluster.waitForNodes('node3');
    const { status, output } = await readLog(cluster, 'job node3');
    assert.equal(status, 1);
    assert.match(output, /pacemaker-remoted on node3 is Pacemaker's.*; use "journalctl" on node3/);
  },
);
