/** The command of a problem ends it, once its cause is gone. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { ALERT } from '../../test/support/clusters/incident-alerts.ts';
import { breakService, createSite, ROLL } from '../../test/support/hosts/dying-service.ts';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { formatAlertFailure, identifyAlert } from '../core/cib/alert-failures.ts';
import { readAlerts } from '../core/cib/alerts.ts';
import { formatReloadFailure } from '../core/cib/reload-failures.ts';
import { judgeFailovers } from '../core/healing/node-losses.ts';
import { createOverview } from '../core/health/overview.ts';
import { DROPPED_CHANGES } from '../core/model/dropped-changes.ts';
import { readFencingHistory } from '../core/report/status/fencing-history.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { formatXml } from '../core/xml/format.ts';
import { parseXml } from '../core/xml/parse.ts';
import { parseStep } from '../planning/base/steps.ts';
import { createRequest } from '../planning/change.ts';
import { findCommandFolder } from '../system/project-folder.ts';

const SHOP = 'primitive shop ocf:heartbeat:anything op monitor interval=2s\nlocation home shop 50: n1\n';
const ADDRESS = 'primitive ip IPaddr2 params ip=192.0.2.1 op monitor interval=10s\n';
const DISK = 'primitive disk Filesystem op monitor interval=10s\n';
const OTHERS = ['n2', 'n3'];

const findProblem = (status, kind, fencing = []) =>
  createOverview(status, fencing, { failovers: judgeFailovers(status) }).problems.find(
    problem => problem.kind === kind,
  );

/** Fails on all nodes, and is repaired on one where it has not run last. */
function failStarts(cluster) {
  const repair = cluster.bringDown('shop', { nodes: ['n1', ...OTHERS] });
  cluster.run(30_000);
  repair();
  cluster.inject({ service: 'shop', nodes: cluster.locate('ip') });
}

/** Ends just after each start, on each node, until it has had its turns. Then only n1 stays broken. */
function keepDying(cluster) {
  const broken = new Set(['n1', ...OTHERS]);
  const kill = () => {
    for (const node of broken) cluster.kill('shop', node);
    cluster.world.queue.schedule(1000, kill);
  };
  kill();
  cluster.run(300_000, () => cluster.notes.loops[0]?.avoided.join() === OTHERS.join());
  cluster.run(20_000);
  for (const node of OTHERS) broken.delete(node);
}

// The kind; the configuration; the fault and the repair; the command.
for (const [kind, text, fail, expected] of [
  ['failed-operation', SHOP, cluster => cluster.kill('shop'), 'crm resource cleanup shop n1'],
  ['no-retry', SHOP, failStarts, 'crm resource retry shop'],
  ['no-retry', `${SHOP}${ADDRESS}group site ip shop`, failStarts, 'crm resource retry site'],
  ['no-retry', `${SHOP}${ADDRESS}${DISK}group site disk ip shop`, failStarts, 'crm resource cleanup site'],
  [
    'retry',
    SHOP.replace('op monitor', 'meta self-heal=true op monitor'),
    cluster => {
      const repair = cluster.bringDown('shop', { nodes: ['n1', ...OTHERS] });
      cluster.run(1_000_000);
      repair();
    },
    'crm resource retry shop',
  ],
  [
    'unstable',
    SHOP.replace('op monitor', 'meta self-heal=true op monitor'),
    keepDying,
    'crm resource cleanup shop',
  ],
  [
    'last-resort',
    SHOP.replace('op monitor', 'meta self-heal=true op monitor'),
    cluster => {
      const repair = cluster.inject({ service: 'shop', nodes: ['n1', 'n2'] });
      cluster.kill('shop');
      cluster.run(20_000);
      repair();
    },
    'crm resource cleanup shop',
  ],
  [
    'fenced-failure',
    SHOP,
    cluster => {
      const repair = cluster.inject({ service: 'shop', nodes: ['n1'], actions: ['start', 'stop'] });
      cluster.kill('shop');
      cluster.run(200_000);
      repair();
    },
    'crm resource cleanup shop n1',
  ],
])
  test(`"${expected}" ends ${kind}`, () => {
    const cluster = new HealingCluster(text);
    fail(cluster);
    cluster.run(10_000);
    const { command } = findProblem(cluster.status, kind) ?? assert.fail(`no ${kind}`);
    assert.equal(command, expected);

    cluster.change(command);
    cluster.run(120_000);
    assert.equal(findProblem(cluster.status, kind), undefined);
    assert.equal(cluster.locate('shop').length, 1);
  });

test('the reason against an attempt names the member that lacks self-heal', () => {
  const cluster = new HealingCluster(`${SHOP}${ADDRESS}group site ip shop`);
  failStarts(cluster);
  const { text, details } = findProblem(cluster.status, 'no-retry');
  assert.match(text, /because shop may hold data .* is not set there \(the default does not cover that\)/);
  assert.match(details, /"crm resource meta shop set self-heal true"/);
});

test('after the repair of the fence device, "crm node fence" ends node-lost at once', () => {
  const cluster = new HealingCluster(SHOP.replace('n1', 'n2'));
  const readProblem = () => {
    const { output } = cluster.request(cluster.dc, { kind: 'fencer', operation: 'history' });
    return findProblem(cluster.status, 'node-lost', readFencingHistory(output));
  };
  const { fencingBehaviour } = cluster.world;
  cluster.breakFencing();
  cluster.destroy('n2');
  cluster.run(1_200_000);
  cluster.world.fencingBehaviour = fencingBehaviour;
  cluster.run(5000);
  assert.equal(readProblem().command, 'crm node fence n2');

  cluster.change('crm node fence n2');
  cluster.run(5000);
  assert.equal(readProblem(), undefined);
  assert.equal(cluster.locate('shop').length, 1);
});

test('the command of lost-redundancy starts the instance on its repaired node', () => {
  const cluster = new HealingCluster(
    'primitive shop ocf:heartbeat:anything op monitor interval=2s\nclone shops shop',
  );
  cluster.bringDown('shop', { nodes: ['n2'] })();
  cluster.run(30_000);
  const { command } = findProblem(cluster.status, 'lost-redundancy');
  assert.equal(command, 'crm resource cleanup shops n2');

  cluster.change(command);
  cluster.run(30_000);
  assert.equal(findProblem(cluster.status, 'lost-redundancy'), undefined);
  assert.equal(cluster.locate('shop').length, 3);
});

test('the command of healing-disabled ends it, and brings a web server back', () => {
  const cluster = new HealingCluster(SHOP.replace('anything', 'nginx'));
  cluster.send({ kind: 'cib', operation: 'delete', xpath: "//nvpair[@name='self-heal']" });
  cluster.bringDown('shop', { nodes: ['n1', ...OTHERS] })();
  cluster.run(600_000);
  assert.deepEqual(cluster.locate('shop'), []);

  cluster.change(findProblem(cluster.status, 'healing-disabled').command.replace('crm configure ', ''));
  cluster.run(120_000);
  assert.equal(findProblem(cluster.status, 'healing-disabled'), undefined);
  assert.equal(cluster.locate('shop').length, 1);
});

test('the command for a roll that was given up ends that problem', async () => {
  const site = createSite();
  const readProblem = () => {
    site.cluster.run(70_000);
    return findProblem(site.readStatus(), 'unfinished-procedure');
  };
  breakService(site, 'web', 1);
  await site.crm(ROLL);
  await site.crm('cluster roll --abort');
  const { command } = readProblem();
  assert.equal(command, 'crm resource cleanup web a');

  site.cluster.request(site.cluster.node('b'), createRequest(parseStep(command), site.readStatus().now));
  assert.equal(readProblem(), undefined);
  assert.deepEqual(site.cluster.locate('web'), ['b']);
});

const TICKET = 'rsc_ticket needs-a a: shop\n';
const formatTicket = attributes => `<tickets><ticket_state id="a" granted="true" ${attributes}/></tickets>`;
const formatFailedAlert = ({ cib, now }) => {
  const [alert] = readAlerts(cib, { now, zoneOffset: 0 });
  return formatXml(formatAlertFailure({ node: 'n1', key: identifyAlert(alert) }, 'exit status 1'));
};

// These commands only change the CIB, so the real tools get it as a file.
for (const [kind, text, formatStatus = () => ''] of [
  ['maintenance', 'property maintenance-mode=true'],
  ['move-constraint', 'location cli-ban-shop-on-n2 shop role=Started -inf: n2'],
  ['dropped-changes', `node 1: n1 attributes ${DROPPED_CHANGES}=shop`],
  ['ticket-standby', TICKET, () => formatTicket('standby="true"')],
  ['ticket-expired', TICKET, () => formatTicket('owner="1" term="1" expires="1000"')],
  ['failed-alert', ALERT, formatFailedAlert],
  ['failed-reload', ALERT, () => formatXml(formatReloadFailure({ resource: 'shop', node: 'n1' }))],
])
  test(`the command of ${kind} ends it`, context => {
    const cluster = new HealingCluster(SHOP);
    cluster.change(text);
    const file = join(createTestFolder(context), 'cib.xml');
    writeFileSync(
      file,
      formatXml(cluster.status.cib).replace('</status>', `${formatStatus(cluster.status)}</status>`),
    );
    const readProblem = () =>
      findProblem(
        readClusterStatus({ cib: parseXml(readFileSync(file, 'utf8')).root, now: cluster.status.now }),
        kind,
      );

    const { command } = readProblem() ?? assert.fail(`no ${kind}`);
    const env = { ...process.env, CIB_file: file, PATH: `${findCommandFolder()}:${process.env.PATH}` };
    execFileSync('sh', ['-c', command], { env, stdio: 'pipe' });
    assert.equal(readProblem(), undefined);
  });
