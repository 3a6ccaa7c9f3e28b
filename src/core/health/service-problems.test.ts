import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { formatServiceNotes, readServiceNotes } from '../cib/service-notes.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { attribute, element, withChildren, type XmlElement } from '../xml/element.ts';
import { createOverview } from './overview.ts';

/** `shop` runs on n1, and avoids n2. */
function readAdvice(failedNodes: readonly string[]): string {
  const resources = formatPrimitive('shop', { 'self-heal': 'true' });
  const { cib, now } = readStatedCluster({ resources, history: ['n1 shop start'] });
  const probation = { service: 'shop', resource: 'shop', node: '', run: '', isUnstable: true };
  const notes = [
    formatServiceNotes({
      ...readServiceNotes(undefined),
      dc: 'n1',
      probations: [{ ...probation, since: now, at: now, until: now + 60_000 }],
    }),
    element('self_heal', {}, [
      element('crash_loop', { id: 'l', resource: 'shop', node: 'n1', avoided: 'n2' }),
    ]),
  ];
  const count = element('nvpair', { id: 'f', name: 'fail-count-shop#monitor_10000', value: 2 });
  const attributes = element('transient_attributes', {}, [
    element('instance_attributes', { id: 't' }, [count]),
  ]);

  const extend = (xml: XmlElement): XmlElement => {
    const hasFailed = xml.name === 'node_state' && failedNodes.includes(attribute(xml, 'uname') ?? '');
    if (hasFailed)
      return withChildren(xml, [attributes, ...xml.children.filter(({ name }) => name !== attributes.name)]);
    return withChildren(xml, [...xml.children.map(extend), ...(xml.name === 'status' ? notes : [])]);
  };
  const { problems } = createOverview(readClusterStatus({ cib: extend(cib), now, hasOwnStatus: true }));
  return problems.find(({ kind }) => kind === 'unstable')?.details ?? '';
}

test('the advice for a crash loop names each node on which the service has failed, also the present one', () => {
  assert.match(readAdvice(['n2']), /It avoids n2, .* Repair it on n2, then run "crm resource cleanup shop"/);
  assert.match(readAdvice(['n1', 'n2']), /It avoids n2, .* Repair it on n1, n2, then/);
});
