import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../test/support/clusters/simulated-server.ts';
import { isRelease, listDepartures } from '../planning/history/departures.ts';

test('the recorded history has the node that a service has left for a standby', async context => {
  const { call, settle } = await startServer(context);
  const { resources } = (await call('GET status')).body;
  const [node] = Object.keys(resources.find(({ id }: { id: string }) => id === 'res-Mail').cells);
  await call(`POST nodes/${node}/standby`);
  await settle();
  const releases = (await call(`POST nodes/${node}/online?plan`)).body.plan.differences.filter(isRelease);
  const departures = listDepartures((await call('GET history')).body, releases);
  assert.deepEqual(
    departures.find(({ resource }) => resource === 'res-Mail'),
    { resource: 'res-Mail', node, isPromotion: false, after: [`node ${node}`] },
  );
});
