import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createAction, ExecutorBench } from '../../../../test/support/machines/executor-fixture.ts';

test('only the stop of a resource thaws its volume, and no other one', () => {
  const bench = new ExecutorBench();
  const agent = { standard: 'ocf', provider: 'heartbeat', type: 'Filesystem' };
  const perform = action => {
    bench.request({ kind: 'execute', action });
    const { effect, thawsFolders } = bench.lastSpawn;
    bench.feed({ kind: 'exited', effect, status: 0, stdout: '', stderr: '' });
    return thawsFolders;
  };
  bench.request({ kind: 'set-options', options: { web: { neededVolumes: 'files' } } });
  for (const [i, resource] of ['files', 'logs'].entries())
    perform(createAction(i + 1, 'start', { resource, agent, parameters: { directory: `/${resource}` } }));

  assert.equal(perform(createAction(3, 'start')), undefined);
  assert.deepEqual(perform(createAction(4, 'stop')), ['/files']);
});
