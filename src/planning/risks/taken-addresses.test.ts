import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withCheck } from '../../../test/support/clusters/checked-nodes.ts';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { NODE_PROBES } from '../../node-check/node-findings.ts';
import { createPlan } from '../plan.ts';
import { listRefusals } from './risk.ts';

const now = instant(Date.UTC(2030, 0, 1));
const NODES = 'node 1: n1\nnode 2: n2\nprimitive power stonith:fence_apc\n';
const LINKS = `Local node ID 2, transport knet
LINK ID 0 udp\n\taddr\t= 192.0.2.2\n\tstatus:\n\t\tnodeid:          1:\tconnected
LINK ID 1 udp\n\taddr\t= 2001:db8::2\n\tstatus:\n\t\tnodeid:          1:\tconnected`;

const address = (id: string, ip: string): string =>
  `primitive ${id} ocf:heartbeat:IPaddr2 params ip=${ip} op monitor interval=10s`;
const FREE = address('vip', '192.0.2.9');
const OWN = address('vip', '192.0.2.2');
const STOP = /^vip: 192.0.2.2 is the own address of n2; a stop there removes it, and n2 can be fenced$/;

for (const [title, present, change, expected] of [
  ['a free address', '', FREE, /^$/],
  ['the address of a node', '', OWN, /^refused: vip: 192.0.2.2 is the own address of n2, .*free address$/],
  ['a change to the address of a node', FREE, OWN, /^refused: .*own address of n2, /],
  ['another spelling', '', address('vip', '2001:DB8:0::2'), /^refused: .*own address of n2, /],
  [
    'a second resource',
    FREE,
    address('new', '192.0.2.9'),
    /^refused: new: 192.0.2.9 is also the address of vip, .*$/,
  ],
  ['another namespace', FREE, address('new', '192.0.2.9 network_namespace=shop'), /^$/],
  ['an unrelated change', OWN, address('new', '192.0.2.9'), /^$/],
  ['the stop of a free address', FREE, `${FREE} meta target-role=Stopped`, /^$/],
  ["the stop of a node's address", OWN, `${OWN} meta target-role=Stopped`, STOP],
  ["the correction of a node's address", OWN, FREE, STOP],
  ["the deletion of a node's address", OWN, undefined, STOP],
] as const)
  test(`the refusals and warnings for ${title}`, () => {
    const addresses = NODE_PROBES.linkAddresses.read(LINKS);
    const { cib } = withCheck(startOnPaper(NODES + present, now), 'n2', { addresses });
    const changed = change === undefined ? startOnPaper(NODES, now).cib : load(cib, change);
    const { problems, warnings, risks } = createPlan({ cib, now }, changed);

    assert.deepEqual(problems, []);
    const lines = [
      ...listRefusals(risks).map(({ message }) => `refused: ${message}`),
      ...warnings.map(({ object, message }) => `${object}: ${message}`),
    ];
    assert.match(lines.join('\n'), expected);
  });
