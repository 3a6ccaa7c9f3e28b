import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../../test/support/clusters/paper-cluster.ts';
import { describeTargetCluster } from '../../../planning/base/recipe-cluster.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { GATEWAY } from './gateway.ts';
import { fillTemplate } from './templates.ts';

const now = Date.UTC(2030, 0, 1);
const START = startOnPaper(
  `node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=100
primitive site ocf:pacemaker:Dummy\nlocation home site 1: n1
primitive proxy ocf:pacemaker:Dummy\nclone proxies proxy
primitive copy ocf:pacemaker:Stateful\nclone db copy meta promotable=true
primitive db-ip ocf:pacemaker:Dummy\ncolocation with-primary inf: db-ip db:Promoted`,
  now,
);

const fill = (resource: string) =>
  fillTemplate('gateway', GATEWAY, { host_list: '192.0.2.1', resource }, describeTargetCluster(START));

/** The starts and stops of `site`, if the nodes have these attributes. */
function listActions(first: string, second: string): string {
  const nodes = `node 1: n1 attributes ${first}\nnode 2: n2 attributes ${second}`;
  const { graph } = schedule({ cib: load(START.cib, `${nodes}\n${fill('site').text}`), now });
  return graph.synapses
    .flatMap(({ actions }) => actions)
    .flatMap(({ resource, operation, node }) => (resource?.id === 'site' ? `${operation} ${node?.name}` : []))
    .sort()
    .join();
}

test('a service leaves a node without its gateway, and stays if the gateway is dead or not tested yet', () => {
  assert.equal(listActions('gateway=0', 'gateway=1'), 'start n2,stop n1');
  assert.equal(listActions('gateway=0', 'gateway=0'), '');
  assert.equal(listActions('other=0', 'gateway=1'), '');
});

test('a clone, a primary and its address keep the ban, with a note', () => {
  for (const resource of ['proxies', 'db', 'db-ip']) {
    const { text, notes } = fill(resource);
    assert.match(text, /rule -inf: not_defined gateway or gateway number:lt 1/, resource);
    assert.match(notes.join(), /stops on all nodes/);
  }
});
