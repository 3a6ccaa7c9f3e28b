import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { nodeName } from '../model/names.ts';
import { element } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import type { CibMessage, CibWriteMessage } from './cib.ts';
import { encodeMessage } from './json.ts';
import { decodePeerMessage, encodePeerMessage } from './peer-codec.ts';

const version = { adminEpoch: 1, epoch: 20, numUpdates: 3 };
const identity = { user: 'root', groups: ['haclient', 'domain users'], pid: 7, name: 'cibadmin' };

const modification: CibWriteMessage = {
  kind: 'write',
  call: 4,
  request: {
    kind: 'cib',
    operation: 'modify',
    section: 'resources',
    input: element('primitive', { id: 'a', value: 'x & y' }),
    allowCreate: true,
  },
  identity,
  sentAt: instant(1_794_000_000_123),
  zoneOffset: -150,
  validAt: 'n1.5.7/12',
};
const deletion: CibWriteMessage = {
  kind: 'write',
  call: 5,
  request: { kind: 'cib', operation: 'delete-all', xpath: "//nvpair[@id='x']", force: false },
  identity: { user: 'hacluster', groups: [] },
  sentAt: instant(0),
  zoneOffset: 0,
};

const messages: readonly CibMessage[] = [
  { kind: 'writes', writes: [modification, deletion] },
  { kind: 'progress', round: 'a.1.2', applied: 3, durable: -1, hasTerm: true },
  {
    kind: 'progress',
    round: 'a.1.2',
    applied: 3,
    durable: -1,
    isSaved: true,
    problem: 'ENOSPC: no space left',
  },
  { kind: 'progress-request', round: 'a.1.2' },
  { kind: 'round', round: 'a.1.2' },
  {
    kind: 'position',
    round: 'a.1.2',
    version,
    lineage: { term: 1_794_000_000_000, writes: 12, previous: { term: 7, writes: 2 } },
    fingerprint: 'ff',
    isConfigured: false,
    sentAt: instant(5),
  },
  { kind: 'progress', round: 'a.1.2', applied: 3, durable: 3, confirmed: { term: 7, writes: 2 } },
  {
    kind: 'position',
    round: 'a.1.2',
    version,
    lineage: {
      ...{ term: 8, writes: 1, cluster: 'ab12', voters: ['n1', 'n2'].map(nodeName) },
      ...{ changed: { term: 8, writes: 1 }, confirmed: { term: 7, writes: 2 } },
    },
    fingerprint: 'ff',
    isConfigured: true,
    nodes: [nodeName('n1')],
    isChosen: true,
    termRequest: 'change',
    sentAt: instant(5),
  },
  { kind: 'document', round: 'a.1.2', cib: element('cib', { epoch: 1 }, [element('status')]) },
  { kind: 'check', round: 'a.1.2', applied: 8, fingerprint: 'ff' },
];

for (const body of messages) {
  test(`${body.kind} is the same after encoding and decoding`, () => {
    const parsed = parseXml(formatXml(encodePeerMessage({ to: 'cib', body })));
    assert.ok(parsed.ok);
    const decoded = decodePeerMessage(parsed.root);
    assert.equal(encodeMessage(decoded), encodeMessage({ ok: true, message: { to: 'cib', body } }));
  });
}
