/** The playbook of the manual builds a platform from blank hosts. Its clients run through releases, the loss of a host and a rebalancing. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import { readPage } from './manual.ts';
import { FRONT_ADDRESS, PlatformSite } from './platform-site.ts';

const PATIENCE_MS = 180_000;
const MAX_FILE_LINES = 12;

const READ_STATE = `cibadmin --query --scope configuration
systemctl show -P InvocationID corosync pacemaker haproxy shop wiki mailer report.timer
head -n 1 /var/lib/postgresql/*/main/postmaster.pid`;
const READ_FILES = `find /etc/corosync /var/lib/pacemaker /root/.ssh -type f -exec md5sum {} + | sort
systemctl is-active corosync pacemaker haproxy shop || true`;

/** Returns the output with its errors. */
async function type(site: PlatformSite, command: string, host = 'node2'): Promise<string> {
  const begin = Date.now();
  const output = await site.servers
    .execute(host, `exec 2>&1; set -e; ${command}`)
    .catch(error => assert.fail(`${command}\n${error.stdout}`));
  console.log(`${host}$ ${command}\n${output}(${Date.now() - begin} ms)`);
  return output;
}

/** Returns the output, and then the exit status. */
const typeAsTeam = (site: PlatformSite, words: string): Promise<string> =>
  type(site, `runuser -u ada -- sudo -n ${words} && echo 'status 0' || echo "status $?"`);

/** The answers of the hosts on a port, without the hosts that are silent. */
async function listAnswers(site: PlatformSite, port: number): Promise<readonly string[]> {
  const answers = await Promise.all(site.servers.names.map(host => site.request(`http://${host}:${port}/`)));
  return answers.filter(Boolean);
}

const listReleases = async (site: PlatformSite): Promise<string> =>
  (await listAnswers(site, 8080)).map(answer => /release (\d)/.exec(answer)[1]).join();

/** Each service has served since this call. */
async function waitForServices(site: PlatformSite, releases: string): Promise<void> {
  const [mails, runs] = [site.readConfirmedMails().length, site.readRuns().length];
  const conditions = {
    'the front': async () => (await site.request(`http://${FRONT_ADDRESS}/`)).startsWith('release'),
    'the copies': async () => (await listReleases(site)) === releases,
    'the container': async () => (await listAnswers(site, 8081)).join() === 'Handbook in the container',
    'the worker': async () => site.readConfirmedMails().length > mails,
    'the job': async () => site.readRuns().length > runs,
  };
  for (const [name, condition] of Object.entries(conditions)) await waitUntil(name, condition, PATIENCE_MS);
}

async function assertNoRequestFails(
  site: PlatformSite,
  context: TestContext,
  work: () => Promise<void>,
): Promise<void> {
  const begin = Date.now();
  await work();
  const end = Date.now();
  await waitUntil('the last slow request has ended', async () =>
    site.readOutcomes().some(({ kind, endedAt }) => kind === 'slow' && endedAt > end),
  );

  const outcomes = site.readOutcomes().filter(({ sentAt }) => sentAt >= begin);
  context.diagnostic(`${outcomes.length} requests; the work took ${end - begin} ms`);
  assert.deepEqual(outcomes.filter(({ result }) => result !== '200').slice(0, 5), []);
}

async function build(site: PlatformSite): Promise<void> {
  assert.ok(readPage('examples/platform.crm').trimEnd().split('\n').length <= MAX_FILE_LINES);
  const { hasFailed, output } = await site.runPlaybook('-v', '-e', 'new_primary=node1');
  assert.ok(!hasFailed, output.slice(-6000));
  assert.doesNotMatch(output, /sesame|only-in-the-lab/);

  await site.createRole();
  await waitForServices(site, '1,1');
  await type(site, 'crm_resource --wait; crm service list');
  await site.startClient();
}

async function repeatPlaybook(site: PlatformSite): Promise<void> {
  const before = await site.servers.executeOnAll(READ_STATE);
  const { hasFailed, changedTasks, output } = await site.runPlaybook('-e', 'new_primary=node1');
  assert.deepEqual({ hasFailed, changedTasks }, { hasFailed: false, changedTasks: [] }, output.slice(-6000));
  assert.deepEqual(await site.servers.executeOnAll(READ_STATE), before);
}

async function mistypeAsTeam(site: PlatformSite): Promise<void> {
  const before = await site.servers.executeOnAll(`${READ_STATE}; readlink /opt/shop/current`);
  for (const words of [
    "deploy '2; touch /root/chosen'",
    "deploy '$(touch /root/chosen)'",
    "deploy '2\ntouch /root/chosen'",
    'deploy ..',
    'deploy --abort',
    'deploy 2 wiki',
    'deploy',
    'restart wiki',
    'log mailer',
    "'restart wiki'",
  ])
    assert.match(await typeAsTeam(site, `shop-admin ${words}`), /^usage: .*\nstatus 64\n$/);
  assert.match(await typeAsTeam(site, 'crm service deploy wiki true'), /password is required\nstatus 1\n$/);
  assert.match(
    await typeAsTeam(site, 'CIB_file=/tmp/own shop-admin log'),
    /not allowed to set .*\nstatus 1\n$/,
  );

  assert.deepEqual(await site.servers.executeOnAll(`${READ_STATE}; readlink /opt/shop/current`), before);
  await site.servers.executeOnAll('test ! -e /root/chosen');
}

async function deployGoodRelease(site: PlatformSite): Promise<void> {
  assert.match(await typeAsTeam(site, 'shop-admin deploy 2'), /status 0\n$/);
  assert.equal(await listReleases(site), '2,2');
  assert.deepEqual(await site.servers.executeOnAll('readlink /opt/shop/current'), ['2\n', '2\n', '2\n']);
  assert.match(await typeAsTeam(site, 'shop-admin log'), /release 2 is open.*status 0\n$/s);
}

async function restartAsTeam(site: PlatformSite): Promise<void> {
  const readRuns = (): Promise<readonly string[]> =>
    site.servers.executeOnAll('! systemctl -q is-active shop || systemctl show -P InvocationID shop');
  const before = await readRuns();
  assert.match(await typeAsTeam(site, 'shop-admin restart'), /status 0\n$/);
  assert.equal((await readRuns()).filter(run => run !== '' && !before.includes(run)).length, 2);
}

async function deployBadRelease(site: PlatformSite): Promise<void> {
  const command = "crm service deploy shop --within 10s 'ln -sfn 3 /opt/shop/current'";
  assert.match(await type(site, `${command} || echo "status $?"`), /status 2\n$/);
  assert.equal(await listReleases(site), '2,2');
  await type(site, "crm service deploy shop --watch 0 'ln -sfn 2 /opt/shop/current'");
}

async function scale(site: PlatformSite): Promise<void> {
  for (const releases of ['2,2,2', '2,2']) {
    await type(site, `crm service scale shop ${releases.split(',').length}; crm_resource --wait`);
    await waitUntil(`the copies are ${releases}`, async () => (await listReleases(site)) === releases);
  }
}

/** node1 has the primary, and so the job. The worker and the container join them first. */
async function loseHost(site: PlatformSite, context: TestContext): Promise<void> {
  for (const id of ['wiki', 'mailer'])
    await type(site, `crm resource locate ${id} | grep node1 || crm resource switchover ${id} node1`);
  assert.equal(site.readRuns().at(-1).host, 'node1');

  const begin = Date.now();
  await site.servers.control('hold', 'node1');
  await waitUntil('node1 is fenced', async () => site.servers.readFencedHosts().length > 0, PATIENCE_MS);
  await waitForServices(site, '2,2');
  context.diagnostic(`all services were back within ${Date.now() - begin} ms`);

  const { host: primary } = site.readRuns().at(-1);
  const confirmed = site.readConfirmedMails();
  const stored = await site.query(primary, 'SELECT id FROM mails WHERE NOT pg_is_in_recovery()');
  assert.deepEqual(
    confirmed.filter(id => !stored.includes(id)),
    [],
  );

  await site.servers.control('boot', 'node1');
  await waitUntil(
    'node1 has a standby',
    () => site.servers.succeeds('node1', 'su - postgres -c "psql -c SELECT" && crm_resource --wait'),
    PATIENCE_MS,
  );
}

async function rebalance(site: PlatformSite): Promise<void> {
  const countOnNode1 = async (): Promise<number> =>
    Number(
      await site.servers.execute('node1', 'systemctl is-active shop wiki mailer | grep -cx active || true'),
    );
  assert.equal(await countOnNode1(), 0);
  await type(site, 'crm service list; crm cluster rebalance --plan; crm cluster rebalance; crm service list');
  assert.ok((await countOnNode1()) > 0);

  const before = await site.servers.executeOnAll(READ_STATE);
  await type(site, 'crm cluster rebalance');
  assert.deepEqual(await site.servers.executeOnAll(READ_STATE), before);
}

async function runOnStoppedCluster(site: PlatformSite): Promise<void> {
  await type(site, 'crm cluster stop --all');
  const before = await site.servers.executeOnAll(READ_FILES);
  const { changedTasks, output } = await site.runPlaybook('-e', 'new_primary=node1');
  assert.deepEqual(changedTasks, []);
  assert.match(output, /TASK \[Require a running cluster\].*\nfatal: /);
  assert.deepEqual(await site.servers.executeOnAll(READ_FILES), before);
}

testOnHosts(
  'a platform from one playbook',
  4,
  async (hosts, context) => {
    const site = new PlatformSite(hosts);
    const checkClients = (title: string, work: (site: PlatformSite) => Promise<void>): Promise<void> =>
      context.test(title, step => assertNoRequestFails(site, step, () => work(site)));

    await site.installPrograms();
    await site.servers.executeOnAll('useradd --groups shop-team ada');
    site.preparePlaybook();
    await build(site);

    await checkClients('a second run changes nothing', repeatPlaybook);
    await context.test('the team can choose neither a command nor a service', () => mistypeAsTeam(site));
    await checkClients("the team's good release fails no request", deployGoodRelease);
    await checkClients("the team's restart fails no request", restartAsTeam);
    await checkClients('a bad release costs no copy and no request', deployBadRelease);
    await checkClients('scaling fails no request', scale);
    assert.deepEqual(hosts.readFencedHosts(), []);

    await context.test('all services survive a host, with each confirmed commit', step =>
      loseHost(site, step),
    );
    await checkClients('the returned host gets work', rebalance);
    await waitForServices(site, '2,2');

    const dueTimes = site.readRuns().map(({ due }) => due);
    assert.deepEqual(dueTimes, [...new Set(dueTimes)], 'no due time of the job has two runs');
    assert.deepEqual(hosts.readFencedHosts(), ['node1']);
    await context.test('a run on a stopped cluster changes nothing', () => runOnStoppedCluster(site));
  },
  [
    ...['ansible-playbook', 'podman', 'crun', 'pg_ctlcluster', 'sudo'].map(name => `/usr/bin/${name}`),
    '/usr/sbin/haproxy',
    '/usr/lib/python3/dist-packages/apt',
  ],
);
