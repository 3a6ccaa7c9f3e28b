import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { AgentCatalogue } from './agent-catalogue.ts';
import type { Agents } from './services.ts';

test('each agent runs once, and one without metadata stays in the list', async () => {
  const calls: string[] = [];
  const agents: Partial<Agents> = {
    list: async () => ['ocf:a:Good', 'ocf:a:Broken', 'stonith:fence_a'],
    listUnits: async () => ['systemd:nginx'],
    readMetadata: async name => {
      calls.push(name);
      return name.endsWith('Broken')
        ? '<'
        : '<resource-agent><shortdesc>short</shortdesc><longdesc>long</longdesc></resource-agent>';
    },
  };
  const catalogue = new AgentCatalogue(agents as Agents);
  const [first, second] = await Promise.all([catalogue.read('resource'), catalogue.read('resource')]);
  assert.equal(first.isComplete, false);
  assert.equal(second.agents.length, 3);
  await nextTurn();
  assert.deepEqual(await catalogue.read('resource'), {
    agents: [
      { name: 'ocf:a:Good', summary: 'short', help: 'long' },
      { name: 'ocf:a:Broken', summary: '', help: '' },
      { name: 'systemd:nginx', summary: 'long', help: '' },
    ],
    isComplete: true,
  });
  assert.deepEqual(calls, ['ocf:a:Good', 'ocf:a:Broken', 'systemd:nginx']);
});
