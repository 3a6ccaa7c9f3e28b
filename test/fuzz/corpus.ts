/** Valid requests and a configuration, from which the fuzzer makes invalid ones. Elements are XML text: `{ "<>": TEXT }`. */

export const CONFIGURATION = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="3" admin_epoch="0">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="true"/><nvpair id="o-2" name="no-quorum-policy" value="stop"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="a"><instance_attributes id="n1"><nvpair id="n1-s" name="size" value="5"/></instance_attributes></node><node id="2" uname="b"/><node id="3" uname="c"/></nodes>
<resources>
<primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><instance_attributes id="web-i"><nvpair id="web-i-1" name="fake" value="x"/></instance_attributes><operations><op id="web-m" name="monitor" interval="10s" timeout="20s"/></operations></primitive>
<group id="g"><primitive id="ip" class="ocf" provider="heartbeat" type="Dummy"/><primitive id="fs" class="ocf" provider="heartbeat" type="Dummy"/></group>
<clone id="c"><meta_attributes id="c-m"><nvpair id="c-m-p" name="promotable" value="true"/></meta_attributes><primitive id="db" class="ocf" provider="pacemaker" type="Stateful"/></clone>
<primitive id="fence" class="stonith" type="fence_dummy"><instance_attributes id="f-i"><nvpair id="f-h" name="pcmk_host_list" value="a b c"/></instance_attributes></primitive>
</resources>
<constraints><rsc_location id="l1" rsc="web" node="a" score="100"/><rsc_location id="l2" rsc-pattern="^(i|f)" node="b" score="50"/><rsc_order id="o1" first="web" then="g"/><rsc_colocation id="c1" rsc="g" with-rsc="web" score="10"/></constraints>
<fencing-topology><fencing-level id="t1" target-pattern="^[ab]$" index="1" devices="fence"/></fencing-topology>
<acls><acl_role id="r"><acl_permission id="r1" kind="read" xpath="/cib"/></acl_role><acl_target id="sue"><role id="r"/></acl_target></acls>
</configuration><status/></cib>`;

const xml = (text: string) => ({ '<>': text });
const cib = (operation: string, fields: object) => ({ kind: 'cib', operation, ...fields });
const attribute = (operation: string, fields: object) => ({ kind: 'attribute', operation, ...fields });
const controller = (operation: string, fields: object = {}) => ({ kind: 'controller', operation, ...fields });
const fencer = (operation: string, fields: object = {}) => ({ kind: 'fencer', operation, ...fields });

const PRIMITIVE = '<primitive id="new" class="ocf" provider="heartbeat" type="Dummy"/>';
const NODE_STATE =
  '<node_state id="1" uname="a"><transient_attributes id="1"><instance_attributes id="s"><nvpair id="s-x" name="x" value="1"/></instance_attributes></transient_attributes></node_state>';
const PATCHSET =
  '<diff format="2"><change operation="modify" path="/cib/configuration/nodes/node[@id=\'2\']"><change-list><change-attr name="uname" operation="set" value="b"/></change-list><change-result><node id="2" uname="b"/></change-result></change></diff>';

export const REQUESTS: readonly object[] = [
  cib('query', {}),
  cib('query', { section: 'resources', noChildren: true }),
  cib('query', { xpath: "//nvpair[@name='size']", local: true }),
  cib('create', { section: 'resources', input: xml(PRIMITIVE) }),
  cib('modify', { section: 'resources', input: xml(PRIMITIVE), allowCreate: true }),
  cib('modify', { input: xml('<nvpair id="o-2" value="ignore"/>'), section: 'crm_config' }),
  cib('modify', { section: 'status', input: xml(`<status>${NODE_STATE}</status>`), allowCreate: true }),
  cib('modify', { section: 'constraints', input: xml('<rsc_location id="l1" node="b" score="INFINITY"/>') }),
  cib('replace', { input: xml(CONFIGURATION.replace('epoch="5"', 'epoch="900"')) }),
  cib('replace', { section: 'constraints', input: xml('<constraints/>') }),
  cib('delete', { input: xml('<rsc_order id="o1"/>'), section: 'constraints' }),
  cib('delete-all', { xpath: '//rsc_location[@score < 60]', force: true }),
  cib('patch', { input: xml(PATCHSET) }),
  cib('bump', {}),
  cib('upgrade', { force: true }),
  cib('erase', {}),
  attribute('update', { name: 'ping', value: '100', dampening: 5000 }),
  attribute('update', { name: 'disk:1', value: 'value++', node: 'b', set: 'own' }),
  attribute('update', { name: 'disk.1', value: 'x', node: 'all' }),
  attribute('update-both', { name: 'ping', value: '7', dampening: 0, private: true }),
  attribute('update-delay', { name: 'ping', dampening: 1000 }),
  attribute('delete', { pattern: '^(p|d)[a-z.:]+(1|2)?$', node: 'all' }),
  attribute('query', { pattern: '.', node: 'all' }),
  attribute('refresh', {}),
  controller('dc'),
  controller('members'),
  controller('ping', { node: 'b' }),
  controller('refresh', {
    resource: 'web',
    node: 'a',
    failuresOnly: true,
    failedOperation: 'monitor',
    interval: 10000,
  }),
  controller('refresh'),
  controller('fail', { resource: 'web', node: 'a' }),
  controller('remove-node', { node: 'z' }),
  fencer('confirm', { target: 'z' }),
  fencer('devices', { target: 'a' }),
  fencer('query-device', { device: 'fence' }),
  fencer('list-targets', { device: 'fence' }),
  fencer('power-status', { device: 'fence', target: 'a' }),
  { kind: 'log', resource: 'web', node: 'b' },
  fencer('register-device', { device: xml('<primitive id="f2" class="stonith" type="fence_dummy"/>') }),
  fencer('remove-device', { device: 'f2' }),
  fencer('register-level', { level: xml('<fencing-level id="t2" target="c" index="1" devices="fence"/>') }),
  fencer('remove-level', { level: xml('<fencing-level target="c" index="1"/>') }),
  fencer('history', { target: 'a' }),
  fencer('clear-history'),
  { kind: 'subscribe', topics: ['cib', 'attributes', 'fencing', 'membership', 'transition'] },
];
