import assert from 'node:assert/strict';
import { test } from 'node:test';
import { expectDefined } from '../../core/base/assert.ts';
import { parseDate } from '../../core/model/iso8601.ts';
import { PLAIN_VIEW, type View } from '../../core/report/status/view.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { SECTIONS, type Section } from './sections.ts';
import { formatStatusPage, formatStatusText, statusElements } from './status.ts';

const NOW = expectDefined(parseDate('2026-11-24 01:00:00Z'), 'now');
const createNvpair = (name: string, value: string) =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;
const createRecord = (key: string, call: number, result: string) => {
  const [, resource, operation, interval] = /^(.*)_(\w+)_(\d+)$/.exec(key) ?? [];
  const id = result.includes('op-status="2"') ? `${resource}_last_failure_0` : `${resource}_last_0`;
  return `<lrm_rsc_op id="${interval === '0' ? id : id.replace('last_0', `${operation}_${interval}`)}"
    operation_key="${key}" operation="${operation}" interval="${interval}" call-id="${call}"
    transition-key="1:1:0:a" transition-magic="0:0;1:1:0:a" last-rc-change="1795480600" ${result}/>`;
};
const SUCCESS = 'rc-code="0" op-status="0" exec-time="12" queue-time="0"';

const CIB = `<cib have-quorum="1" dc-uuid="2" cib-last-written="Tue Nov 24 00:00:00 2026" update-user="root"
    update-client="crm" update-origin="n1"><configuration>
  <crm_config><cluster_property_set id="o">${createNvpair('stonith-enabled', 'false')}${createNvpair('dc-version', '3.0')}
    </cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"><instance_attributes id="i">${createNvpair('standby', 'on')}${createNvpair('place', 'Paris')}
    </instance_attributes></node><node id="2" uname="n2"/></nodes>
  <resources>
    <primitive id="web" class="ocf" provider="x" type="web" description="the site"/>
    <group id="g"><primitive id="one" class="ocf" provider="x" type="web"/>
      <primitive id="two" class="ocf" provider="x" type="web"><meta_attributes id="m">${createNvpair('target-role', 'Stopped')}
      </meta_attributes></primitive></group>
  </resources>
  <constraints><rsc_location id="ban" rsc="web" node="n2" score="-INFINITY"/></constraints></configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="t">${createNvpair('fail-count-web#monitor_10000', '2')}
        ${createNvpair('last-failure-web#monitor_10000', '1795480611')}</instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="x" type="web">
        ${createRecord('web_start_0', 5, SUCCESS)}
        ${createRecord('web_monitor_10000', 6, 'rc-code="1" op-status="2" exit-reason="gone" exec-time="20003" queue-time="0"')}
      </lrm_resource></lrm_resources></lrm></node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2"><lrm_resources><lrm_resource id="one" class="ocf" provider="x" type="web">
        ${createRecord('one_start_0', 3, SUCCESS)}</lrm_resource></lrm_resources></lrm></node_state>
    <tickets><ticket_state id="T" granted="true" standby="true"/></tickets>
  </status></cib>`;

function createOptions(sections: readonly Section[], view: Partial<View> = {}, cib = CIB) {
  const parsed = parseXml(cib);
  assert.ok(parsed.ok);
  return {
    status: readClusterStatus({ cib: parsed.root, now: NOW }),
    view: { ...PLAIN_VIEW, ...view },
    sections: new Set(sections),
    now: NOW,
    isFullFencingHistory: false,
    fencing: [
      {
        target: 'n3',
        action: 'reboot',
        state: 'failed' as const,
        client: 'c',
        origin: 'n1',
        completed: NOW,
      },
    ],
  };
}

const formatText = (sections: readonly Section[], view?: Partial<View>) =>
  formatStatusText(createOptions(sections, view));

test('the summary shows the DC, the last change and the number of nodes and resources', () => {
  assert.equal(
    formatText(['stack', 'dc', 'times', 'counts']),
    `Cluster Summary:
  * Stack: unknown
  * Current DC: n2 (version 3.0) - partition with quorum
  * Last updated: Tue Nov 24 01:00:00 2026
  * Last change:  Tue Nov 24 00:00:00 2026 by root via crm on n1
  * 2 nodes configured
  * 3 resource instances configured (1 DISABLED)
`,
  );
});

test('inactive resources are shown only on request', () => {
  assert.equal(
    formatText(['nodes', 'resources']),
    `Node List:
  * Node n1: standby (with active resources)
  * Online: [ n2 ]

Active Resources:
  * web\t(ocf:x:web):\t FAILED n1
  * Resource Group: g (1 member inactive):
    * one\t(ocf:x:web):\t Started n2
`,
  );
  assert.match(
    formatText(['resources'], { inactive: true }),
    /^ {4}\* two\t\(ocf:x:web\):\t Stopped \(disabled\)$/m,
  );
});

test('resources can be shown by node, as counts and with descriptions', () => {
  assert.match(
    formatText(['nodes', 'resources'], { byNode: true, description: true }),
    /Node n1: .*:\n {4}\* Resources:\n {6}\* web\t\(ocf:x:web\):\t FAILED the site\n/,
  );
  const brief = formatText(['resources'], { brief: true });
  assert.match(brief, /^ {2}\* 1\t\(ocf:x:web\):\tActive n1$/m);
  assert.match(brief, /^ {4}\* 1\/2\t\(ocf:x:web\):\tActive n2$/m, 'a group shows the number of its members');
  const whole = formatText(['resources'], { brief: true, inactive: true });
  assert.match(whole, /^ {2}\* 1\/1\t\(ocf:x:web\):\tActive n1$/m);
});

test('the status can be limited to a node, a resource or a tag', () => {
  assert.equal(formatText(['nodes'], { onlyNode: 'n2' }), 'Node List:\n  * Online: [ n2 ]\n');
  assert.doesNotMatch(formatText(['resources'], { onlyResource: 'g' }), /FAILED/);
  assert.match(formatText(['resources'], { onlyResource: 'nothing' }), /No active resources/);
});

test('a ban of a cloned resource names its clone', () => {
  const cib = CIB.replace(/<primitive id="web"[^>]*>/, '<clone id="webs">$&</clone>');
  assert.match(formatStatusText(createOptions(['bans'], {}, cib)), /ban\tprevents webs from running on n2/);
});

test('every part of the status has its own section', () => {
  assert.equal(
    formatText(['attributes', 'failcounts', 'failures', 'fencing-failed', 'tickets', 'bans']),
    `Node Attributes:
  * Node: n1:
    * place                           \t: Paris     

Migration Summary:
  * Node: n1:
    * web: migration-threshold=1000000 fail-count=2 last-failure='Tue Nov 24 00:36:51 2026'

Failed Resource Actions:
  * web 10s-interval monitor on n1 could not be executed (Timed Out: gone) at Tue Nov 24 00:36:40 2026 after 20.003s

Failed Fencing Actions:
  * reboot of n3 failed: client=c, origin=n1, last-failed='2026-11-24 01:00:00Z'

Tickets:
  * T: granted [standby]

Negative Location Constraints:
  * ban\tprevents web from running on n2
`,
  );
  assert.match(
    formatText(['operations'], { timing: true }),
    /\* \(5\) start: last-rc-change="Tue Nov 24 00:36:40 2026"/,
  );
});

test('every section is an element of the output schema', () => {
  const names = statusElements(createOptions(SECTIONS, { inactive: true })).map(({ name }) => name);
  assert.deepEqual(names, [
    ...['summary', 'nodes', 'resources', 'node_attributes', 'node_history'],
    ...['failures', 'fence_history', 'tickets', 'bans'],
  ]);
  const [nodes] = statusElements(createOptions(['nodes'], { byNode: true }));
  assert.match(
    formatXml(expectDefined(nodes, 'nodes')),
    /<node name="n1" [^>]*standby="true"[^>]*><resource id="web" /,
  );
});

test('a page lists the cluster options and the node attributes in other words than a text', () => {
  const page = formatStatusPage(createOptions(['options', 'attributes']), { title: 'Status', refresh: 5 });
  const text = page.replaceAll(/<[^>]*>/g, '');
  assert.match(text, /Config Options/);
  assert.match(text, /Resource management: enabled/);
  assert.match(text, /Node Attributes\s+n1:\s+place: Paris/);
});

test('an infinite fail count is printed as a number, which monitoring checks can read', () => {
  const options = createOptions(['failcounts'], {}, CIB.replace('value="2"', 'value="INFINITY"'));
  assert.match(formatStatusText(options), / fail-count=1000000 /);
  assert.match(
    statusElements(options)
      .map(part => formatXml(part))
      .join(),
    / fail-count="1000000"/,
  );
});

test('with --node, only the fencings of that node are shown', () => {
  const format = (onlyNode: string) => formatStatusText(createOptions(['fencing-failed'], { onlyNode }));
  assert.match(format('N3'), /reboot of n3 failed/);
  assert.equal(format('n1'), '');
});

test('the summary shows that pacemakerd is shutting down', () => {
  const text = formatStatusText({ ...createOptions(['stack']), daemonState: 'shutting_down' });
  assert.match(text, /Stack: unknown \(Pacemaker daemons are shutting down\)/);
});

test('the text has the latest of equal fencings, and the XML all of them', () => {
  const single = createOptions(['fencing-failed']);
  const options = { ...single, fencing: [...single.fencing, ...single.fencing] };
  assert.equal(formatStatusText(options), formatStatusText(single));
  assert.equal(statusElements(options).find(({ name }) => name === 'fence_history')?.children.length, 2);
});
