/** A roll, a drain and a switchover with a `check-url`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { define, listPatched, ROLL } from '../../../test/support/hosts/dying-service.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { queryEvents } from '../../client/procedure.ts';
import { ProcedureRuns } from '../../client/procedure-runs.ts';
import { nodeName } from '../../core/model/names.ts';
import { readCib } from '../../sim/steered-cluster.ts';

const FOREVER = 10_000_000;

/** `web` runs on b. The roll changes a first, and then moves `web` there. */
function createSite(): ProcedureSite {
  const site = new ProcedureSite();
  site.cluster.configure(`${define('web', '10s')} meta check-url=http://127.0.0.1/web`, ['web']);
  site.cluster.run(15_000);
  return site;
}

/** The service errs on the node, from this long after its arrival. */
function breakRelease(
  { cluster }: ProcedureSite,
  node: string,
  { afterMs = 0, durationMs = FOREVER } = {},
): void {
  const { programs, queue } = cluster.world;
  const afflict = (): void =>
    programs.afflict({ service: 'web', symptom: 'erring', node: nodeName(node), durationMs });
  const look = (): void => {
    if (!cluster.locate('web').includes(node)) queue.schedule(10, look);
    else if (afterMs === 0) afflict();
    else queue.schedule(afterMs, afflict);
  };
  look();
}

for (const [title, afterMs] of [
  ['never serves', 0],
  ['errs in the last seconds of the watch', 28_000],
] as const)
  test(`a roll gives a service back that ${title}`, async () => {
    const site = createSite();
    breakRelease(site, 'a', { afterMs });
    const { status, output, errors } = await site.crm(ROLL);
    assert.equal(status, 2);
    assert.equal(listPatched(site), 'command a');
    assert.match(output, /give web back to b/);
    assert.match(
      errors,
      /web is not serving on a: 127.0.0.1:80 answers with the status 503.*the roll has changed a\./s,
    );
    assert.deepEqual(site.cluster.locate('web'), ['b']);
  });

test('a roll waits for a service that serves within the timeout of its start', async () => {
  const site = createSite();
  breakRelease(site, 'a', { durationMs: 15_000 });
  const { status, output } = await site.crm(ROLL);
  assert.equal(status, 0);
  assert.match(output, /waiting for web on a to serve/);
});

test('a roll can repair a service that did not serve before', async () => {
  const site = createSite();
  breakRelease(site, 'b', { durationMs: 90_000 });
  site.cluster.run(40_000);
  assert.equal((await site.crm(ROLL)).status, 0);
});

for (const command of ['resource switchover web a', 'node drain b'])
  test(`"${command}" warns if the service does not serve, and takes no longer`, async () => {
    async function measure(isBroken: boolean) {
      const site = createSite();
      if (isBroken) for (const node of ['a', 'c']) breakRelease(site, node);
      const begin = site.cluster.world.now;
      const { status, output } = await site.crm(command);
      assert.equal(status, 0);
      return { output, durationMs: site.cluster.world.now - begin };
    }
    const [good, bad] = [await measure(false), await measure(true)];
    assert.doesNotMatch(good.output, /WARNING/);
    assert.match(bad.output, /WARNING: web runs on [ac], but has not served yet/);
    assert.ok(bad.durationMs < good.durationMs + 1000, `${bad.durationMs} ms and ${good.durationMs} ms`);
  });

test('the result of a drain and the next forecast last until a slow program answers', async () => {
  const site = createSite();
  const { cluster } = site;
  breakRelease(site, 'a', { durationMs: 18_000 });
  const client = {
    request: async request => cluster.request(cluster.node('a'), request),
    readInput: async () => ({ cib: readCib(cluster.node('a')), now: cluster.node('a').clock() }),
    sleep: async (timeMs: number) => cluster.run(timeMs),
    elapsedMs: () => cluster.world.now,
  };
  const runs = new ProcedureRuns();
  const readDowntime = async () =>
    runs.read('drain', await queryEvents(client)).downtimes.find(({ resource }) => resource === 'web');

  runs.start('drain', { kind: 'drain', node: 'b' }, client);
  while (runs.isBusy) await setImmediate();
  assert.equal((await readDowntime()).precision, 'lower-limit');

  cluster.run(20_000);
  const { durationMs, precision } = await readDowntime();
  assert.equal(precision, 'exact');
  assert.ok(durationMs >= 18_000 && durationMs < 22_000, `${durationMs} ms`);

  await site.crm('node online b');
  cluster.run(15_000);
  const { output, errors } = await site.crm('resource switchover web b --plan');
  const [, seconds] = /^ +web: about ([\d.]+) s; at most/m.exec(output) ?? assert.fail(output + errors);
  assert.ok(Math.abs(Number(seconds) * 1000 - durationMs) <= 1000, output);
});
