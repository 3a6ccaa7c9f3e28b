/** Planned work sends no alert, and neither repeats nor resolves the alert of a problem that lasts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../test/support/clusters/checked-nodes.ts';
import { ALERT, collectAlerts } from '../../test/support/clusters/incident-alerts.ts';
import { ProcedureSite } from '../../test/support/hosts/procedure-site.ts';
import { sectionOf } from '../core/cib/sections.ts';
import { describeObstacle } from '../core/health/host-facts.ts';
import { CERTIFICATE_EXPIRY } from '../core/model/certificate-expiry.ts';
import { element } from '../core/xml/element.ts';
import { findDc } from './world/dc.ts';

/** A node checks itself two minutes after its start. */
const CHECK_INTERVAL_MS = 120_000;
const REPORT_INTERVAL_MS = 10_000;

/** The report of the host c while it has the fault. */
const FAULTS = {
  'a broken spare': {
    check: {
      services: [
        { id: 'web', findings: [{ ...describeObstacle('web', '/etc/web is missing'), allowsStart: true }] },
      ],
    },
  },
  'a full disk': {
    check: { findings: [{ level: 'error', cause: 'full-disk', text: 'the file system is 99 % full' }] },
  },
  'a stalled disk': { attribute: ['#stall-test', 'the disk of /var/log'] },
  'an expired certificate': { attribute: [CERTIFICATE_EXPIRY, '2001-01-01T00:00:00Z'] },
  'a missing vote': { event: isMissing => ({ kind: 'device-vote', isMissing }) },
};

/** Returns the site, and a function that waits and lists the alerts. `host.hasFault` switches the fault. */
function createSite({ check, attribute, event } = {}) {
  const site = new ProcedureSite(3);
  const { cluster } = site;
  const host = { hasFault: false };
  cluster.configure(ALERT);

  const send = (name, request) => {
    const { supervisor } = cluster.node(name);
    if (supervisor?.isStarted) supervisor.request(request, 'test', () => undefined, 'root');
  };
  const repeat = (intervalMs, report) =>
    cluster.world.queue.schedule(intervalMs, () => {
      report();
      repeat(intervalMs, report);
    });
  repeat(CHECK_INTERVAL_MS, () => {
    const status = site.readStatus();
    for (const { name } of status?.nodes.filter(({ online }) => online) ?? []) {
      const { cib } = withCheck(status, name, name === 'c' && host.hasFault ? check : {});
      const input = element('status', {}, sectionOf(cib, 'status').children.slice(-1));
      send(name, { kind: 'cib', operation: 'modify', section: 'status', input });
    }
  });
  repeat(REPORT_INTERVAL_MS, () => {
    const [name, value] = attribute ?? [];
    const change = host.hasFault ? { operation: 'update', value } : { operation: 'delete' };
    if (attribute) send('c', { kind: 'attribute', name, ...change });
    if (event && cluster.node('c').supervisor?.isStarted)
      cluster.node('c').supervisor.handle(event(host.hasFault));
  });

  const take = collectAlerts(cluster);
  const wait = () => take(360_000).map(alert => `${alert.CRM_alert_incident_state}: ${alert.CRM_alert_desc}`);
  assert.deepEqual(wait(), []);
  return { site, host, wait };
}

const type = line => async site => {
  const { status, output, errors } = await site.crm(line);
  assert.equal(status, 0, `${line}: ${output}${errors}`);
};

function reboot({ cluster }, nodes) {
  for (const node of nodes) node.supervisor.handle({ kind: 'shut-down' });
  cluster.run(90_000);
  for (const node of nodes) node.reset(25_000);
}

const PLANNED_WORK = {
  'a switchover': type('resource switchover db a'),
  'a drain': type('node drain b'),
  'its end': site => site.cluster.configure('node 2: b attributes master-store=30 standby=off'),
  'a reboot of the DC': site => reboot(site, [findDc(site.cluster.world)]),
  'a reboot of c': site => reboot(site, [site.cluster.node('c')]),
  'a maintenance': site => site.cluster.configure('property maintenance-mode=true'),
  'the end of the maintenance': site => site.cluster.configure('property maintenance-mode=false'),
  'a new service': site =>
    site.cluster.configure('primitive mail ocf:pacemaker:Dummy op monitor interval=10s'),
  'a roll': type('cluster roll --reboot patch'),
  'a restart of all daemons': site => {
    for (const node of site.cluster.world.nodes) node.endSupervisor(false);
  },
  'a reboot of all hosts': site => reboot(site, site.cluster.world.nodes),
};

async function workWithoutAlerts({ site, wait }) {
  for (const [name, work] of Object.entries(PLANNED_WORK)) {
    await work(site);
    assert.deepEqual(wait(), [], name);
  }
}

test('a day of planned work sends no alert', () => workWithoutAlerts(createSite()));

for (const [name, fault] of Object.entries(FAULTS))
  test(`${name} gives one alert, which only its repair resolves`, async () => {
    const { site, host, wait } = createSite(fault);
    host.hasFault = true;
    const alerts = wait();
    assert.equal(alerts.length, 1, alerts.join('\n'));
    assert.match(alerts[0], /^open: .*\bc\b/);

    await workWithoutAlerts({ site, wait });

    host.hasFault = false;
    assert.deepEqual(wait(), [alerts[0].replace('open', 'resolved')]);
  });
