import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';

const WEB = 'primitive web ocf:pacemaker:Dummy; location home web inf: a; location spare web 5: b';

for (const lifetime of ['', ' forever'])
  test(`"standby a on${lifetime}" empties the node, and "standby a off" ends that`, async context => {
    const { cluster, crm } = createProcedureBench(context, WEB);
    const locateAfter = async (line: string) => {
      const { status, errors } = await crm(line);
      assert.equal(status, 0, errors);
      cluster.run(5000);
      return cluster.locate('web');
    };

    assert.deepEqual(await locateAfter(`node standby a on${lifetime}`), ['b']);
    assert.deepEqual(await locateAfter('node standby a off'), ['a']);
  });

test('"maintenance a on" begins the maintenance of that node, and "off" ends it', async context => {
  const { crm } = createProcedureBench(context, WEB);
  for (const [word, value] of [
    ['on', 'true'],
    ['off', 'false'],
  ]) {
    assert.equal((await crm(`node maintenance a ${word}`)).status, 0);
    assert.match((await crm('node show a')).output, new RegExp(`maintenance=${value}`));
  }
});
