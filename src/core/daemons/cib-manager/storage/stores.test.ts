/** Single stores that fail or hang, and the files under `/run`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, addStatus, startCibCluster } from '../../../../../test/support/machines/cib-cluster.ts';
import { attribute, element } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';
import { parseXml } from '../../../xml/parse.ts';
import { deadline } from '../cib-manager.ts';

/** One node, whose store of a change is running. */
function startStore() {
  const cluster = startCibCluster(1, 1);
  const [node] = cluster.nodes;
  cluster.request(node, 1, addNode('first'));
  cluster.settle();
  cluster.tick(60_000);
  cluster.writeAsDaemon(node, 2, addNode('second'));
  cluster.settleMessages();
  node.effects = [];
  return { cluster, node };
}

const takeReports = node =>
  node.effects.splice(0).flatMap(({ kind, body, level }) => {
    if (kind === 'log') return `log ${level}`;
    return body?.kind === 'cib-storage' ? `problem: ${body.problem}` : [];
  });

test('a failing disk is reported once, is tried every 5 s whatever is written, and its recovery is reported', () => {
  const { cluster, node } = startStore();
  node.hasFullDisk = true;
  cluster.finishStore(node);
  assert.deepEqual(takeReports(node), ['log crit', 'problem: disk full']);
  cluster.writeAsDaemon(node, 3, addNode('third'));
  cluster.tick(4900);
  assert.equal(node.stores.length, 0);
  cluster.tick(100);
  cluster.finishStore(node);
  assert.deepEqual(takeReports(node), []);
  node.hasFullDisk = false;
  cluster.tick(5000);
  cluster.settle();
  assert.deepEqual(takeReports(node), ['log notice', 'problem: undefined']);
  assert.equal(node.saved.get('unstored'), undefined);
});

test('a disk that hangs, also at a further attempt, causes no deadline in the past', () => {
  for (const hasFailedBefore of [false, true]) {
    const { cluster, node } = startStore();
    node.hasFullDisk = true;
    if (hasFailedBefore) cluster.finishStore(node);
    for (const ms of [5000, 31_000]) cluster.tick(ms);
    assert.deepEqual(takeReports(node).length, 2);
    assert.ok(deadline(node.state) > cluster.now);
  }
});

test('a retry that is due during a round causes no deadline in the past', () => {
  const { cluster, node } = startStore();
  node.hasFullDisk = true;
  cluster.finishStore(node);
  cluster.step(node, { kind: 'message', from: 'n1', body: { kind: 'round', round: 'next' } });
  cluster.now += 5000;
  cluster.step(node, { kind: 'tick' });
  assert.ok(deadline(node.state) > cluster.now);
});

test('the outcome of another store than the running one is ignored', () => {
  const { cluster, node } = startStore();
  const effect = node.stores[0].effect - 1;
  cluster.step(node, { kind: 'cib-not-stored', effect, reason: 'late' });
  cluster.step(node, { kind: 'cib-stored', effect });
  assert.deepEqual(node.effects, []);
  cluster.tick(30_000);
  takeReports(node);
  cluster.step(node, { kind: 'cib-stored', effect });
  assert.deepEqual(takeReports(node), []);
});

test('the copy for a late disk is saved again for a new configuration or term, but not for a change of the status', () => {
  const { cluster, node } = startStore();
  const countCopies = () => node.effects.splice(0).filter(({ name }) => name === 'unstored').length;
  cluster.tick(2000);
  assert.equal(countCopies(), 1);
  for (const [body, count] of [
    [addStatus('x'), 0],
    [addNode('third'), 1],
  ]) {
    cluster.writeAsDaemon(node, 3, body);
    cluster.settleMessages();
    assert.equal(countCopies(), count);
  }
  cluster.step(node, { kind: 'message', from: 'n1', body: { kind: 'round', round: 'next' } });
  cluster.settleMessages();
  assert.equal(countCopies(), 2, 'with the tentative term, and with the final one');
});

test('the copy for a late disk outlasts restarts, until the disk has it', () => {
  const { cluster, node } = startStore();
  cluster.tick(2000);
  for (const _ of [1, 2]) {
    cluster.crash(node);
    cluster.start(node);
  }
  cluster.settle();
  assert.match(formatXml(node.disk.cib), /"second"/);
  assert.equal(node.saved.get('unstored'), undefined);
});

function write(cluster, xml: string): void {
  const input = parseXml(xml).root;
  cluster.writeAsDaemon(cluster.nodes[0], 9, {
    kind: 'cib',
    operation: 'modify',
    section: input.name === 'cib' ? undefined : input.name,
    input,
    allowCreate: true,
  });
  cluster.settle();
}

const formatRemote = (name: string, resource: string) =>
  `<node_state id="${name}" uname="${name}" remote_node="true" holder="n1"><lrm id="${name}"><lrm_resources><lrm_resource id="${resource}"/></lrm_resources></lrm></node_state>`;

test('only the files whose content has changed are saved', () => {
  const { cluster, node } = startStore();
  write(cluster, `<status>${formatRemote('far', 'r')}${formatRemote('near', 's')}</status>`);
  node.effects = [];
  write(cluster, `<status>${formatRemote('far', 't')}<node_state id="never-joined"/></status>`);
  assert.deepEqual(
    node.effects.filter(({ kind }) => kind === 'save-status').map(({ name }) => name),
    ['remote-far/last'],
  );
});

test('a restored status has the quorum, an update, and for each remote node its own history', () => {
  const { cluster, node } = startStore();
  write(cluster, '<cib have-quorum="1"/>');
  write(cluster, `<status>${formatRemote('far', 'r')}${formatRemote('near', 's')}</status>`);
  node.saved = new Map([['other', element('remote_history', { id: 'far' })], ...node.saved]);
  node.disk = { ...node.disk, cib: { ...node.disk.cib, attributes: [] } };
  cluster.crash(node);
  cluster.start(node);
  const { cib } = node.state;
  assert.deepEqual([attribute(cib, 'have-quorum'), attribute(cib, 'num_updates')], ['1', '1']);
  assert.deepEqual(formatXml(cib).match(/(?:saved_history|lrm_resource) id="\w+"/g), [
    'saved_history id="far"',
    'lrm_resource id="r"',
    'saved_history id="near"',
    'lrm_resource id="s"',
  ]);
});
