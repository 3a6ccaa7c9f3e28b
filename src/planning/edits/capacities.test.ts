import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createOverview } from '../../core/health/overview.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { mergeFile } from '../apply/merge-file.ts';
import { findPlaces } from '../base/places.ts';
import { formatText } from '../change.ts';
import { summarizeServices } from '../services/service-list.ts';
import { planCapacities } from './capacities.ts';

const now = Date.UTC(2026, 0, 1);
const BASE = 'primitive power stonith:fence_apc\nproperty cluster-infrastructure=corosync';
const NODES = 'node 1: n1\nnode 2: n2\nnode 3: n3';
const SHOP = 'script application id=shop unit=shop memory=2G';

/** The hosts have these MiB by their checks. */
function start(text: string, memory: Readonly<Record<string, number>> = {}): XmlElement {
  return Object.entries(memory).reduce(
    (status, [name, memoryMiB]) => withCheck(status, name, { memoryMiB }),
    startOnPaper(`${text}\n${BASE}`, now),
  ).cib;
}

const plan = (cib: XmlElement, node?: string) =>
  planCapacities({ cib, now }, { verb: 'capacity', subject: 'memory', node });

function readSettings(cib: XmlElement) {
  const { nodes, options } = readClusterStatus({ cib, now });
  return [options.placementStrategy, ...nodes.map(({ utilization }) => utilization.get('memory'))];
}

test('each node without a capacity gets its memory less the reserve, and a second call changes nothing', () => {
  const memory = { n1: 10_000, n2: 2048, n3: 10_000 };
  const { cib, warnings } = plan(start(`${NODES} utilization memory=1000`, memory));
  assert.deepEqual(readSettings(cib), ['utilization', '9000', '1536', '1000']);
  assert.deepEqual(warnings, []);
  assert.deepEqual(plan(cib), { cib, notes: [], warnings: [] });
});

test('another strategy stays, and a named node is the only one that gets a capacity', () => {
  const cib = start(`${NODES}\nproperty placement-strategy=balanced`, { n1: 10_000, n2: 10_000 });
  assert.deepEqual(readSettings(plan(cib, 'n2').cib), ['balanced', undefined, '9000', undefined]);
  assert.match(plan(cib, 'n4').message, /there is no node n4/);
});

test('a node without a check is named, and without any capacity nothing changes', () => {
  assert.match(plan(start(NODES, { n1: 10_000 })).warnings[0], /memory of n2, n3;/);
  assert.match(plan(start(NODES)).message, /no check has reported the memory/);
});

test('capacities in another unit are not mixed with MiB', () => {
  const cib = start(`${NODES} utilization memory=32`, { n1: 32_000, n3: 32_000 });
  assert.match(plan(cib).message, /n3 has the capacity memory=32, which is not in MiB/);
});

test('a utilization that has had no effect so far does not stop its service', () => {
  const cib = start(`${NODES}\nprimitive db Dummy utilization cpu=2`, { n1: 10_000 });
  assert.match(plan(cib).message, /no node would have room for the utilization of db;/);
});

test('a line with memory needs the capacities, also in a file with a property, but not in an offline check', () => {
  const cib = mergeFile(start(NODES, { n1: 10_000 }), { text: 'property batch-limit=9' }).cib;
  const text = `property batch-limit=9\n${SHOP}`;
  assert.match(mergeFile(cib, { text }).problems[0].message, /run "crm cluster capacity" once/);
  assert.deepEqual(mergeFile(cib, { text, isOffline: true }).problems, []);

  const applied = mergeFile(plan(cib).cib, { text });
  assert.deepEqual(applied.problems, []);
  assert.match(formatText(applied.cib), /utilization memory=2048/);
  assert.equal(readSettings(applied.cib)[0], 'utilization');
});

test('the health warns of a node without a capacity, unless no service with memory may run there', () => {
  const listTexts = (cib: XmlElement): readonly string[] =>
    createOverview(settle({ cib, now }).status, [], { failovers: [] })
      .problems.filter(({ kind, warns }) => kind === 'no-capacity' && warns)
      .map(({ text }) => text);
  const counted = plan(start(NODES, { n1: 10_000, n2: 10_000 })).cib;
  assert.deepEqual(listTexts(counted), []);

  const { cib } = mergeFile(counted, { text: SHOP });
  assert.deepEqual(listTexts(cib), ['n3 has no capacity for memory']);
  assert.deepEqual(listTexts(load(cib, 'location never shop -inf: n3')), []);
});

test('the list names no spare that another service has filled', () => {
  const counted = plan(start(NODES, { n1: 4000, n2: 4000, n3: 4000 })).cib;
  const listSpares = (...lines: readonly string[]): readonly number[] => {
    const { cib } = settle({ cib: mergeFile(counted, { text: lines.join('\n') }).cib, now }).status;
    const { status, cluster } = schedule({ cib, now });
    return summarizeServices(status, findPlaces(cluster)).map(({ spares }) => spares.length);
  };
  const wiki = SHOP.replaceAll('shop', 'wiki');
  assert.deepEqual(listSpares(SHOP), [2]);
  assert.deepEqual(listSpares(SHOP, wiki), [1, 1]);
  assert.deepEqual(listSpares(`${SHOP} copies=2`, wiki), [0, 0]);
});
