import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';

test('a configuration from two templates is applied after the editor has completed it', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context, {
    environment: { EDITOR: 'sed -i s/^ip=/ip=192.0.2.1/' },
  });
  const run = (line: string) => crm('configure', 'template', ...line.split(' '));
  assert.ok(await run('new shop virtual-ip mailto params email=root'));
  assert.equal(await run('apply shop'), false);
  assert.match(takeErrors(), /shop: virtual-ip needs values for: ip/);
  assert.ok((await run('edit shop')) && (await run('apply shop')) && (await crm('configure', 'show')));
  assert.match(takeOutput(), /primitive shop-mailto .*email=root.*primitive shop-virtual-ip .*ip=192.0.2.1/s);
  for (const line of ['new shop lvm', 'new ../x lvm', 'new x lvm params size=1', 'new x', 'delete x'])
    assert.equal(await run(line), false, line);
  assert.ok((await run('new lvm')) && (await run('delete shop')) && (await run('list configs')));
  assert.equal(takeOutput(), 'Configurations: lvm\n');
});
