/** The guide for two sites, judged by one ledger to which all hosts append. `LAB_ROOT` must be Debian 13 with booth-pacemaker. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { formatCorosyncConfiguration } from './cluster.ts';
import { assertQuietDuring, assertQuietMaintenance, selectNodes } from './health.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';

const EAST = ['node1', 'node2'];
const WEST = ['node3', 'node4'];
const ARBITRATOR = 'node5';
const LEASE_SECONDS = 20;
const BOOTH_FILES = ['/usr/lib/ocf/resource.d/pacemaker/booth-site'];
const SLOW_MS = 150_000;

const shortenLease = (script: string): string =>
  script
    .replace('expire = 120', `expire = ${LEASE_SECONDS}\n  timeout = 2\n  retries = 3`)
    .replace('acquire-after = 60', 'acquire-after = 15\nticket = by-hand\n  mode = manual');

testOnHosts(
  'two sites never run the ledger at the same time',
  5,
  async (hosts, context) => {
    const run = (names: readonly string[], script: string) =>
      Promise.all(names.map(host => hosts.execute(host, `set -e\n${script}`)));
    const ledger = join(hosts.sharedFolder, 'ledger');
    /** The host and the id of each run of the service, whenever the writer changes. */
    const listWriters = () =>
      (readFileSync(ledger, 'utf8').match(/.+\n/g) ?? []).filter((line, i, all) => line !== all[i - 1]);
    const findWriter = () => listWriters().at(-1)?.split(' ')[0];
    const waitForLedger = async (site: readonly string[], step: string) => {
      const [begin, { length }] = [Date.now(), readFileSync(ledger)];
      await waitUntil(
        step,
        async () => readFileSync(ledger).length > length && site.includes(findWriter()),
        SLOW_MS,
      );
      assert.deepEqual(
        listWriters(),
        [...new Set(listWriters())],
        'a writer has written after its successor',
      );
      console.log(`${step}: ${findWriter()} writes after ${Date.now() - begin} ms`);
    };
    const waitForOutput = (host: string, command: string, pattern: RegExp) =>
      waitUntil(
        `${command} on ${host}: ${pattern}`,
        async () => pattern.test(await hosts.execute(host, command).catch(() => '')) || wait(2000, false),
        SLOW_MS,
      );
    const waitForHealth = (host: string, pattern: RegExp) =>
      waitForOutput(host, 'crm_mon -1 --exclude=all --include=health', pattern);
    const waitForStandbySite = async ([host]: readonly string[]) => {
      await waitForHealth(host, new RegExp(`The site 10.77.0.${EAST.includes(host) ? 152 : 151} has ticket`));
      await waitForOutput(host, 'crm_mon -s', /CLUSTER OK: 2 nodes/);
    };
    const cutOff = (site: readonly string[]) =>
      hosts.control('split', `${site}`, `${hosts.names.filter(name => !site.includes(name))}`);

    writeFileSync(ledger, '');
    await hosts.allowSsh();
    await hosts.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\n');
    await hosts.writeFile(
      '/etc/systemd/system/ledger.service',
      `[Service]\nExecStart=sh -c 'while echo %H $INVOCATION_ID >>${ledger}; do sleep 0.1; done'\n`,
    );
    await run([...EAST, ...WEST], `dpkg -i ${sharePackage(hosts, buildReleasedPackage(PREVIOUS))}`);
    for (const site of [EAST, WEST])
      await run(
        site,
        `echo '${formatCorosyncConfiguration(site).replace('token: 1000', 'token: 3000')}' >/etc/corosync/corosync.conf; systemctl enable --now corosync pacemaker`,
      );
    for (const site of [EAST, WEST]) {
      await waitForOutput(site[0], 'crm_mon -1', /Online: \[ node\d node\d \]/);
      await run(
        [site[0]],
        `crm configure primitive power stonith:fence_lab params pcmk_host_list=${site}; crm_attribute -n load-threshold -v 10000%`,
      );
    }
    const parts = readParts('operating/two-sites.md', hosts.names);
    const runPart = part => run(part.hosts, shortenLease(part.commands.join('\n')));
    for (const part of parts.slice(0, -1)) await runPart(part);
    await waitForLedger(EAST, 'the first grant');

    const post = (verb: string) =>
      hosts.execute(
        'node3',
        `curl -s -X POST -H "Authorization: Bearer $(pacemaker-web --show-address | sed 's/.*key=//')" http://127.0.0.1:7630/api/v1/tickets/ledger-site/${verb}`,
      );

    const findSites = () => (EAST.includes(findWriter()) ? [EAST, WEST] : [WEST, EAST]);
    const testNoEffect = (title: string, fault: () => Promise<unknown>) =>
      context.test(`${title} does not interrupt the ledger`, async () => {
        const [writers, [active, waiting]] = [listWriters(), findSites()];
        await fault().finally(() => hosts.control('heal'));
        await waitForStandbySite(waiting);
        await waitForLedger(active, title);
        assert.deepEqual(listWriters(), writers);
      });
    const testFailover = (title: string, fault, repair = _site => hosts.control('heal')) =>
      context.test(`the other site takes over if ${title}`, async () => {
        const [active, waiting] = findSites();
        await fault(active);
        await waitForLedger(waiting, title).finally(() => repair(active));
        await waitForStandbySite(active);
        await waitForLedger(waiting, 'the return of the site');
      });

    await testNoEffect('an upgrade', async () => {
      const upgrade = `dpkg -i ${buildPresentPackage(hosts)}`;
      for (const i of [0, 1]) await run([EAST[i], WEST[i]], upgrade);
    });
    await testNoEffect('a partition between the sites', async () => {
      await hosts.control('split', `${EAST}`, `${WEST}`);
      await Promise.all([waitForHealth('node3', /No site is known/), wait(2 * LEASE_SECONDS * 1000)]);
    });
    await testFailover('the active one is cut off', cutOff);
    await testFailover(
      'the active one loses its power',
      site => hosts.control('kill', ...site),
      site => hosts.control('boot', ...site),
    );

    await context.test('the guide and the API move the ticket through booth', async () => {
      await run(['node3'], 'systemctl start pacemaker-web');
      await waitForOutput('node3', 'curl -sf http://127.0.0.1:7630/health/cluster && echo well', /well/);
      const [refusal, remedy] = [
        await post('grant'),
        await hosts.execute('node3', 'crm_resource --why -r ledger'),
      ];
      await runPart(parts.at(-1));
      await waitForLedger(WEST, 'the planned move');
      assert.match(await post('revoke'), /"isCommitted":true/);
      await waitForHealth('node3', /No site is known/);
      assert.match(await post('grant'), /"isCommitted":true/);
      await waitForStandbySite(EAST);
      await run(['node3'], 'crm_resource --wait');
      await waitForLedger(WEST, 'a revocation and a grant by the API');
      assert.match(refusal, /"code":"booth".*granting a granted ticket/);
      assert.match(remedy, /booth grant -s 10.77.0.152/);
    });

    await run(['node1', 'node3'], 'crm configure set ledger-ticket.loss-policy fence');
    const writer = findWriter();
    await testFailover('the active one is cut off with loss-policy=fence', cutOff);
    assert.deepEqual(hosts.readFencedHosts(), [writer]);

    await context.test('a manual ticket, for which booth writes a past end, has not expired', async () => {
      await run(['node1'], 'booth grant -w -s 10.77.0.151 by-hand; sleep 2');
      assert.doesNotMatch(await hosts.execute('node1', 'crm_mon -1 --include=health'), /expired/);
    });
    await testNoEffect('the loss of the arbitrator', async () => {
      await hosts.control('kill', ARBITRATOR);
      await wait(1.5 * LEASE_SECONDS * 1000);
    });
  },
  BOOTH_FILES,
);

testOnHosts(
  'neither the active site nor the waiting one gives a warning',
  5,
  async hosts => {
    await hosts.allowSsh();
    await hosts.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\n');
    await hosts.writeFile('/etc/systemd/system/ledger.service', '[Service]\nExecStart=sleep infinity\n');
    await hosts.selectFirst(4).executeOnAll(`dpkg -i ${buildPresentPackage(hosts)}`);
    await Promise.all(
      [EAST, WEST].map(site =>
        hosts.execute(
          site[0],
          `set -e; crm cluster init -y -N ${site[1]}; crm_attribute -n load-threshold -v 10000%
crm configure primitive power stonith:fence_lab params pcmk_host_list=${site} pcmk_delay_max=2`,
        ),
      ),
    );
    for (const part of readParts('operating/two-sites.md', hosts.names).slice(0, -1))
      await Promise.all(part.hosts.map(host => hosts.execute(host, ['set -e', ...part.commands].join('\n'))));
    const [active, waiting] = [EAST, WEST].map(site => selectNodes(hosts, site));
    await assertQuietMaintenance(waiting);
    await assertQuietDuring(waiting, () => assertQuietMaintenance(active), 3000);
  },
  BOOTH_FILES,
);
