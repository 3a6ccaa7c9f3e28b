/** The status of a cluster whose configuration and active resources a test states in a few words. */
import assert from 'node:assert/strict';
import { instant } from '../../../src/core/base/time.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';

type Pairs = Readonly<Record<string, string>>;

export interface ClusterFacts {
  readonly resources?: string;
  readonly constraints?: string;
  /** Further sections of the configuration. */
  readonly sections?: string;
  readonly options?: Pairs;
  /** Default: n1, n2 and n3 are online. */
  readonly nodes?: Readonly<Record<string, keyof typeof NODE_STATES | 'unseen'>>;
  readonly guests?: readonly string[];
  readonly quorate?: boolean;
  /** `NODE RESOURCE OPERATION [EXIT-STATUS [MILLISECONDS]]` */
  readonly history?: readonly string[];
}

const NODE_STATES = {
  online: 'in_ccm="true" crmd="online" join="member" expected="member"',
  joining: 'in_ccm="true" crmd="online" join="pending" expected="down"',
  lost: 'in_ccm="false" crmd="offline" join="member" expected="member"',
  offline: 'in_ccm="false" crmd="offline" join="down" expected="down"',
};

export const formatSet = (name: string, id: string, pairs: Pairs): string =>
  `<${name} id="${id}-${name}">${Object.entries(pairs)
    .map(([key, value]) => `<nvpair id="${id}-${key}" name="${key}" value="${value}"/>`)
    .join('')}</${name}>`;

export const formatPrimitive = (id: string, meta: Pairs = {}, content = ''): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy">${formatSet('meta_attributes', id, meta)}${content}</primitive>`;

export const formatDevice = (id: string, parameters: Pairs, agent = 'fence_ipmilan'): string =>
  `<primitive id="${id}" class="stonith" type="${agent}">${formatSet('instance_attributes', id, parameters)}</primitive>`;

function formatHistory(node: string, history: readonly string[]): string {
  const resources = history.flatMap((entry, index) => {
    const [name, resource, operation, status = '0', duration = '10'] = entry.split(' ');
    if (name !== node) return [];
    const key = `${index}:1:0:x`;
    return `<lrm_resource id="${resource}" class="ocf" provider="pacemaker" type="Dummy"><lrm_rsc_op id="${resource}_last_0"
      operation_key="${resource}_${operation}_0" operation="${operation}" transition-key="${key}" transition-magic="0:${status};${key}"
      call-id="${index + 1}" rc-code="${status}" op-status="0" interval="0" last-rc-change="1700000000" exec-time="${duration}"/></lrm_resource>`;
  });
  return `<lrm id="${node}"><lrm_resources>${resources.join('')}</lrm_resources></lrm>`;
}

export function readStatedCluster(facts: ClusterFacts): ClusterStatus {
  const { resources = '', constraints = '', sections = '', quorate = true, history = [] } = facts;
  const nodes = Object.entries(facts.nodes ?? ({ n1: 'online', n2: 'online', n3: 'online' } as const));
  const options = formatSet('cluster_property_set', 'o', { 'stonith-enabled': 'false', ...facts.options });
  const states = nodes.flatMap(([name, state]) =>
    state === 'unseen'
      ? []
      : `<node_state id="${name}" uname="${name}" ${NODE_STATES[state]}>${formatHistory(name, history)}</node_state>`,
  );
  for (const name of facts.guests ?? [])
    states.push(
      `<node_state id="${name}" uname="${name}" remote_node="true">${formatHistory(name, history)}</node_state>`,
    );
  const parsed =
    parseXml(`<cib admin_epoch="0" epoch="7" num_updates="2" have-quorum="${Number(quorate)}" dc-uuid="n1"><configuration>
    <crm_config>${options}</crm_config><nodes>${nodes.map(([name]) => `<node id="${name}" uname="${name}"/>`).join('')}</nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>${sections}</configuration>
    <status>${states.join('')}</status></cib>`);
  assert.ok(parsed.ok);
  return readClusterStatus({ cib: parsed.root, now: instant(1_700_000_100_000) });
}
