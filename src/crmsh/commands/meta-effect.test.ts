import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { apply, define, failStop, PROBED } from '../../../test/support/clusters/paper-healing.ts';
import { createProcedureBench } from '../../../test/support/clusters/procedure-fixture.ts';
import { checkMetaEffect } from './meta-effect.ts';

const DUMMY = 'ocf:pacemaker:Dummy';
const STARTED = 'target-role=Started';

test('stop and start act on a resource whose target role is in several sets', async context => {
  const { cluster, crm } = createProcedureBench(
    context,
    `primitive twice ${DUMMY} meta priority=3 ${STARTED} meta ${STARTED}
primitive ranked ${DUMMY} meta 1: ${STARTED} meta 9: ${STARTED} meta 2: ${STARTED}
primitive past ${DUMMY} meta rule date lt 2001-01-01 ${STARTED}
primitive present ${DUMMY} meta ${STARTED} meta rule date gt 1970-01-02 ${STARTED}
primitive member ${DUMMY} meta target-role=Stopped meta ${STARTED}; group whole member`,
  );
  const services = ['twice', 'ranked', 'past', 'present', 'member'];
  for (const [verb, expected] of [
    ['stop', []],
    ['start', services],
  ]) {
    assert.equal((await crm(`resource ${verb} twice ranked past present whole`)).status, 0);
    cluster.run(5000);
    assert.deepEqual(
      services.filter(id => cluster.locate(id).length > 0),
      expected,
    );
  }
});

test('unmanage and standby act on several sets, and a stop of the unmanaged resource warns', async context => {
  const { cluster, crm } = createProcedureBench(
    context,
    `node 1: a attributes standby=off attributes standby=off
primitive shop ${DUMMY} meta is-managed=true meta is-managed=true; location l1 shop 9: a
primitive other ${DUMMY}; location l2 other 9: a`,
  );
  await crm('resource unmanage shop');
  await crm('node standby a');
  assert.match((await crm('resource stop shop')).errors, /no effect while the cluster does not manage shop/);
  cluster.run(5000);
  assert.deepEqual(cluster.locate('shop'), ['a']);
  assert.equal(cluster.listRuns('other')[0], 'stop a');
});

test('param shows and sets the value that counts, and keeps that of a rule', async context => {
  const { crm, readConfiguration } = createProcedureBench(
    context,
    `primitive shop ${DUMMY} params 5: rule #uname eq b fake=special params fake=first params fake=last`,
  );
  assert.equal((await crm('resource param shop show fake')).output, 'last\n');
  await crm('resource param shop set fake new');
  assert.deepEqual(readConfiguration().match(/(?<=fake=)\w+/g), ['special', 'new', 'new']);
});

test('a stop that a shared set overrules fails, and changes nothing', async context => {
  const { crm, readConfiguration } = createProcedureBench(
    context,
    `primitive base ${DUMMY} meta $id=shared ${STARTED}; primitive shop ${DUMMY} meta priority=1 meta $id-ref=shared`,
  );
  const { status, errors } = await crm('resource stop shop');
  assert.equal(status, 1);
  assert.match(errors, /target-role=Stopped has no effect on shop: a template/);
  assert.doesNotMatch(readConfiguration(), /Stopped/);
});

test('a stop has an effect on a resource that is blocked in an attempt, unless a person has unmanaged it', () => {
  const blocked = apply(failStop(apply(PROBED), 'a'));
  const countWarnings = more => {
    const warnings = [];
    const cib = load(blocked, define('web', `meta target-role=Stopped ${more}`));
    checkMetaEffect({ warn: text => warnings.push(text) }, cib, {
      ids: ['web'],
      name: 'target-role',
      value: 'Stopped',
    });
    return warnings.length;
  };
  assert.deepEqual(['', 'is-managed=false', 'maintenance=true'].map(countWarnings), [0, 1, 1]);
});
