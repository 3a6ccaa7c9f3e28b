import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { attribute, element, idOf, walk } from '../../../xml/element.ts';

/** Replaces all properties by one, and returns `ID=VALUE` of the pairs that have its name afterwards. */
function replaceProperties(bench: Bench, set: string, name: string, value: string): string[] {
  const pair = element('nvpair', { id: 'mine', name, value });
  const input = element('crm_config', {}, [element('cluster_property_set', { id: set }, [pair])]);
  bench.request('a', { kind: 'cib', operation: 'replace', section: 'crm_config', input });
  bench.run(2000);
  return listPairs(bench, name);
}

const listPairs = (bench: Bench, name: string): string[] =>
  [...walk(bench.cib())]
    .filter(pair => attribute(pair, 'name') === name)
    .map(pair => `${idOf(pair)}=${attribute(pair, 'value')}`);

test('the DC copies the name of the cluster from Corosync, unless the CIB has one', () => {
  const bench = new Bench();
  bench.host = { clusterName: 'north' };
  bench.startTransition();
  bench.run(2000);
  assert.deepEqual(listPairs(bench, 'cluster-name'), ['cib-bootstrap-options-cluster-name=north']);
  assert.deepEqual(replaceProperties(bench, 'site', 'cluster-name', 'south'), ['mine=south']);
});

test('the DC corrects a property under any id and in any set, and then runs the scheduler', () => {
  for (const set of ['cib-bootstrap-options', 'other']) {
    const bench = new Bench();
    const { schedulerRuns } = bench;
    assert.deepEqual(replaceProperties(bench, set, 'have-watchdog', 'true'), ['mine=false']);
    assert.ok(bench.schedulerRuns > schedulerRuns);
  }
});
