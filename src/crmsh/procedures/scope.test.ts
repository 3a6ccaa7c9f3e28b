import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';

for (const [relation, statements, expected] of [
  ['another service', '', 0],
  ['a service that it carries', '; order mail-after-web Mandatory: web mail', 2],
] as const)
  test(`a switchover ends with ${expected} if ${relation} fails meanwhile`, async () => {
    const site = new ProcedureSite();
    site.cluster.configure(
      `primitive mail ocf:pacemaker:Dummy op monitor interval=1s; location mail-on-a mail 100: a${statements}`,
    );
    site.cluster.run(10_000);
    site.onLine = line => /to run for/.test(line) && site.cluster.kill('mail', 'a');

    const { status, errors } = await site.crm('resource switchover web');
    assert.equal(status, expected, errors);
    assert.ok(site.readStatus().failures.some(({ resource }) => resource === 'mail'));
  });
