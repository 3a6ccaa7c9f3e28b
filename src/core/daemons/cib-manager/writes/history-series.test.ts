import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../base/random.ts';
import { performCall } from '../../../cib/perform-call.ts';
import { element } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';
import { parseXml } from '../../../xml/parse.ts';
import { xpathOfResource } from '../../controller/node/history.ts';
import { DAEMON_IDENTITIES } from '../daemon-identities.ts';
import { applyHistorySeries } from './history-series.ts';

const identity = DAEMON_IDENTITIES.controller;

const wrap = (id, uname, histories) =>
  element('node_state', { id, uname }, [element('lrm', { id }, [element('lrm_resources', {}, histories)])]);

const CIB = element('cib', { epoch: 1, num_updates: 7 }, [
  element('configuration'),
  element('status', {}, [
    wrap('1', 'a', []),
    wrap('2', 'b', []),
    element('node_state', { id: 3, uname: 'c' }),
  ]),
]);

function drawWrite(random) {
  const [node, name] = random.chance(0.9)
    ? ['1', 'a']
    : random.pick([
        ['1', 'renamed'],
        ['2', 'b'],
        ['3', 'c'],
        ['4', 'd'],
      ]);
  const id = random.pick(['r1', 'r2', 'r3', 'r4', 'r5', "it's", `"it's"`]);
  const drawRecord = () => {
    const attributes = [
      ['id', `op${random.below(2)}`],
      ['rc', random.below(2)],
      ['value', random.pick(['1', 'value++'])],
    ];
    return element('lrm_rsc_op', Object.fromEntries(random.chance(0.5) ? attributes : attributes.reverse()));
  };
  const input = element('lrm_resource', { id }, Array.from({ length: random.below(3) }, drawRecord));
  const xpath = xpathOfResource(node, id);
  const status = element('status', {}, [wrap(node, name, [input])]);
  if (random.chance(0.05)) return { identity, request: { kind: 'cib', operation: 'delete', xpath } };
  const request = random.chance(0.5)
    ? { operation: 'replace', xpath, input }
    : { operation: 'modify', section: 'status', input: status, allowCreate: true };
  return { identity, request: { kind: 'cib', ...request } };
}

test('a series has the result of its single writes: text, version and number of changes', () => {
  const random = new Random(1);
  let longest = 0;
  for (let run = 0; run < 100; run += 1) {
    const writes = Array.from({ length: 40 }, () => drawWrite(random));
    let cib = CIB;
    for (let i = 0; i < writes.length;) {
      const series = applyHistorySeries(cib, writes, i);
      let changes = 0;
      for (const { request } of writes.slice(i, i + (series?.length ?? 1))) {
        const outcome = performCall(cib, request, { validate: () => [] });
        assert.ok(outcome.ok || series === undefined);
        if (outcome.ok && outcome.cib !== cib) [cib, changes] = [outcome.cib, changes + 1];
      }
      if (series !== undefined)
        assert.deepEqual([formatXml(series.cib), series.changes], [formatXml(cib), changes]);
      longest = Math.max(longest, series?.length ?? 0);
      i += series?.length ?? 1;
    }
  }
  assert.ok(longest > 10, `the longest series has ${longest} writes`);
});

test('the same request of a client is no part of a series: ACLs apply to it', () => {
  const input = element('status', {}, [wrap('1', 'a', [element('lrm_resource', { id: 'r' })])]);
  const request = { kind: 'cib', operation: 'modify', section: 'status', input };
  assert.equal(applyHistorySeries(CIB, [{ request, identity }], 0).changes, 1);
  assert.equal(applyHistorySeries(CIB, [{ request, identity: { user: 'bob', groups: [] } }], 0), undefined);
});

test('a write that only resembles that of a history is no part of a series', () => {
  const xml =
    '<status><node_state id="1" uname="a"><lrm id="1"><lrm_resources><lrm_resource id="r"/></lrm_resources></lrm></node_state></status>';
  const merge = (text: string, changes = {}) => ({
    operation: 'modify',
    section: 'status',
    allowCreate: true,
    input: parseXml(text).root,
    ...changes,
  });
  const { cib } = performCall(CIB, merge(xml), { validate: () => [] });
  const isSeries = request => applyHistorySeries(cib, [{ request, identity }], 0) !== undefined;
  const replace = {
    operation: 'replace',
    xpath: xpathOfResource('1', 'r'),
    input: element('lrm_resource', { id: 'r' }),
  };
  assert.ok(isSeries(merge(xml)) && isSeries(replace));
  for (const request of [
    ...[{ operation: 'replace' }, { section: 'nodes' }, { xpath: '/cib' }].map(changes =>
      merge(xml, changes),
    ),
    merge(xml.replace('uname="a"', '$& crmd="online"')),
    merge(xml.replace('uname="a"', 'crmd="online"')),
    merge(xml.replace('<lrm_resource id="r"/>', '$&<lrm_resource id="s"/>')),
    merge(xml.replace('<lrm_resource id="r"/>', '<other id="r"/>')),
    merge(xml.replace('<lrm_resource id="r"/>', '<lrm_resource/>')),
    { ...replace, operation: 'modify' },
    { ...replace, input: element('other', { id: 'r' }) },
    { ...replace, input: element('lrm_resource', { id: 's' }) },
  ])
    assert.ok(!isSeries(request), JSON.stringify(request));
});
