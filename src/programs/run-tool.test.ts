import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientRequest } from '../core/messages/client.ts';
import { element } from '../core/xml/element.ts';
import { localNow } from '../system/clock.ts';
import { runTool } from './run-tool.ts';

const run = (name: string, ...args: readonly string[]) => {
  const requests: ClientRequest[] = [];
  const result = runTool(
    {
      name,
      args,
      environment: { TZ: process.env.TZ, zone_offset: String(localNow().zoneOffset) },
      identity: { user: 'root', groups: [] },
    },
    {
      request: async request => {
        requests.push(request);
        return { ok: true, output: element('cib', { epoch: 7 }) };
      },
      close: () => undefined,
    },
  );
  return { requests, result };
};

test('a tool sends its requests to pacemakerd and returns its output', async () => {
  const { requests, result } = run('cibadmin', '-Q');
  assert.deepEqual(await result, {
    output: [{ stream: 'output', text: '<cib epoch="7"/>\n' }],
    exitStatus: 0,
  });
  assert.deepEqual(requests, [{ kind: 'cib', operation: 'query' }]);
});

test('a tool does not run in pacemakerd if it reads or writes files of its caller', () => {
  assert.equal(run('cibadmin', '-M', '-x', 'file').result, undefined);
  assert.equal(run('cibadmin', '-Mp').result, undefined);
  assert.equal(run('cibadmin', '-Q', '--output-to=file').result, undefined);
  assert.equal(run('cibadmin', '--unknown').result, undefined);
  assert.equal(run('crm_simulate', '-L').result, undefined);
});

test('of crm_resource, only short commands run in pacemakerd', async () => {
  assert.equal((await run('crm_resource', '--locate', '-r', 'missing').result)?.exitStatus, 105);
  for (const option of ['--force-start', '--why', '--restart', '--wait'])
    assert.equal(run('crm_resource', '--locate', option, '-r', 'web').result, undefined);
});

for (const [reason, lines] of Object.entries({
  'runs the scheduler': [
    'crm_resource --why',
    'crm_mon -1 --include=health',
    'crm_mon -1 -I nodes,health',
    'crm_mon -1s',
  ],
  'does not end by itself': ['crm_mon', 'crm_mon -r', 'crm_mon --output-as=text', 'crm_mon -1 -d -E program'],
  'uses a file': [
    'crm_mon -1 -x file',
    'crm_mon -1 -h page',
    'crm_mon -1 --output-to=file',
    'crm_resource -L --output-to=file',
  ],
  'would do more if it ran again': [
    'crm_resource -r web --move',
    'crm_resource -r web --ban',
    'crm_resource -C -r web -M',
  ],
  'waits for another node or an agent': ['crmadmin -S node2', 'stonith_admin -Q power', 'stonith_admin -I'],
  'changes something, and its client can give up': [
    'stonith_admin -F node2',
    'stonith_admin -L -B node2',
    'stonith_admin -H node2 --cleanup',
    'stonith_admin -C node2',
  ],
}))
  test(`a command that ${reason} gets a process`, () => {
    for (const line of lines) assert.equal(run(...line.split(' ')).result, undefined, line);
  });

test('a tool does not run in pacemakerd for another user', () => {
  assert.equal(run('cibadmin', '--user', 'alice', '-Q').result, undefined);
});

test('pacemakerd lists the providers of agents', async () => {
  const result = await run('crm_resource', '--list-ocf-alternatives', 'Stateful').result;
  assert.ok(result?.output.some(({ text }) => text === 'pacemaker\n'));
});
