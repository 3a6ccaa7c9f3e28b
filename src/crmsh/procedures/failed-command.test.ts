/** A command of a roll that fails may leave half a release on its host. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSite, define, ROLL } from '../../../test/support/hosts/dying-service.ts';

test('the host of a failed command gets no service back, and --abort names it', async () => {
  const site = createSite(`primitive disk ocf:heartbeat:Filesystem; ${define('till')}; group shop disk till`);
  site.host('b').exitStatus = 7;
  assert.match((await site.crm(`${ROLL} --watch 0`)).errors, /stopped at the command of b/);
  site.onLine = line => {
    if (!/to run for/.test(line)) return;
    for (const service of ['web', 'till']) site.cluster.world.truth.set(service, 'a', undefined);
  };
  const { output, errors } = await site.crm(`${ROLL} --continue`);
  assert.match(errors, /has failed on a/);
  assert.doesNotMatch(output + errors, /give web back|If the old one can read/);
  assert.match(errors, /the command has not succeeded on b, and may have changed/);
  assert.equal((await site.crm('cluster roll --wait')).status, 2);
  assert.match((await site.crm('cluster roll --abort')).errors, /not succeeded on b, and may have changed/);
  assert.equal((await site.crm('cluster roll --wait')).status, 0);
});
