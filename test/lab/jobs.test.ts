/** A job of the real systemd writes to one ledger, through moves, a fencing, a partition and a restart of all hosts. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEventFile } from '../../src/core/messages/event-file.ts';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const PERIOD_S = 10;
const UNITS = '/etc/systemd/system';

/** The kernel keeps the lock as long as any process of a run exists. The file `mode` changes the next run. */
const formatJob = (folder: string): string => `#!/bin/sh
cd ${folder}
exec 9>>lock
flock -n 9 || echo "overlap $(date +%s) $(hostname)" >>ledger
mode=$(cat mode 2>/dev/null); rm -f mode
echo "begin $(date +%s) $(hostname) $mode" >>ledger
case $mode in
  endless) trap '' TERM; sleep 1000 ;;
  long) sleep ${2.3 * PERIOD_S}; exit 4 ;;
  bad) echo 'no such customer'; exit 3 ;;
esac
sleep 1
echo "end $(date +%s) $(hostname)" >>ledger
`;

class Site {
  readonly hosts: Hosts;
  readonly cluster: Cluster;
  /** A host that is up. */
  observer = 'node1';

  constructor(hosts: Hosts) {
    this.hosts = hosts;
    this.cluster = new Cluster(hosts);
  }

  run = (command: string): Promise<string> => this.hosts.execute(this.observer, `exec 2>&1; ${command}`);

  expect = (command: string, pattern: RegExp): Promise<void> =>
    waitUntil(`"${command}" prints ${pattern}`, async () =>
      pattern.test(await this.run(command).catch(() => '')),
    );

  readFile = (name: string): string => readFileSync(join(this.hosts.sharedFolder, name), 'utf8');

  setMode = (mode: string): void => writeFileSync(join(this.hosts.sharedFolder, 'mode'), mode);

  listLines(kind: string) {
    const lines = this.readFile('ledger').split('\n');
    return lines
      .map(line => line.split(' '))
      .flatMap(([word, time, host, mode]) => (word === kind ? { time: Number(time), host, mode } : []));
  }

  /** Returns the next line of that kind. */
  async awaitLine(kind: string, mode?: string) {
    const { length } = this.listLines(kind);
    const find = () =>
      this.listLines(kind)
        .slice(length)
        .find(line => mode === undefined || line.mode === mode);
    await waitUntil(`the next ${kind} in the ledger`, async () => find() !== undefined, 180_000);
    return find();
  }

  /** Returns the host of a run that only a kill ends, once the cluster has that run. Another host becomes the observer. */
  async beginEndlessRun(): Promise<string> {
    this.setMode('endless');
    const { host } = await this.awaitLine('begin', 'endless');
    this.observer = this.hosts.names.find(name => name !== host);
    await this.expect('crm service list', /running since/);
    return host;
  }

  async listEvents(state: string) {
    const { events } = parseEventFile(await this.run('cat /var/lib/pacemaker/events/events.jsonl'));
    return events.filter(event => event.kind === 'job' && event.state === state);
  }
}

async function install(site: Site): Promise<void> {
  const { hosts, cluster } = site;
  const folder = hosts.sharedFolder;
  const calendar = `OnCalendar=*:*:0/${PERIOD_S}\nAccuracySec=100ms`;
  await hosts.writeFile('/usr/local/bin/bills', formatJob(folder));
  await hosts.writeFile(
    '/usr/local/bin/alert',
    `#!/bin/sh\necho "$CRM_alert_incident_state $CRM_alert_desc" >>${folder}/alerts\n`,
  );
  await hosts.writeFile(
    `${UNITS}/bills.service`,
    '[Service]\nType=oneshot\nExecStart=/usr/local/bin/bills\n',
  );
  await hosts.writeFile(`${UNITS}/bills.timer`, `[Timer]\n${calendar}\n`);
  // The file of `systemctl edit`.
  await hosts.writeFile(`${UNITS}/bills.timer.d/override.conf`, '[Timer]\nPersistent=true\n');
  await hosts.writeFile(`${UNITS}/boot.timer`, '[Timer]\nOnBootSec=1min\nUnit=bills.service\n');
  await hosts.writeFile(`${UNITS}/shop.service`, '[Service]\nExecStart=/bin/sleep infinity\n');
  await hosts.executeOnAll('chmod 755 /usr/local/bin/bills /usr/local/bin/alert && systemctl daemon-reload');
  await site.run(
    `chmod a+x ${folder} && touch ${folder}/ledger && install -m 666 /dev/null ${folder}/alerts`,
  );

  await cluster.start(buildPresentPackage(hosts));
  await cluster.enableFencing();
  await site.run(`set -e; crm_attribute -n load-threshold -v 10000%
    crm configure rsc_defaults resource-stickiness=100
    crm configure alert file /usr/local/bin/alert meta incidents=true to none
    crm configure primitive shop systemd:shop op monitor interval=10s op stop timeout=100s op start timeout=100s`);

  assert.match(await site.run('! crm script run job id=boot timer=boot.timer'), /boot.timer has OnBootSec=/);
  await site.run('crm script run job id=bills timer=bills.timer with=shop');
  await site.awaitLine('end');
  await site.expect('crm service list', /^bills +scheduled on node\d .* last run .* succeeded; next 20/m);
}

/** The first host has an old stamp of `Persistent=true` when the timer returns. */
async function moveAndReturn(site: Site): Promise<void> {
  const { host: first } = await site.awaitLine('end');
  const second = site.hosts.names.find(name => name !== first);
  for (const host of [second, first]) {
    await site.run(`crm --yes --wait resource move shop ${host} && crm resource clear shop`);
    assert.equal((await site.awaitLine('end')).host, host);
  }
}

async function moveDuringRun(site: Site): Promise<void> {
  const host = await site.beginEndlessRun();
  assert.match(await site.run('! crm service run bills'), /bills is running on node\d already/);
  await site.run(`crm --yes --wait resource move shop ${site.observer} && crm resource clear shop`);
  assert.notEqual((await site.awaitLine('end')).host, host);
  assert.deepEqual(site.hosts.readFencedHosts(), []);
}

async function loseHost(site: Site, fault: 'kill' | 'isolate'): Promise<void> {
  const host = await site.beginEndlessRun();
  await site.hosts.control(fault, host);
  assert.notEqual((await site.awaitLine('end')).host, host);
  assert.equal(site.hosts.readFencedHosts().at(-1), host);
  await site.hosts.control('heal');
  await site.cluster.waitUntilOnline();
}

async function restartAllHosts(site: Site): Promise<void> {
  const { hosts } = site;
  await site.beginEndlessRun();
  await hosts.control('kill', ...hosts.names);
  const bootAt = Date.now() + 1.2 * PERIOD_S * 1000;
  await waitUntil('a due time has passed', async () => Date.now() > bootAt);
  await hosts.control('boot', ...hosts.names);
  await site.awaitLine('end');
  await site.cluster.waitUntilOnline();

  // After a start of the cluster, the record lags some seconds behind the status.
  await waitUntil('the record has the missed runs', async () =>
    (await site.listEvents('missed')).some(({ to }) => to >= bootAt),
  );
}

async function checkLedger(site: Site): Promise<string> {
  assert.deepEqual(site.listLines('overlap'), []);
  const runs = site.listLines('begin');
  const dueTimes = runs.map(({ time }) => time - (time % PERIOD_S));
  assert.deepEqual(dueTimes, [...new Set(dueTimes)], 'no due time has two runs');

  await site.expect('crm service list', /succeeded/);
  const gaps = await site.listEvents('missed');
  let missedCount = 0;
  for (let due = dueTimes[0]; due < dueTimes.at(-1); due += PERIOD_S) {
    const isReported = gaps.some(({ from, to }) => from <= due * 1000 && due * 1000 <= to);
    assert.equal(isReported, !dueTimes.includes(due), `the report on ${due} in ${JSON.stringify(gaps)}`);
    if (isReported) missedCount += 1;
  }
  assert.ok(missedCount >= 2, 'the faults have cost runs');

  const cutOff = await site.listEvents('cut-off');
  assert.deepEqual(
    cutOff.map(({ node, from }) => `${node} ${Math.floor(from / 1000 / PERIOD_S)}`),
    runs
      .filter(({ mode }) => mode === 'endless')
      .map(({ host, time }) => `${host} ${Math.floor(time / PERIOD_S)}`),
  );
  return `${runs.length} runs, ${cutOff.length} of them cut off; ${missedCount} due times are reported as missed`;
}

/** systemd begins the next run at once, so the unit keeps no result of the long one. */
async function overrun(site: Site): Promise<void> {
  const { length } = await site.listEvents('missed');
  site.setMode('long');
  await site.awaitLine('end');
  await waitUntil(
    'the skipped run is reported',
    async () => (await site.listEvents('missed')).length === length + 1,
  );
  assert.equal((await site.listEvents('failed')).length, 1);
}

async function runByHand(site: Site): Promise<void> {
  const { hosts } = site;
  await hosts.writeFile(`${UNITS}/bills.timer`, '[Timer]\nOnCalendar=2199-01-01 02:00\n');
  await hosts.executeOnAll('systemctl daemon-reload');
  await site.expect('crm service list', /spare: [\w, ]+last run .* succeeded; next 2199-01-01 02:00/);
  const host = await site.cluster.findNodeOf('bills');
  site.observer = hosts.names.find(name => name !== host);
  const epoch = await site.run('cibadmin -Q | grep -o " epoch=[^ ]*"');
  rmSync(join(hosts.sharedFolder, 'alerts'));
  await site.run(`install -m 666 /dev/null ${hosts.sharedFolder}/alerts`);

  site.setMode('bad');
  assert.match(await site.run('! crm service run bills'), /has failed \(exit-code\) with exit status 3/);
  assert.match(await site.run('crm resource log bills'), /no such customer/);
  assert.match(await site.run('crm_mon -s'), /^CLUSTER WARN: The run of bills on node\d .* has failed/);
  await site.expect(`cat ${hosts.sharedFolder}/alerts`, /^open .*The run of bills .* has failed/m);

  // A new executor continues to follow the timer.
  await hosts.execute(host, 'systemctl kill -s KILL pacemaker-execd');
  await site.expect('crm service run bills', new RegExp(`the run of bills on ${host} succeeded`));
  await site.expect(`cat ${hosts.sharedFolder}/alerts`, /^resolved .*The run of bills .* has failed/m);
  assert.equal(await site.cluster.findNodeOf('bills'), host);
  assert.equal(await site.run('cibadmin -Q | grep -o " epoch=[^ ]*"'), epoch);
}

testOnHosts(
  'a job runs once for each due time, and each missing run is reported',
  3,
  async (hosts, context) => {
    const site = new Site(hosts);
    await install(site);

    await moveAndReturn(site);
    await moveDuringRun(site);
    await loseHost(site, 'kill');
    await loseHost(site, 'isolate');
    await restartAllHosts(site);
    context.diagnostic(await checkLedger(site));

    await overrun(site);
    await runByHand(site);
  },
);
