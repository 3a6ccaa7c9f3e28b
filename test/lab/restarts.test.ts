/** Clients during restarts of `pacemakerd`. */
import assert from 'node:assert/strict';
import { Cluster, formatCorosyncConfiguration, formatCrash } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const INCREMENT = `'<nvpair id="piped" value="value++"/>'`;

/** Each runs without a pause, with a new number in $i. The clients that count must not be repeated. */
const CLIENTS = {
  ticket: 'crm_ticket -t east -S serial --attr-value $i && [ $(crm_ticket -t east -G serial) = $i ]',
  transient: 'crm_attribute -l reboot -n serial -v $i',
  permanent: 'crm_attribute -l forever -n serial -v $i && [ $(crm_attribute -l forever -n serial -Gq) = $i ]',
  query: `cibadmin -Q | grep -c '</cib>'`,
  status: `crm_mon -1 >/tmp/status && grep 'web.*Started' /tmp/status || ! cat /tmp/status >&2`,
  'count-direct': 'crm_attribute -t rsc_defaults -n direct -v value++',
  'count-piped': `echo ${INCREMENT} | cibadmin -M -p`,
};

interface Tally {
  readonly name: string;
  readonly successes: number;
  readonly errors: readonly string[];
}

async function runClients(hosts: Hosts, count: number, restart: string): Promise<readonly Tally[]> {
  const run = (command: string) => hosts.execute('node1', command);
  await run(
    'rm -f /tmp/end; for name in direct piped; do crm_attribute -t rsc_defaults -n $name -i $name -v 0; done',
  );
  const tallies = Object.entries(CLIENTS).map(async ([name, command]) => {
    const output = await run(`i=0; until [ -e /tmp/end ]; do i=$((i + 1))
      if error=$({ ${command}; } 2>&1 >/dev/null); then echo ok; else echo "$i: $error" | tr '\\n' ' '; echo; fi; done`);
    const lines = output.trim().split('\n');
    const errors = lines.filter(line => line !== 'ok');
    return { name, successes: lines.length - errors.length, errors };
  });
  try {
    for (let i = 0; i < count; i += 1) await run(`sleep 0.${i % 10}; ${restart} && crm_node -n`);
  } finally {
    await run('touch /tmp/end');
  }
  return Promise.all(tallies);
}

async function assertCount(hosts: Hosts, { name, successes, errors }: Tally): Promise<void> {
  const value = Number(
    await hosts.execute('node1', `crm_attribute -t rsc_defaults -Gq -n ${name.slice('count-'.length)}`),
  );
  assert.ok(
    value >= successes && value <= successes + errors.length,
    `${name}: ${value} after ${successes} calls`,
  );
}

async function startCluster(hosts: Hosts): Promise<void> {
  const cluster = new Cluster(hosts);
  const configuration = formatCorosyncConfiguration(hosts.names).replace('token: 1000', 'token: 10000');
  await cluster.start(buildPresentPackage(hosts), { configuration });
  await cluster.enableFencing();
  await hosts.execute(
    'node1',
    `cibadmin -o resources -C -X '<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>'`,
  );
  await waitUntil('the service runs', async () => (await cluster.findNodeOf('web')) !== undefined);
}

testOnHosts('clients get no error in 50 reloads', 2, async (hosts, context) => {
  await startCluster(hosts);
  for (const tally of await runClients(hosts, 50, 'systemctl reload pacemaker')) {
    context.diagnostic(`${tally.name}: ${tally.successes} calls`);
    assert.deepEqual(tally.errors, [], tally.name);
    assert.ok(tally.successes >= 10);
    if (tally.name.startsWith('count-')) await assertCount(hosts, tally);
  }
  assert.deepEqual(hosts.readFencedHosts(), []);
});

testOnHosts(
  'in 20 kills, only increments in flight fail; a stopped node is not awaited',
  2,
  async (hosts, context) => {
    await startCluster(hosts);
    for (const tally of await runClients(hosts, 20, formatCrash(['pacemaker']))) {
      const { name, successes, errors } = tally;
      context.diagnostic(`${name}: ${successes} calls, ${errors.length} errors`);
      if (name.startsWith('count-')) await assertCount(hosts, tally);
      else assert.deepEqual(errors, [], name);
      for (const error of errors) assert.match(error, /may have been applied and cannot safely be repeated/);
      assert.ok(errors.length <= 20);
    }
    assert.deepEqual(hosts.readFencedHosts(), []);

    const query = 'timeout 20 cibadmin -Q 2>&1; echo $?';
    assert.match(
      await hosts.execute('node2', `systemctl stop pacemaker; ${query}`),
      /no cluster runs.*\n102/s,
    );
    const killForGood = `mkdir -p /run/systemd/system/pacemaker.service.d; cd /run/systemd/system/pacemaker.service.d
    printf '[Service]\\nRestart=no\\n' >once.conf; systemctl daemon-reload; kill -9 $(systemctl show -P MainPID pacemaker)`;
    assert.match(await hosts.execute('node1', `${killForGood}; ${query}`), /\n102/);
  },
);

testOnHosts(
  'with a full /run, a revoked ticket stays revoked after a crash; the daemons are locked',
  1,
  async hosts => {
    await startCluster(hosts);
    const run = (command: string) => hosts.execute('node1', command);
    for (const unit of ['pacemaker', 'pacemaker-execd']) {
      const locked = await run(
        `awk '/^VmLck/ { print $2 }' /proc/$(systemctl show -P MainPID ${unit})/status`,
      );
      assert.ok(Number(locked) > 30_000, `${unit} has locked ${locked} KiB`);
    }
    await run(
      `crm_ticket -t east -g --force && mount -o remount,size=$(($(df -k --output=used /run | tail -n 1) + 64))k /run`,
    );
    // The second record needs more space than the one before it.
    for (const note of ['short', 'long'.repeat(2000)]) {
      await run(
        `crm_ticket -t east -g --force; cat /dev/zero >>/run/flood; crm_ticket -t east -r --force -S note --attr-value ${note}`,
      );
      await run(formatCrash(['pacemaker']));
      assert.equal(
        await run('crm_ticket -t east -G granted -d absent'),
        note === 'short' ? 'false\n' : 'absent\n',
      );
    }
  },
);

/** Loaded into `pacemakerd`: fails at each transition while `rsc_defaults` has the word. The scheduler gets only changes. */
const BUG = `const { Worker } = require('node:worker_threads');
const { postMessage } = Worker.prototype;
let isPoisoned = false;
Worker.prototype.postMessage = function (request) {
  const text = JSON.stringify(request);
  if (text.includes('rsc_defaults')) isPoisoned = text.includes('poison');
  if (request.kind === 'transition' && isPoisoned) throw new Error('a planted bug');
  postMessage.call(this, request);
};`;

testOnHosts('a change that crashes each DC fences nobody, and can be undone', 2, async hosts => {
  await hosts.writeFile('/etc/bug.cjs', BUG);
  await hosts.executeOnAll('chmod 644 /etc/bug.cjs');
  // The package is not installed yet.
  await hosts.writeFile(
    '/etc/systemd/system/pacemaker.service.d/bug.conf',
    `[Service]\nExecStartPre=/bin/sh -c 'echo option --require=/etc/bug.cjs >>/usr/lib/pacemaker-ts/scripts/daemon-options'\n`,
  );
  await startCluster(hosts);
  const readHealth = () => hosts.execute('node1', 'crm_mon -1 --include=health');
  await hosts.execute('node1', 'crm_attribute -t rsc_defaults -n poison -v 1');
  await waitUntil(
    'both nodes decline',
    async () =>
      /Current DC: NONE/.test(await readHealth()) &&
      /node1 declines.*node2 declines/s.test(await readHealth()),
    180_000,
  );
  await hosts.execute('node1', 'crm_attribute -t rsc_defaults -n poison -D');
  await waitUntil('there is a DC', async () => !/declines|Current DC: NONE/.test(await readHealth()));
  await hosts.execute('node1', 'crm_resource --wait');
  for (const restarts of await hosts.executeOnAll('systemctl show -P NRestarts pacemaker'))
    assert.equal(Number(restarts), 3);
  assert.deepEqual(hosts.readFencedHosts(), []);
  assert.doesNotMatch((await hosts.executeOnAll('journalctl -u pacemaker-execd')).join(), /stop of web/);
});
