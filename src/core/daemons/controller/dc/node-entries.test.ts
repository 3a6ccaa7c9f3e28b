import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SmallCluster } from '../../../../../test/support/clusters/small-cluster.ts';
import { listClusterNodes, listNodeStates, type NodeEntry } from '../../../cib/cluster-nodes.ts';
import { nodeId, nodeName } from '../../../model/names.ts';
import { attribute, walk } from '../../../xml/element.ts';
import { parseXml } from '../../../xml/parse.ts';

const format = (nodes: readonly NodeEntry[]) =>
  nodes
    .map(({ id, name }) => `${id}=${name}`)
    .sort()
    .join(' ');

/** The running nodes are 1=a, 2=b and 3=c. */
function startCluster(nodes: string, { status = '', unseen = [] as [string, string][] } = {}) {
  const parsed = parseXml(
    `<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes>${nodes}</nodes><resources/><constraints/></configuration><status>${status}</status></cib>`,
  );
  assert.ok(parsed.ok);
  const cluster = new SmallCluster(['a', 'b', 'c'], parsed.root, (_cib, id) => ({
    id,
    settings: {},
    synapses: [],
  }));
  const addToList = (id: string, name: string) => {
    cluster.unseenNodes.push({ id: nodeId(id), name: nodeName(name) });
    cluster.updateMembership();
  };
  for (const [id, name] of unseen) addToList(id, name);
  const readCib = (name = 'a') => {
    const cib = cluster.node(name).supervisor?.cib.cib;
    assert.ok(cib !== undefined);
    return cib;
  };
  cluster.run(30_000);
  const settled = readCib();
  cluster.run(5000);
  assert.equal(readCib(), settled);
  return {
    cluster,
    addToList,
    readCib,
    nodes: format(listClusterNodes(settled)),
    states: format(listNodeStates(settled)),
  };
}

const STANDBY =
  '<instance_attributes id="s"><nvpair id="s-1" name="standby" value="on"/></instance_attributes>';

test('a node with a new id has one entry and one node_state', () => {
  const { nodes, states } = startCluster('<node id="7" uname="B"/>', {
    status: '<node_state id="7" uname="B" in_ccm="false" crmd="offline" join="down" expected="member"/>',
  });
  assert.deepEqual([nodes, states], ['1=a 2=b 3=c', '1=a 2=b 3=c']);
});

test('a node with a new name keeps the attributes of its id', () => {
  const { nodes, states, readCib } = startCluster(`<node id="3" uname="old">${STANDBY}</node>`, {
    status: '<node_state id="3" uname="old" in_ccm="false" crmd="offline" join="down" expected="down"/>',
  });
  assert.deepEqual([nodes, states], ['1=a 2=b 3=c', '1=a 2=b 3=c']);
  assert.ok([...walk(readCib())].some(pair => attribute(pair, 'name') === 'standby'));
});

test('two nodes can exchange their ids', () => {
  assert.equal(startCluster('<node id="1" uname="b"/><node id="2" uname="a"/>').nodes, '1=a 2=b 3=c');
});

test('a node of the node list that was never seen has an entry without a node_state, unless its name is unknown', () => {
  const { nodes, states } = startCluster('', {
    unseen: [
      ['4', 'd'],
      ['5', '#5'],
    ],
  });
  assert.deepEqual([nodes, states], ['1=a 2=b 3=c 4=d', '1=a 2=b 3=c']);
});

test('a node that is added to the node list of a running cluster gets no entry before it joins', () => {
  const { cluster, addToList, readCib } = startCluster('');
  addToList('4', 'd');
  cluster.run(5000);
  assert.equal(format(listClusterNodes(readCib())), '1=a 2=b 3=c');
});

test('a stopped node keeps its entry until it returns with its new id', () => {
  assert.equal(startCluster('<node id="4" uname="d"/>', { unseen: [['8', 'd']] }).nodes, '1=a 2=b 3=c 4=d');
});
