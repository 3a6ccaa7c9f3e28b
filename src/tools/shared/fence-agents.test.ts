import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFenceAgentMetadata } from './fence-agents.ts';

test('the metadata of a fence agent describe its use in the cluster', async () => {
  const metadata = await readFenceAgentMetadata('fence_watchdog', process.env);
  assert.match(metadata ?? '', /<action name="stop" timeout="20s"\/>/);
});

test('an agent that is not installed has no metadata', async () => {
  assert.equal(await readFenceAgentMetadata('fence_nonsense', process.env), undefined);
});
