import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';
import { formatXml } from '../../core/xml/format.ts';
import { readCib } from '../../sim/steered-cluster.ts';

const define = (values: string) => `primitive mail ocf:pacemaker:Dummy params ${values}`;

test('undo takes the last change of an administrator back, and a repetition changes nothing', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(
    context,
    `${SERVICES}; ${define('fake=good')}`,
  );
  cluster.configure(define('fake=wrong'));
  cluster.configure('property redis_replication: store_REPL_INFO=b');
  assert.equal((await crm('resource switchover web b')).status, 0);
  const list = (await crm('configure changes 1')).output;
  assert.match(list, /^\w{6} {2}\w{3} +\d+ [\d:]{8} {2}root with \S+ on a\n {4}set fake=wrong for mail\n$/);
  assert.match((await crm('configure changes --all')).output, /store_REPL_INFO/);
  const plan = (await crm('configure undo --plan')).output;
  assert.match(plan, /- .*fake=wrong\n.*\+ .*fake=good.*mail (?:restarts|reloads)/s);
  assert.match(readConfiguration(), /fake=wrong/);
  assert.equal((await crm('configure undo --token 0000')).status, 1);
  assert.equal((await crm(`configure undo --token ${/--token (\w+)/.exec(plan)?.[1]}`)).status, 0);
  cluster.run(5000);
  assert.match(
    (await crm('configure undo')).output,
    /^Nothing was changed: the last change has taken \w{6} back/,
  );
  assert.match((await crm(`configure undo ${list.slice(0, 6)}`)).output, /Nothing of this change is left/);
  assert.match(readConfiguration(), /fake=good.*store_REPL_INFO=b/s);
  assert.match((await crm('configure undo zzz')).errors, /has no change zzz/);
});

test('an old password comes from the saved CIBs of the node, and is never printed', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'node-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const environment = { PCMK_node_folder: folder };
  const { crm, cluster, readConfiguration } = createProcedureBench(context, define('passwd=first'), {
    environment,
  });
  const files = new Map();
  const save = (name: string) =>
    files.set(name, [formatXml(readCib(cluster.node('a'))), cluster.node('a').clock() / 1000 - 5]);
  save('cib-7.raw');
  cluster.configure(define('passwd=second'));
  save('cib.xml');
  assert.match((await crm('configure undo')).errors, /the record of events has neither/);
  mkdirSync(join(folder, 'cib'));
  for (const [name, [text, time]] of files) {
    writeFileSync(join(folder, 'cib', name), text);
    utimesSync(join(folder, 'cib', name), time, time);
  }
  const { status, output, errors } = await crm('configure undo');
  assert.equal(status, 0, errors);
  assert.doesNotMatch(output, /first|second/);
  assert.match(readConfiguration(), /passwd=first/);
});

test('the deletion of a user, and its undo, leave the resource with that name', async context => {
  const { crm, cluster, readConfiguration } = createProcedureBench(
    context,
    `${define('fake=a')}; role view read xpath:/cib; acl_target mail view`,
  );
  const before = readConfiguration();
  const { status, errors } = await crm("configure delete 'acl_target mail'");
  assert.equal(status, 0, errors);
  assert.match(readConfiguration(), /primitive mail/);
  assert.doesNotMatch(readConfiguration(), /acl_target/);

  cluster.run(5000);
  assert.equal((await crm('configure undo')).status, 0);
  assert.equal(readConfiguration(), before);
});

for (const node of ['a', 'b', 'c'])
  test(`the change that was just made on ${node} is the last one, for the list and for an undo`, async context => {
    const bench = createProcedureBench(context, define('fake=0'));
    bench.node = node;
    for (const value of [1, 2]) {
      assert.equal((await bench.crm(`resource param mail set fake ${value}`)).status, 0);
      const { output } = await bench.crm('configure changes 1');
      assert.match(output, new RegExp(`set fake=${value} for mail\\n$`));
    }

    assert.equal((await bench.crm('configure undo')).status, 0);
    assert.match(bench.readConfiguration(), /fake=1/);
  });
