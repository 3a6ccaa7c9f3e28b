import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../base/time.ts';
import { readClusterStatus } from '../../status/read-cluster-status.ts';
import { parseXml } from '../../xml/parse.ts';
import { formatNodeState } from './node-text.ts';

test('the state of a node names the problem with its disk', () => {
  const parsed =
    parseXml(`<cib validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1"><configuration><crm_config/>
    <nodes><node id="1" uname="a"/></nodes><resources/><constraints/></configuration><status>
    <node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member">
    <transient_attributes id="1"><instance_attributes id="s"><nvpair id="p" name="cib-problem" value="disk full"/>
    </instance_attributes></transient_attributes></node_state></status></cib>`);
  assert.ok(parsed.ok);
  const status = readClusterStatus({ cib: parsed.root, now: instant(1_700_000_000_000) });
  const [node] = status.nodes;
  assert.ok(node);
  assert.equal(formatNodeState(node, status), 'online (cannot save the CIB: disk full)');
});
