/** The memory that a daemon keeps of the requests that it has handled. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { SmallCluster } from '../../test/support/clusters/small-cluster.ts';
import { emptyCib } from '../core/cib/empty.ts';
import { formatPeerMessage, parsePeerMessage } from '../core/messages/peer-codec.ts';
import { parseXml } from '../core/xml/parse.ts';

const MEBIBYTE = 1024 * 1024;

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

function measureHeap(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

test('no value, text or comment of a parsed element keeps its document in memory', () => {
  const long = 'of more than 13 characters';
  const part = `<b id="${long}" other='${long}' escaped="${long}&amp;"><!--${long}-->${long}<c><![CDATA[${long}]]></c></b>`;
  const before = measureHeap();
  const kept = Array.from({ length: 20 }, () => parseXml(`<a>${part}${' '.repeat(MEBIBYTE)}</a>`).root);
  assert.ok(measureHeap() - before < 5 * MEBIBYTE);
  assert.equal(kept[0].children[0].text, long);
});

test('2,000 replaces of a configuration of 100 KB add less than 10 MiB of heap', context => {
  const cluster = new SmallCluster(['a'], emptyCib(), (_, id) => ({ id, settings: {}, synapses: [] }));
  cluster.transmit = message => parsePeerMessage(formatPeerMessage(message)).message;
  cluster.run(30_000);
  const agent = 'class="ocf" provider="pacemaker" type="Dummy"';
  const template = `<template id="large" ${agent} description="${'x'.repeat(100_000)}"/>`;
  const before = measureHeap();
  for (let i = 0; i < 2000; i += 1) {
    const { root } = parseXml(
      `<resources>${template}<primitive id="customer-portal" ${agent} description="${i}"/></resources>`,
    );
    cluster.request('a', { kind: 'cib', operation: 'replace', section: 'resources', input: root });
    cluster.run(20);
  }
  // The recorder sends its events in batches.
  cluster.run(5000);
  const growth = (measureHeap() - before) / MEBIBYTE;
  context.diagnostic(`${growth.toFixed(1)} MiB`);
  assert.equal(cluster.replies.filter(({ ok }) => ok).length, 2000);
  const { events } = cluster.node('a').supervisor.recorder.record;
  assert.ok(events.filter(({ kind }) => kind === 'configuration').length >= 2000);
  assert.ok(growth < 10);
});
