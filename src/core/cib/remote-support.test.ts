import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { restrictRemoteNodes } from './remote-support.ts';

const REMOTE = '<primitive id="r" class="ocf" provider="pacemaker" type="remote"/>';
const GUEST_OPTION = '<nvpair id="o" name="remote-node" value="guest"/>';
const BUNDLE = '<bundle id="b"><docker image="i"/><primitive id="p"/></bundle>';
const OTHERS = '<primitive id="web"/><bundle id="c"><docker image="i"/></bundle>';
const VM = `<primitive id="vm"><meta_attributes id="m">${GUEST_OPTION}</meta_attributes></primitive>`;
const ALL = `<group id="g">${REMOTE}</group>${VM}${BUNDLE}${OTHERS}`;
const NEW_NODE = '<node_state id="1" uname="new" incarnation="a/1" features="remote-nodes"/>';
const OLD_NODE = '<node_state id="2" uname="old" incarnation="b/1"/>';

const formatCib = (resources: string, status: string, constraints = '<constraints/>') =>
  `<cib><configuration><resources>${resources}</resources>${constraints}</configuration><status>${status}</status></cib>`;

function restrict(resources: string, status: string) {
  const parsed = parseXml(formatCib(resources, status));
  assert.ok(parsed.ok);
  return { input: parsed.root, ...restrictRemoteNodes(parsed.root) };
}

test('remote nodes, guest nodes and bundles with a resource wait for the upgrade of the last node', () => {
  const { cib, problems } = restrict(ALL, `${NEW_NODE}${OLD_NODE}<node_state id="r" remote_node="true"/>`);
  const vm = '<primitive id="vm"><meta_attributes id="m"/></primitive>';
  assert.equal(formatXml(cib), formatCib(`${vm}${OTHERS}`, `${NEW_NODE}${OLD_NODE}`));
  assert.deepEqual(
    problems,
    ['remote node r', 'guest node guest', 'bundle b'].map(
      name => `the ${name} is not used until all nodes support it: upgrade Pacemaker on old`,
    ),
  );
});

test('a node of an earlier release that joins later is banned from connections, without probes', () => {
  const status = `${NEW_NODE}${OLD_NODE}<node_state id="r" uname="r" remote_node="true" incarnation="1"/>`;
  const { cib, problems } = restrict(ALL, status);
  const bans = ['r', 'guest', 'b'].map(
    id =>
      `<rsc_location id="old-release-${id}-on-old" rsc="${id}" node="old" score="-INFINITY" resource-discovery="never"/>`,
  );
  assert.equal(formatXml(cib), formatCib(ALL, status, `<constraints>${bans.join('')}</constraints>`));
  assert.match(problems.join(), /upgrade Pacemaker on old$/);
});

test('the CIB stays the same object if all nodes are upgraded, or if it has no remote nodes', () => {
  for (const { input, cib, problems } of [
    restrict(ALL, `${NEW_NODE}<node_state id="3" uname="never-joined"/>`),
    restrict(OTHERS, OLD_NODE),
  ]) {
    assert.equal(cib, input);
    assert.deepEqual(problems, []);
  }
});
