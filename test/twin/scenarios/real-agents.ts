/**
 * The real metadata of the agents in Debian 12's resource-agents, drbd-utils and fence-agents, behind stand-ins. The metadata
 * decide about reloads, digests, the parameters and actions of fence devices, and unfencing.
 */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const splitNames = (text: string): readonly string[] => text.split(/\s+/);

const HEARTBEAT =
  splitNames(`AoEtarget AudibleAlarm CTDB ClusterMon Delay Dummy EvmsSCC Evmsd Filesystem ICP IPaddr IPaddr2 IPsrcaddr IPv6addr
  LVM LVM-activate LinuxSCSI MailTo ManageRAID ManageVE NodeUtilization Pure-FTPd Raid1 Route SAPDatabase SAPInstance
  SendArp ServeRAID SphinxSearchDaemon Squid Stateful SysInfo VIPArip VirtualDomain WAS WAS6 WinPopup Xen Xinetd ZFS
  aliyun-vpc-move-ip anything apache asterisk aws-vpc-move-ip aws-vpc-route53 awseip awsvip azure-events
  azure-events-az azure-lb clvm conntrackd corosync-qnetd crypt db2 dhcpd dnsupdate docker docker-compose dovecot
  dummypy eDir88 ethmonitor exportfs fio galera garbd gcp-ilb gcp-pd-move gcp-vpc-move-ip gcp-vpc-move-route
  gcp-vpc-move-vip iSCSILogicalUnit iSCSITarget ids iface-bridge iface-macvlan iface-vlan ipsec iscsi jboss jira
  kamailio ldirectord lvmlockd lxc lxd-info machine-info mariadb mdraid minio mpathpersist mysql mysql-proxy nagios
  named nfsnotify nfsserver nginx nvmet-namespace nvmet-port nvmet-subsystem ocivip openstack-cinder-volume
  openstack-floating-ip openstack-info openstack-virtual-ip oraasm oracle oralsnr ovsmonitor pgagent pgsql pingd
  podman portblock postfix pound proftpd rabbitmq-cluster rabbitmq-server-ha redis rkt rsyncd rsyslog scsi2reservation
  sfex sg_persist slapd smb-share storage-mon sybaseASE symlink syslog-ng tomcat varnish vdo-vol vmware vsftpd
  zabbixserver`);

const FENCE_AGENTS =
  splitNames(`aliyun alom amt apc apc_snmp aws azure_arm bladecenter brocade cdu cisco_mds cisco_ucs compute crosslink
  cyberpower_ssh docker drac drac5 dummy eaton_snmp ecloud emerson eps evacuate gce hds_cb heuristics_ping hpblade
  ibm_powervs ibm_vpc ibmblade ibmz idrac ifmib ilo ilo2 ilo3 ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_moonshot ilo_mp
  ilo_ssh imm intelmodular ipdu ipmilan ipmilanplus ironic kdump kubevirt ldom lindypdu lpar mpath netio openstack ovh
  powerman pve raritan raritan_px3 rcd_serial redfish rhevm rsa rsb sanbox2 sbd scsi skalar tripplite_snmp vbox virsh
  vmware vmware_rest vmware_soap vmware_vcloud wti xenapi zvmip`);

/** Their metadata ask for the unfencing of each node: by the node itself, or by any node. */
const UNFENCING = {
  disks: splitNames('mpath scsi'),
  switches: splitNames('brocade cisco_mds compute ifmib sanbox2'),
};

/** The agents with the action `reload`: a parameter that is unique, and one that is not. */
const RELOADING = {
  AoEtarget: ['pid', 'device'],
  Dummy: ['state', 'fake'],
  Route: ['destination', 'device'],
  SAPInstance: ['InstanceName', 'DIR_EXECUTABLE'],
  dovecot: ['config_file', 'binary'],
  drbd: ['drbd_resource', 'drbdconf'],
  dummypy: ['state', 'fake'],
  ipsec: ['tunnel', 'confdir'],
  'mysql-proxy': ['pidfile', 'binary'],
  named: ['named_config', 'named'],
  nginx: ['configfile', 'httpd'],
  postfix: ['config_dir', 'binary'],
};

const MIGRATING = splitNames('Dummy ManageVE VirtualDomain Xen awseip awsvip dummypy ocivip');

const PROMOTABLE =
  splitNames(`SAPInstance Stateful conntrackd db2 drbd galera mariadb mpathpersist mysql pgsql
  rabbitmq-server-ha redis sg_persist`);

const selectResourceAgents = (names: readonly string[]) =>
  Object.fromEntries(
    names.map(name => [name, `ocf:${name.startsWith('drbd') ? 'linbit' : 'heartbeat'}:${name}`]),
  );

/** With a prefix, so that no stand-in replaces a real program. */
const selectFenceAgents = (names: readonly string[]) =>
  Object.fromEntries(names.map(name => [`fence_like_${name}`, `stonith:fence_${name}`]));

const formatLines = (names: readonly string[], format: (name: string) => string): string =>
  names.map(format).join('\n');

/** The resources share their parameters, so that one change concerns all. */
function formatPrimitives(names: readonly string[], parameters: string, rest = ''): string {
  return formatLines(names, name => {
    const set = name === names[0] ? `$id=shared ${parameters}` : '$id-ref=shared';
    return `primitive ${name} ocf:twin:${name} params ${set} op monitor interval=1h ${rest}`;
  });
}

const changeShared = (name: string, value: string): string =>
  `cibadmin --modify --xml-text '<nvpair id="shared-${name}" value="${value}"/>'`;

function split(names: readonly string[], count: number): readonly (readonly string[])[] {
  const size = Math.ceil(names.length / count);
  return Array.from({ length: count }, (_, i) => names.slice(i * size, (i + 1) * size));
}

/** The history shows which parameters need a restart and which are private. No agent declares `extra`. */
const resourceScenarios = split([...HEARTBEAT, 'drbd', 'drbd-attr'], 4).map((names, i) => ({
  name: `agents-resources-${i + 1}`,
  nodes: 1,
  agents: selectResourceAgents(names),
  configuration: formatPrimitives(names, 'extra=1 user=u password=p passwd=q config=c binary=b'),
  steps: changeShared('extra', '2'),
}));

const formatDevice = (name: string, parameters: string): string =>
  `primitive ${name} stonith:fence_like_${name} params label=${name} switches=no username=u password=p ${parameters}`;

/** Each device has a target of its own, which is no node. */
const fenceScenarios = split(
  FENCE_AGENTS.filter(name => !Object.values(UNFENCING).flat().includes(name)),
  3,
).map((names, i) => ({
  name: `agents-fence-devices-${i + 1}`,
  nodes: 1,
  agents: selectFenceAgents(names),
  configuration: `${formatLines(names, name => formatDevice(name, `pcmk_host_map=host-${name}:7`))}
    property stonith-enabled=true`,
  steps: names.map(name => `stonith_admin --reboot host-${name}`).join('\n+ '),
}));

const formatReloading = (values: readonly [string, string]) =>
  Object.entries(RELOADING).map(
    ([name, [unique, other]]) =>
      `primitive ${name} ocf:twin:${name} params ${unique}=${values[0]} ${other}=${values[1]}`,
  );

const changeReloading = (index: number, value: string): string =>
  Object.entries(RELOADING)
    .map(([name, parameters]) => `crm_resource -r ${name} -p ${parameters[index]} -v ${value}`)
    .join('\n+ ');

export const scenarios: readonly Scenario[] = [
  ...resourceScenarios,
  {
    name: 'agents-reload',
    nodes: 1,
    agents: selectResourceAgents(Object.keys(RELOADING)),
    configuration: formatReloading(['1', '1']).join('\n'),
    steps: `
      ${changeReloading(1, '2')}
      ${changeReloading(0, '2')}
      # Only probes have recorded the services after this.
      crm_resource --refresh
      ${changeReloading(1, '3')}`,
  },
  {
    name: 'agents-migration',
    agents: selectResourceAgents(MIGRATING),
    configuration: `${formatPrimitives(MIGRATING, 'extra=1', 'meta allow-migrate=true')}
      location places { ${MIGRATING.join(' ')} } 100: node1`,
    steps: `
      crm_standby --node node1 --update on
      ${changeShared('extra', '2')}`,
  },
  {
    name: 'agents-notifications',
    agents: selectResourceAgents(PROMOTABLE),
    // With fixed scores and without probes beside the starts, no transition is aborted at a random place.
    configuration: `${formatPrimitives(PROMOTABLE, 'extra=1 scores=none', 'op monitor interval=2h role=Promoted')}
      ${formatLines(PROMOTABLE, name => `clone ${name}-clone ${name} meta promotable=true notify=true`)}
      node 1: node1 attributes ${PROMOTABLE.map(name => `master-${name}=9`).join(' ')}
      property stop-all-resources=true`,
    steps: `
      crm_attribute --name stop-all-resources --update false
      ${changeShared('extra', '2')}`,
  },
  ...fenceScenarios,
  {
    name: 'agents-fence-host-check',
    nodes: 1,
    // One agent for each combination of the actions list and status.
    agents: selectFenceAgents(splitNames('apc ipmilan kdump ovh')),
    configuration: `${formatLines(splitNames('apc ipmilan kdump ovh'), name => formatDevice(name, ''))}
      property stonith-enabled=true`,
    steps: 'stonith_admin --list node1',
  },
  ...Object.entries(UNFENCING).map(([kind, names]) => ({
    name: `agents-unfencing-${kind}`,
    agents: selectFenceAgents(names),
    configuration: `${formatLines(names, name => `${formatDevice(name, 'pcmk_host_list="node1 node2"')} meta provides=unfencing`)}
      primitive a ocf:twin:Service op monitor interval=1h
      property stonith-enabled=true`,
    steps: '',
  })),
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'a node that must unfence itself',
    step: /^agents-unfencing-/,
    fact: /fence_event\[on node1\] (?:client|origin)$|^text Fencing History$/,
    pacemaker: /node2|pacemaker-fenced/,
  },
  // Pacemaker restarts a service that only a probe has recorded, since that probe counts as its last failure.
  {
    row: 'record of the last failure',
    step: /^agents-reload\/4$/,
    fact: /^calls node1 \S+ actions$/,
    pacemaker: /^stop=0, start=0$/,
    ours: /^reload=0$/,
  },
  {
    row: 'record of the last failure',
    step: /^agents-reload\/4$/,
    fact: /^order stop /,
    ours: /^\(absent\)$/,
  },
  {
    row: '`stonith_admin --list`',
    step: /^agents-fence-host-check\/1$/,
    fact: /^command 0 output$/,
    ours: /^apc\nipmilan\nkdump\novh\n/,
  },
];
