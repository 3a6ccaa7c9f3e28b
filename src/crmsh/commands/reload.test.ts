import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getOperation } from '../../../test/support/hosts/fake-operations.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { createOverview } from '../../core/health/overview.ts';
import { CANNOT_RELOAD, RELOAD_REJECTED } from '../../system/reload-unit.ts';

const site = new ProcedureSite();
site.cluster.configure(`primitive files systemd:srv.mount; primitive api systemd:shop; primitive jobs systemd:jobs
group shop files api jobs; location shop-home shop inf: b
primitive proxy systemd:haproxy; clone proxies proxy; primitive idle systemd:idle meta target-role=Stopped`);
const execute = site.execute.bind(site);

/** The first reload ends with `firstStatus`. */
async function reload(id: string, firstStatus = 0) {
  const calls: string[] = [];
  site.execute = (command, origin) => {
    const { kind, unit } = getOperation(command);
    if (kind !== 'reload-service') return execute(command, origin);
    calls.push(`${unit} on ${command.host ?? origin}`);
    return { status: calls.length === 1 ? firstStatus : 0, output: '', errors: 'bad file' };
  };
  return { ...(await site.crm(`resource reload ${id}`)), calls };
}

test('the services of a group are reloaded on their host, and its mount is not', async () => {
  const { status, calls } = await reload('shop');
  assert.equal(status, 0);
  assert.deepEqual(calls, ['shop on b', 'jobs on b']);
});

test('a failed reload spares the other instances of a clone', async () => {
  assert.deepEqual((await reload('proxies')).calls.sort(), ['haproxy on a', 'haproxy on b']);
  const { status, calls, errors } = await reload('proxy', 1);
  assert.equal(status, 1);
  assert.equal(calls.length, 1);
  assert.match(errors, /cannot reload proxy: bad file/);
});

test('a unit without a reload command is an error, and the other members are reloaded', async () => {
  const { status, output, errors } = await reload('shop', CANNOT_RELOAD);
  assert.equal(status, 1);
  assert.match(errors, /has no ExecReload=; "crm resource restart api"/);
  assert.equal(output, 'jobs is reloaded on b\n');
});

function listWarnings(): readonly string[] {
  site.cluster.run(5000);
  const { problems } = createOverview(site.readStatus(), []);
  return problems.flatMap(({ kind, warns, text }) => (kind === 'failed-reload' && warns ? text : []));
}

const WARNING = 'The last reload of api on b has failed';

test('a rejected reload warns until a reload succeeds; a unit without one, or a failure of ssh, never does', async () => {
  for (const status of [CANNOT_RELOAD, 255]) await reload('api', status);
  assert.deepEqual(listWarnings(), []);

  await reload('api', RELOAD_REJECTED);
  await reload('jobs');
  assert.deepEqual(listWarnings(), [WARNING]);

  await reload('api');
  assert.deepEqual(listWarnings(), []);
});

test('a start on that node ends the warning, but a cleanup, a stop or a start elsewhere does not', async () => {
  await reload('api', RELOAD_REJECTED);
  await site.crm('resource refresh api');
  site.cluster.configure('location shop-home shop inf: a');
  site.cluster.run(30_000);
  assert.deepEqual(site.cluster.locate('api'), ['a']);
  assert.deepEqual(listWarnings(), [WARNING]);

  site.cluster.configure('location shop-home shop inf: b');
  site.cluster.run(30_000);
  assert.deepEqual(listWarnings(), []);
});

for (const [id, message] of [
  ['idle', /idle is not running/],
  ['web', /web has no service of systemd/],
  ['other', /other does not exist/],
])
  test(`the reload of ${id} is refused`, async () => {
    const { errors, calls } = await reload(id);
    assert.match(errors, message);
    assert.deepEqual(calls, []);
  });
