/**
 * A cluster is left alone with faults that end by themselves. After each, all services must answer within the longest pause of a retry
 * plus 45 s, and survive the loss of their host. No other service may have restarted, and nothing may have run twice or lost a row.
 *
 * NIGHT_FAULTS is a pattern that selects faults, such as
 * "disk|Corosync". With NIGHT_MANAGER=pacemaker, the hosts keep Debian's Pacemaker, which may need a person.
 */
import assert from 'node:assert/strict';
import { testOnHosts } from './lab-test.ts';
import { configure, PACEMAKER_FILE, startCluster } from './matrix/managers.ts';
import { Site } from './matrix/site.ts';
import { listFalseStatements, startSampling } from './matrix/statements.ts';
import { FAULTS } from './night/faults.ts';
import { describeVerdict, judgeFault } from './night/judge.ts';
import { CONFIGURATION, NODES, prepareHosts, SERVICES } from './night/services.ts';

const manager = process.env.NIGHT_MANAGER ?? 'pacemaker-ts';
assert.ok(
  manager === 'pacemaker' || manager === 'pacemaker-ts',
  'NIGHT_MANAGER must be pacemaker or pacemaker-ts',
);
const isReference = manager === 'pacemaker';
const pattern = new RegExp(process.env.NIGHT_FAULTS ?? '');
const faults = Object.entries(FAULTS).filter(([name]) => pattern.test(name));
assert.ok(faults.length > 0, `NIGHT_FAULTS matches none of: ${Object.keys(FAULTS).join('; ')}`);

testOnHosts(
  isReference
    ? "with a person's cleanups, Debian's Pacemaker gets through the night without harm"
    : 'an unattended night needs no command',
  NODES.length + 1,
  async hosts => {
    const site = new Site(hosts);
    await startCluster(site.nodes, manager);
    await prepareHosts(site);
    if (!isReference) await startSampling(site);
    await configure(site.nodes, CONFIGURATION);
    await Promise.all(SERVICES.map(service => site.startClient(service)));

    const wrongLines: string[] = [];
    for (const [name, fault] of faults) {
      const verdict = await judgeFault(site, fault);
      const line = `${name}: ${describeVerdict(verdict)}`;
      console.log(line);
      if (verdict.harms.length > 0 || (verdict.needs.length > 0 && !isReference)) wrongLines.push(line);
    }
    if (!isReference) wrongLines.push(...(await listFalseStatements(site, SERVICES)));
    assert.deepEqual(wrongLines, []);
  },
  ['/usr/sbin/nginx', '/usr/sbin/mariadbd', ...(isReference ? [PACEMAKER_FILE] : [])],
);
