import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../../../base/time.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { parseXml } from '../../../xml/parse.ts';
import { explainUnsafeMaintenanceEnd } from './maintenance.ts';

interface Situation {
  readonly maintenance: boolean;
  readonly crmd?: 'online' | 'offline';
  readonly expected?: 'member' | 'down';
  readonly shutdown?: number;
  readonly operation?: 'start' | 'stop';
}

function createCib(situation: Situation): XmlElement {
  const { maintenance, crmd = 'offline', expected = 'down', operation = 'start', shutdown = 0 } = situation;
  const parsed = parseXml(`<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
    <nvpair id="m" name="maintenance-mode" value="${maintenance}"/></cluster_property_set></crm_config></configuration>
    <status><node_state id="2" uname="n2" crmd="${crmd}" expected="${expected}"><lrm id="2"><lrm_resources>
    <lrm_resource id="web" class="ocf" provider="x" type="y"><lrm_rsc_op id="web_last_0" operation="${operation}"
      operation_key="web_${operation}_0" interval="0" call-id="1" op-status="0" rc-code="0"
      transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource></lrm_resources></lrm>
    <transient_attributes id="2"><instance_attributes id="status-2"><nvpair id="s" name="shutdown" value="${shutdown}"/>
    </instance_attributes></transient_attributes></node_state></status></cib>`);
  assert.ok(parsed.ok);
  return parsed.root;
}

const explain = (situation: Omit<Situation, 'maintenance'>, after = false): string | undefined =>
  explainUnsafeMaintenanceEnd({
    before: createCib({ ...situation, maintenance: true }),
    after: createCib({ ...situation, maintenance: after }),
    now: instant(0),
  });

test('the maintenance does not end while services may run on a node that was stopped in it', () => {
  assert.match(explain({}) ?? '', /^web may still run on n2, .* stonith_admin --confirm n2$/);
  assert.equal(explain({}, true), undefined, 'another option changed');
  assert.equal(explain({ operation: 'stop' }), undefined);
  assert.equal(explain({ crmd: 'online' }), undefined);
  assert.equal(explain({ expected: 'member' }), undefined, 'the node is fenced');
});

test('the maintenance does not end while a node with active services is shutting down', () => {
  const leaving = { crmd: 'online', expected: 'member', shutdown: 1000 } as const;
  assert.match(explain(leaving) ?? '', /^web may still run on n2, which is being stopped/);
  assert.equal(explain({ ...leaving, operation: 'stop' }), undefined);
  assert.equal(explain({ ...leaving, crmd: 'offline' }), undefined, 'the node is fenced');
});
