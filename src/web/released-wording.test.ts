/**
 * Monitoring scripts match the line of `crm_mon -s` and the body of `/health/cluster`. These are the texts that the manual shows. A release
 * may add texts for new problems. A change of one of these needs a line under "Changed for scripts" in the changelog.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../test/support/clusters/simulated-server.ts';
import { runTool, runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { formatXml } from '../core/xml/format.ts';
import { createCib } from '../playground/example.ts';
import { readCib, SteeredCluster } from '../sim/steered-cluster.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { tool } from '../tools/crm-mon.ts';

const NODES = 'node 1: node1\nnode 2: node2\nnode 3: node3';
const POWER = 'primitive power stonith:fence_apc';
const SHOP = 'primitive shop Dummy op monitor interval=5s';
const MAIL = 'primitive mail Dummy op monitor interval=5s';
const banEverywhere = (id: string): string => `location ${id}-nowhere ${id} rule -inf: defined #uname`;

function crashShop(cluster: SteeredCluster): void {
  const { truth } = cluster.world;
  truth.set('shop', [...truth.activeOn('shop').keys()][0], undefined);
  cluster.run(15_000);
}

function splitNetwork(cluster: SteeredCluster, partitions: readonly number[]): void {
  cluster.world.network.partition(partitions);
  cluster.run(15_000);
}

interface Situation {
  readonly statements: readonly string[];
  readonly act?: (cluster: SteeredCluster) => void;
  readonly line: string;
  /** The status and the body. */
  readonly answer: string;
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'a service is stopped on purpose': {
    statements: [POWER, `${SHOP} meta target-role=Stopped`],
    line: 'CLUSTER OK: 3 nodes online, 2 resource instances configured',
    answer: '200 stopped on purpose: shop',
  },
  'a node is in standby, and one in maintenance': {
    statements: [POWER, 'node 4: node4 attributes standby=on', 'node 5: node5 attributes maintenance=on'],
    line: 'CLUSTER OK: 3 nodes online, 1 standby node, 1 maintenance node, 1 resource instance configured',
    answer: '200 all services run',
  },
  'a service has no monitor': {
    statements: [POWER, 'primitive shop Dummy'],
    line: 'CLUSTER WARN: shop has no monitor',
    answer: '200 not monitored: shop',
  },
  'two services have no node': {
    statements: [POWER, SHOP, MAIL, banEverywhere('shop'), banEverywhere('mail')],
    line: 'CLUSTER WARN: shop, mail are down',
    answer: '503 shop is not running',
  },
  'a service has crashed and is blocked': {
    statements: [POWER, `${SHOP} on-fail=block`],
    act: crashShop,
    line: 'CLUSTER WARN: shop is down; shop failed on node2',
    answer: '503 shop is down',
  },
  'a service has crashed twice': {
    statements: [POWER, SHOP],
    act: cluster => {
      crashShop(cluster);
      crashShop(cluster);
    },
    line: 'CLUSTER WARN: shop is unstable',
    answer: '503 shop is unstable',
  },
  'a database has no primary': {
    statements: [
      POWER,
      'primitive db Stateful op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted',
      'clone database db meta promotable=true',
      'location no-primary database rule role=Promoted -inf: defined #uname',
    ],
    line: 'CLUSTER WARN: database is down; database has no primary',
    answer: '503 database has no primary',
  },
  'a service has no spare node': {
    statements: [
      POWER,
      SHOP,
      'location cli-ban-shop-on-node2 shop -inf: node2',
      'location cli-ban-shop-on-node3 shop -inf: node3',
    ],
    line: 'CLUSTER WARN: shop would stay down after the loss of node1',
    answer: '200 all services run',
  },
  'no fence device exists': {
    statements: [],
    line: 'CLUSTER WARN: No fence device is configured',
    answer: '503 No fence device is configured',
  },
  'a node is lost, and cannot be fenced': {
    statements: [`${POWER} params pcmk_host_list=node1,node2`, SHOP, 'location home shop 100: node3'],
    act: cluster => splitNetwork(cluster, [0, 0, 1]),
    line: 'CLUSTER WARN: shop may be down; offline node: node3, node3 is lost, Nothing can fence node3',
    answer: '503 node3 is lost',
  },
  'the node has no quorum': {
    statements: [`${POWER} params pcmk_host_list=node2,node3`, SHOP],
    act: cluster => splitNetwork(cluster, [1, 0, 0]),
    line: 'CLUSTER WARN: shop may be down; offline node: node2 offline node: node3, The cluster has no quorum, Nothing can fence node1',
    answer:
      '503 The cluster has no quorum\n1 of 3 nodes are online in this partition, so it starts no service. Whether the services run on other nodes is unknown from here.',
  },
};

for (const [title, { statements, act, line, answer }] of Object.entries(SITUATIONS))
  test(`the released wording if ${title}`, async context => {
    const cluster = new SteeredCluster(1, createCib([NODES, ...statements].join('\n')));
    cluster.run(15_000);
    act?.(cluster);
    const { app, node } = await startServer(context, cluster);
    const response = await app.request('/health/cluster');
    const { out, exit } = await runToolOnCib(tool, formatXml(readCib(node)), '-s');
    assert.deepEqual([out, exit], [`${line}\n`, 'ok']);
    assert.equal(`${response.status} ${await response.text()}`, `${answer}\n`);
  });

test('the released wording without a cluster', () =>
  withTemporaryFolder(async PCMK_node_folder => {
    const { out, exit } = await runTool(tool, ['-s'], { PCMK_node_folder });
    assert.match(out, /^CLUSTER CRIT: Connection to cluster failed/);
    assert.equal(exit, 'invalid-parameter');
  }));
