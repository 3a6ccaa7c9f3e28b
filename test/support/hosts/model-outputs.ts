/** The outputs of the programs on the hosts of a `ModelCluster`. */

import { memoize } from '../../../src/core/base/memoize.ts';
import { readNodes } from '../../../src/core/corosync/configuration.ts';
import { findValues } from '../../../src/core/corosync/document.ts';
import type { ModelCluster, ModelHost } from './model-cluster.ts';
import type { ProbeOutputs } from './probe-outputs.ts';

const formatPair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`;

const EMPTY_DIGEST = 'f2317cad3d54cec5d7d7aa7d0bf35cf8';
const SHOP = 'id="shop" class="ocf" provider="pacemaker" type="Dummy"';

function formatNodeState(cluster: ModelCluster, name: string, id: number | undefined): string {
  const host = cluster.host(name);
  const isOnline = cluster.online.includes(host);
  const expected = isOnline || cluster.unclean.includes(name) ? 'member' : 'down';
  const record = `<lrm_rsc_op id="shop_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="${EMPTY_DIGEST}" transition-key="1:1:0:x" crm_feature_set="3.16.1"/>`;
  const failure =
    cluster.cib.closed.get(name) === 'failure' ? formatPair(name, 'fail-count-shop', 'INFINITY') : '';
  const standby = cluster.status.standby.has(name) ? formatPair(`status-${id}`, 'standby', 'on') : '';
  return `<node_state id="${id}" uname="${name}" in_ccm="${cluster.members.includes(host)}" crmd="${isOnline ? 'online' : 'offline'}" join="${isOnline ? 'member' : 'down'}" expected="${expected}">
<transient_attributes id="${id}"><instance_attributes id="status-${id}">${failure}${standby}</instance_attributes></transient_attributes>
${host.runsShop ? `<lrm id="${id}"><lrm_resources><lrm_resource ${SHOP}>${record}</lrm_resource></lrm_resources></lrm>` : ''}</node_state>`;
}

export function formatCib(cluster: ModelCluster): string {
  const { properties, nodes, resources, closed, hasShop, hasDefaults } = cluster.cib;
  const entries = [...nodes].map(([name, id]) => {
    const pair = formatPair(name, closed.get(name) ?? 'open', 'on');
    return `<node id="${id}" uname="${name}"><instance_attributes id="nodes-${id}">${pair}</instance_attributes></node>`;
  });
  const bans = [...closed].flatMap(([name, reason]) =>
    reason === 'ban'
      ? `<rsc_location id="cli-ban-${name}" rsc="shop" node="${name}" score="-INFINITY"/>`
      : [],
  );
  const shop = `<primitive ${SHOP}/><primitive id="power" class="stonith" type="fence_apc"/>`;
  return `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="${Number(cluster.isQuorate)}" dc-uuid="${nodes.get(cluster.online[0]?.name ?? '')}"><configuration>
<crm_config><cluster_property_set id="options">${[...properties].map(pair => formatPair('options', ...pair)).join('')}</cluster_property_set></crm_config>
<nodes>${entries.join('')}</nodes><resources>${hasShop ? shop : ''}${[...resources.values()].join('')}</resources><constraints>${bans.join('')}</constraints>
${hasDefaults ? `<rsc_defaults><meta_attributes id="rsc">${formatPair('rsc', 'resource-stickiness', '1')}</meta_attributes></rsc_defaults>` : ''}</configuration>
<status>${[...nodes].map(entry => formatNodeState(cluster, ...entry)).join('')}${cluster.status.mark}
${cluster.status.hasTicket ? '<tickets><ticket_state id="site" granted="true"/></tickets>' : ''}</status></cib>`;
}

export const formatMonitor = ({ online, isQuorate, shopHosts }: ModelCluster): string =>
  `<result><current_dc present="true" with_quorum="${isQuorate}"/><nodes>${online.map(({ name }) => `<node name="${name}" online="true"/>`).join('')}</nodes>
<resource id="shop" role="Started">${shopHosts.map(name => `<node name="${name}"/>`).join('')}</resource></result>`;

function formatVotes(cluster: ModelCluster, host: ModelHost): string {
  if (host.loaded === undefined) return '';
  const { members, hasVote, total, quorum, isQuorate } = cluster.countVotes(host);
  return [
    `Node ID:  ${cluster.identify(host)}\nQuorate:  ${isQuorate ? 'Yes' : 'No'}\nTotal votes:  ${total}\nQuorum:  ${quorum}  `,
    ...members.map(member => `         ${cluster.identify(member)}          1    A,V,NMW ${member.name}`),
    `         0          ${Number(hasVote)}            Qdevice`,
  ].join('\n');
}

function formatLoadedAddresses({ loaded }: ModelHost): string {
  if (loaded === undefined) return '';
  const addresses = readLoadedNodes(loaded).flatMap(node => [...node.addresses.values()]);
  return [...addresses, ...findValues(loaded, 'quorum.device.net.host')].join('\n');
}

/** Each host is in two networks, with IPv4 and IPv6. */
const formatAddresses = ({ name }: ModelHost): string =>
  [0, 1].map(i => `eth${i} 10.0.${i}.${name.at(-1)}/24\neth${i} fd0${i}::${name.at(-1)}/64\n`).join('');

export const listProbeOutputs = (cluster: ModelCluster, host: ModelHost): ProbeOutputs => ({
  addresses: () => formatAddresses(host),
  ownAddresses: () => formatAddresses(host).replace(/^\S+ |\/\d+$/gm, ''),
  hasDlm: host.hasDlm ? 'yes' : '',
  hasResources: host.hasCib && (cluster.cib.hasShop || cluster.cib.resources.size > 0) ? 'yes' : '',
  votes: () => formatVotes(cluster, host),
  loadedAddresses: () => formatLoadedAddresses(host),
});

/** A third network is not yet in use. */
export function formatLinks(cluster: ModelCluster, { name, loaded }: ModelHost): string {
  const peers = cluster.members.map(member => `nodeid: ${cluster.identify(member)}: connected\n`).join('');
  return `4: eth2 inet 10.0.2.${name.at(-1)}/24\n${loaded === undefined ? '' : `LINK ID 0\n${peers}LINK ID 1\n${peers}`}`;
}

/** Each observation of a host needs them several times. */
export const readLoadedNodes = memoize(readNodes);
