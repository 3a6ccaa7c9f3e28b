/** Ready-made configurations of common services, in crm syntax with parameters. */
import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { lookUp } from '../../base/table.ts';
import { quote } from '../words.ts';
import {
  ADDRESS,
  formatCarrierWatch,
  optional,
  required,
  type TargetCluster,
  type Template,
} from './definition.ts';
import { GATE } from './gate.ts';
import * as types from './parameter-types.ts';
import { STATELESS } from './stateless.ts';
import { readValues } from './values.ts';

/** `self-heal` stands on primitives only. On a group, it would also cover a file system that somebody adds later. */
const formatOwnAddress = (...options: readonly string[]): string =>
  `primitive {id}-ip ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} meta ${['verify-stop=true self-heal=true', ...options].join(' ')} \\
  op monitor interval=10s timeout=20s`;

const OWN_ADDRESS = formatOwnAddress();

const ON_STORAGE = `colocation {id}-with-{storage} inf: {id} {storage}
order {id}-after-{storage} Mandatory: {storage} {id}`;

const formatFileSystem = (id: string): string => `primitive ${id} ocf:heartbeat:Filesystem \\
  params device={device} directory={directory} fstype={fstype} options={options} meta verify-stop=true \\
  op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s`;

/** The unit has no `self-heal` by default: only its owner can judge whether a start harms a repair of its data. */
const formatApplication = (members: string): string => `${OWN_ADDRESS}
primitive {id}-unit systemd:{unit} meta verify-stop=true self-heal={self-heal} check-url={check-url} check-restart={check-restart} same-files={same-files} \\
  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s
group {id} ${members}
${formatCarrierWatch({ id: '{id}-carrier', resource: '{id}' })}`;

const ONLY_THE_CLUSTER_MOUNTS =
  'Keep the disk out of /etc/fstab. Mount it by hand only while the service is stopped, and unmount it before the start: the cluster does not see your mount on another host, and two mounts destroy the file system. Name it by /dev/disk/by-id, since /dev/sdb can be another disk after a boot.';

const formatDisabledUnit = (unit: string): string =>
  `Only the cluster may start it: run "systemctl disable --now ${unit}" on all nodes, before the recipe.`;

export const TEMPLATES: Readonly<Record<string, Template>> = {
  application: {
    category: 'Basic',
    summary: 'your own systemd unit with an address, and optionally a file system',
    conditions: [
      `${formatDisabledUnit('UNIT')} A move would keep a copy that runs on a spare host, even without its disk.`,
      'Leave self-heal out if the application has data of its own: the cluster could start it while you repair them.',
      'Files on a local disk stay behind in a failover. To take them along, put them on a shared disk, and name it in device.',
      ONLY_THE_CLUSTER_MOUNTS,
    ],
    parameters: {
      unit: required(types.UNIT, 'name of the unit, such as shop'),
      ...ADDRESS,
      nic: optional(types.INTERFACE, 'network interface'),
      device: {
        ...optional(types.DEVICE, 'shared disk with its file system, such as /dev/sdb1'),
        needs: ['directory', 'fstype'],
      },
      directory: { ...optional(types.MOUNT_POINT, 'mount point of that disk'), needs: ['device', 'fstype'] },
      fstype: {
        ...optional(types.FILE_SYSTEM_TYPE, 'type of that file system, such as xfs or ext4'),
        needs: ['device', 'directory'],
      },
      'self-heal': {
        ...optional(
          types.BOOLEAN,
          'true: the cluster may start it again at any moment, on any node; not for an application with data',
        ),
        noteWithoutValue:
          'after failed starts on all nodes, {id} stays stopped until "crm resource retry {id}". If it has no data, and may start at any moment on any node, declare that: crm resource meta {id}-unit set self-heal true',
      },
      'check-url': optional(
        types.CHECK_URL,
        'URL that shows whether it serves, such as http://localhost:8080/health',
      ),
      'check-restart': {
        ...optional(types.CHECK_DURATION, 'restart it when that URL is silent for this long, such as 2min'),
        needs: ['check-url'],
      },
      'same-files': optional(
        types.PATHS,
        'files and folders that must be equal on all nodes, such as /etc/shop',
      ),
    },
    text: formatApplication('{id}-ip {id}-unit'),
    variant: {
      parameter: 'device',
      text: `${formatFileSystem('{id}-files')}\n${formatApplication('{id}-files {id}-ip {id}-unit')}`,
    },
  },
  stateless: STATELESS,
  'virtual-ip': {
    category: 'Basic',
    summary: 'an IP address that moves between the nodes',
    parameters: { ...ADDRESS, nic: optional(types.INTERFACE, 'network interface') },
    text: `primitive {id} ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} meta verify-stop=true self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s`,
  },
  carrier: {
    category: 'Basic',
    summary: 'move a service off a host that has lost the cable for its address',
    conditions: [
      "Leave resource out for the address of a database's primary: the watch would outweigh the scores by which the agent chooses the replica with the newest data.",
    ],
    parameters: {
      ip: required(types.ADDRESS, 'address of the service'),
      nic: optional(types.INTERFACE, 'network interface'),
      resource: optional(types.ID, 'id of the service; without it, the health only reports the loss'),
    },
    text: formatCarrierWatch({ id: '{id}', resource: '{resource}' }),
  },
  gateway: {
    category: 'Basic',
    summary: 'keep a service on the nodes that reach their gateway',
    conditions: [
      'If the service runs already, first give each node a value: "attrd_updater --node NODE --name gateway --update 1", with the id of this recipe as the name. Otherwise the service stops for about 15 s.',
      'If no address of host_list answers, the service stops on all nodes. So name a second address.',
    ],
    parameters: {
      host_list: required(types.HOSTS, 'addresses to ping; one that answers is enough'),
      resource: required(types.ID, 'id of the service'),
    },
    text: `primitive {id}-ping ocf:pacemaker:ping params host_list={host_list} name={id} dampen=10s attempts=3 timeout=1 meta self-heal=true \\
  op start timeout=60s op stop timeout=20s op monitor interval=10s timeout=60s
clone {id} {id}-ping
location {resource}-needs-{id} {resource} rule -inf: not_defined {id} or {id} number:lt 1`,
  },
  mailto: {
    category: 'Basic',
    summary: 'mail to the administrator when its group moves',
    parameters: {
      email: required(types.MAIL_ADDRESSES, 'mail address'),
      subject: optional(types.TEXT, 'subject of the mails'),
    },
    text: 'primitive {id} ocf:heartbeat:MailTo params email={email} subject={subject} meta self-heal=true op monitor interval=10s timeout=10s',
  },
  filesystem: {
    category: 'Storage',
    summary: 'a file system that is mounted on one node',
    conditions: [
      ONLY_THE_CLUSTER_MOUNTS,
      'A container that has the folder as a volume keeps the disk mounted, and the cluster does not find that mount. Let the cluster run such a container, as a later member of a group with this file system.',
    ],
    parameters: {
      device: required(types.DEVICE, 'device, such as /dev/sdb1'),
      directory: required(types.MOUNT_POINT, 'mount point'),
      fstype: required(types.FILE_SYSTEM_TYPE, 'type, such as xfs or ext4'),
      options: optional(types.OPTION_LIST, 'mount options'),
      storage: optional(types.ID, 'id of the resource that activates the volume group'),
    },
    text: `${formatFileSystem('{id}')}
${ON_STORAGE}`,
  },
  lvm: {
    category: 'Storage',
    summary: 'a volume group that is active on one node',
    conditions: [
      'Before you create the volume group, set system_id_source = "uname" in /etc/lvm/lvmlocal.conf on all nodes, so that LVM refuses a group that another node has. Give an existing group to this host with "vgchange --systemid $(uname -n) GROUP".',
    ],
    parameters: { vgname: required(types.VOLUME_GROUP, 'name of the volume group') },
    text: `primitive {id} ocf:heartbeat:LVM-activate params vgname={vgname} vg_access_mode=system_id \\
  op start timeout=90s op stop timeout=90s op monitor interval=30s timeout=90s`,
  },
  drbd: {
    category: 'Storage',
    summary: 'a DRBD device, promoted on one of two nodes',
    conditions: [
      'Give the resource of DRBD "fencing resource-and-stonith" and the handlers crm-fence-peer.sh and crm-unfence-peer.sh. Never delete a constraint drbd-fence-by-handler-…: a failover would then lose the writes since the mirror broke.',
    ],
    parameters: { drbd_resource: required(types.NAME, 'name of the resource in the configuration of DRBD') },
    text: `primitive {id} ocf:linbit:drbd params drbd_resource={drbd_resource} \\
  op start timeout=240s op stop timeout=100s op promote timeout=90s op demote timeout=90s op notify timeout=90s \\
  op monitor interval=29s role=Promoted timeout=20s op monitor interval=31s role=Unpromoted timeout=20s
clone {id}-clone {id} meta promotable=true promoted-max=1 clone-max=2 notify=true`,
  },
  nfsserver: {
    category: 'Server',
    summary: 'an NFS server with an exported folder and an address',
    conditions: [
      formatDisabledUnit('nfs-server'),
      'On Debian, run "systemctl stop nfsdcld rpc-statd" and "chmod -x /etc/init.d/nfs-kernel-server" on all nodes. Otherwise nfsdcld keeps the disk busy: the stop fails, and the node is fenced.',
      'Keep the folder out of /etc/exports. Never switch the export option sync off: a power cut would lose synced writes.',
      'Clients must mount with NFS 4 and the option hard. A client that reaches the new server later than 90 s after its start loses its locks.',
    ],
    parameters: {
      directory: required(types.PATH, 'folder to export'),
      clientspec: { type: types.NFS_CLIENTS, help: 'clients that can mount it', default: '*' },
      fsid: { type: types.NFS_ID, help: 'number of the file system', default: '1' },
      options: optional(types.OPTION_LIST, 'export options; without rw, clients can only read'),
      ...ADDRESS,
      storage: optional(types.ID, 'id of the resource that mounts the file system'),
      state: optional(
        types.PATH,
        'folder on that file system, outside the export; without it, a move loses the locks',
      ),
      scope: optional(
        types.NAME,
        'name of the server, the same on all nodes; without it, a move loses the locks',
      ),
    },
    // The agent would write its backup as root into the exported folder, through any link that a client has put there.
    text: `primitive {id}-daemon ocf:heartbeat:nfsserver params nfs_shared_infodir={state} nfs_server_scope={scope} \\
  op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=20s
primitive {id}-export ocf:heartbeat:exportfs params directory={directory} clientspec={clientspec} fsid={fsid} options={options} \\
  rmtab_backup=none op start timeout=40s op stop timeout=120s op monitor interval=10s timeout=20s
${OWN_ADDRESS}
group {id} {id}-daemon {id}-export {id}-ip
${ON_STORAGE}`,
  },
  apache: {
    category: 'Server',
    summary: 'the Apache web server with an address',
    conditions: [`${formatDisabledUnit('apache2')} On RHEL, that unit is httpd.`],
    parameters: { configfile: optional(types.PATH, 'path of httpd.conf'), ...ADDRESS },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:apache params configfile={configfile} meta verify-stop=true self-heal=true \\
  op start timeout=40s op stop timeout=60s op monitor interval=10s timeout=20s
group {id} {id}-ip {id}-server`,
  },
  nginx: {
    category: 'Server',
    summary: 'the web server nginx with an address',
    conditions: [formatDisabledUnit('nginx')],
    parameters: { configfile: optional(types.PATH, 'path of nginx.conf'), ...ADDRESS },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:nginx params configfile={configfile} meta self-heal=true \\
  op start timeout=60s op stop timeout=60s op monitor interval=10s timeout=30s
group {id} {id}-ip {id}-server`,
  },
  haproxy: {
    category: 'Server',
    summary: 'the load balancer HAProxy with an address',
    conditions: [formatDisabledUnit('haproxy')],
    parameters: ADDRESS,
    text: `${OWN_ADDRESS}
primitive {id}-server systemd:haproxy meta verify-stop=true self-heal=true \\
  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=20s
group {id} {id}-ip {id}-server`,
  },
  database: {
    category: 'Database',
    summary: 'a MySQL or MariaDB server with an address',
    conditions: [
      `${formatDisabledUnit('mariadb')} For MySQL, name its unit.`,
      "The recipe replicates nothing. Put the data on a shared or mirrored disk, and add its file system to the group as the first member. Otherwise a failover starts the server with the other host's data.",
    ],
    parameters: {
      datadir: optional(types.PATH, 'folder of the data'),
      config: optional(types.PATH, 'path of my.cnf'),
      // The default of Debian's agent is in a folder that Debian's MariaDB does not create.
      log: { type: types.PATH, help: 'path of the error log', default: '/var/log/mysqld.log' },
      ...ADDRESS,
    },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:mysql params datadir={datadir} config={config} log={log} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op monitor interval=20s timeout=30s
group {id} {id}-ip {id}-server`,
  },
  galera: {
    category: 'Database',
    summary: 'MariaDB with Galera, writable on several nodes',
    conditions: [
      formatDisabledUnit('mariadb'),
      'Never set self-heal=true on it: a joining server can block all writes.',
      'The nodes must reach each other on the TCP ports 4444, 4567 and 4568. That traffic is not encrypted.',
    ],
    parameters: {
      wsrep_cluster_address: required(
        types.GALERA_ADDRESS,
        'the names of the nodes, as in gcomm://node1,node2,node3',
      ),
      count: { type: types.COUNT, help: 'number of these nodes', default: '3' },
    },
    text: `primitive {id}-server ocf:heartbeat:galera params wsrep_cluster_address={wsrep_cluster_address} \\
  op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s \\
  op monitor interval=10s role=Promoted timeout=30s op monitor interval=11s role=Unpromoted timeout=30s
clone {id} {id}-server meta promotable=true clone-max={count} promoted-max={count}`,
  },
  redis: {
    category: 'Database',
    summary: 'Redis with one primary, and an address that follows it',
    conditions: [
      'Set "appendonly yes" in redis.conf on all nodes. Without it, a primary that crashes returns with its last dump, and the replicas copy that old state. If a server has data, first run "redis-cli config set appendonly yes" there, and wait until "redis-cli info persistence" shows aof_rewrite_in_progress:0 and aof_rewrite_scheduled:0: a start with that setting ignores the dump.',
      'If a server has data, make it the first primary before you run the recipe: "crm_attribute --set-name redis_replication --name ID-server_REPL_INFO --update NODE", with the id of the recipe and the name of that node. Otherwise an empty server can become the primary, and overwrite those data.',
      `${formatDisabledUnit('redis-server')} The servers must reach each other: set bind, requirepass and masterauth in redis.conf.`,
      'A failure can lose the latest writes, because Redis answers a client before its replicas have them.',
      'Never set self-heal=true on it: a primary that starts without its files overwrites its replicas.',
    ],
    parameters: ADDRESS,
    text: `primitive {id}-server ocf:heartbeat:redis params wait_last_known_master=true meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s op notify timeout=90s \\
  op monitor interval=10s role=Promoted timeout=60s op monitor interval=11s role=Unpromoted timeout=60s
clone {id} {id}-server meta promotable=true notify=true
${formatOwnAddress('reset-connections=true')}
colocation {id}-ip-with-primary inf: {id}-ip {id}:Promoted
order {id}-ip-after-promotion Mandatory: {id}:promote {id}-ip:start`,
  },
  gate: GATE,
  libvirt: {
    category: 'Server',
    summary: 'a virtual machine of libvirt, with live migration',
    conditions: [
      'Only the cluster may start the machine: do not set "virsh autostart", and run "systemctl disable libvirt-guests" on all nodes.',
      'All nodes need its disk on shared storage, and root must reach each other node by ssh without a password.',
    ],
    parameters: { config: required(types.PATH, 'path of the XML definition, the same on all nodes') },
    text: `primitive {id} ocf:heartbeat:VirtualDomain \\
  params config={config} hypervisor=qemu:///system migration_transport=ssh meta allow-migrate=true \\
  op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=30s \\
  op migrate_to timeout=120s op migrate_from timeout=60s`,
  },
};

/** The user should see the conditions and the notes when the text is used. */
export type FilledTemplate =
  | {
      readonly ok: true;
      readonly text: string;
      readonly conditions: readonly string[];
      readonly notes: readonly string[];
    }
  | Failure;

/** Checks the values, and puts them into the text. */
export function fillTemplate(
  name: string,
  template: Template,
  written: types.Values,
  cluster?: TargetCluster,
): FilledTemplate {
  const { parameters, variant, derive, conditions = [] } = template;
  const given = readValues(name, parameters, written);
  if (isExpectedFailure(given)) return given;

  const ownValues = new Map([['id', name], ...given]);
  const derived = derive?.(ownValues, cluster) ?? { values: {} };
  if (isExpectedFailure(derived)) return derived;
  const values = new Map([...ownValues, ...Object.entries(derived.values)]);

  const { text } = variant !== undefined && values.has(variant.parameter) ? variant : template;
  const notes = Object.entries(parameters).flatMap(([key, { noteWithoutValue }]) =>
    noteWithoutValue === undefined || values.has(key) ? [] : insertValues(noteWithoutValue, values),
  );
  return {
    ok: true,
    text: `${insertValues(dropPartsWithoutValue(text, values), values)}\n`,
    conditions,
    notes: [...notes, ...(derived.notes ?? [])],
  };
}

export const refuseTemplate = (name: string): Failure =>
  failWith(`unknown template "${name}"; valid: ${Object.keys(TEMPLATES).join(', ')}`);

export function fillNamedTemplate(
  name: string,
  written: types.Values,
  cluster?: TargetCluster,
): FilledTemplate {
  const template = lookUp(TEMPLATES, name);
  return template === undefined ? refuseTemplate(name) : fillTemplate(name, template, written, cluster);
}

const dropPartsWithoutValue = (text: string, values: ReadonlyMap<string, string>): string =>
  text
    .replace(/ ?[\w-]+=\{([\w-]+)\}/g, (word, key: string) => (values.has(key) ? word : ''))
    .replace(/\n.*/g, line => (listPlaceholders(line).every(key => values.has(key)) ? line : ''))
    // Without any value, `params` would have no meaning.
    .replace(/ params(?= \\\n| op | meta )/g, '');

const insertValues = (text: string, values: ReadonlyMap<string, string>): string =>
  text.replace(/(=?)\{([\w-]+)\}/g, (_, sign: string, key: string) => {
    const value = values.get(key) ?? '';
    return sign === '' ? value : `=${quoteValue(value)}`;
  });

const listPlaceholders = (text: string): readonly string[] => text.match(/(?<=\{)[\w-]+(?=\})/g) ?? [];

const quoteValue = (value: string): string => (/^[\w./:@-]+$/.test(value) ? value : quote(value));
