/** Ready-made configurations of common services, in crm syntax with parameters. */
import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { lookUp } from '../../base/table.ts';
import { quote } from '../words.ts';
import { APPLICATION } from './application.ts';
import { optional, type Recipe, required, type TargetCluster, type Template } from './definition.ts';
import { GATE } from './gate.ts';
import * as types from './parameter-types.ts';
import {
  ADDRESS,
  formatCarrierWatch,
  formatDisabledUnit,
  formatFileSystem,
  formatOwnAddress,
  ONLY_THE_CLUSTER_MOUNTS,
  OWN_ADDRESS,
} from './shared-parts.ts';
import { STATELESS } from './stateless.ts';
import { readPartialValues, readValues } from './values.ts';

const ON_STORAGE = `colocation {id}-with-{storage} inf: {id} {storage}
order {id}-after-{storage} Mandatory: {storage} {id}`;

export const TEMPLATES: Readonly<Record<string, Recipe>> = {
  application: APPLICATION,
  stateless: STATELESS,
  'virtual-ip': {
    title: 'An address alone',
    page: 'concepts/resources.md#a-primitive-one-service-on-one-node',
    category: 'Basic',
    summary: 'an IP address that moves between the nodes',
    parameters: { ...ADDRESS, nic: optional(types.INTERFACE, 'Network interface', 'network interface') },
    text: `primitive {id} ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} meta verify-stop=true self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s`,
  },
  carrier: {
    title: 'Watch of a cable',
    page: 'operating/recipes.md#a-pulled-cable',
    isPart: true,
    category: 'Basic',
    summary: 'move a service off a host that has lost the cable for its address',
    conditions: [
      "Leave resource out for the address of a database's primary: the watch would outweigh the scores by which the agent chooses the replica with the newest data.",
    ],
    parameters: {
      ip: required(types.ADDRESS, 'Address', 'address of the service'),
      nic: optional(types.INTERFACE, 'Network interface', 'network interface'),
      resource: {
        ...optional(types.ID, 'Service', 'id of the service; without it, the health only reports the loss'),
        isUsual: true,
      },
    },
    text: formatCarrierWatch({ id: '{id}', resource: '{resource}' }),
  },
  gateway: {
    title: 'Watch of a gateway',
    page: 'operating/recipes.md#follow-the-gateway',
    isPart: true,
    category: 'Basic',
    summary: 'keep a service on the nodes that reach their gateway',
    conditions: [
      'If the service runs already, first give each node a value: "attrd_updater --node NODE --name gateway --update 1", with the id of this recipe as the name. Otherwise the service stops for about 15 s.',
      'If no address of host_list answers, the service stops on all nodes. So name a second address.',
    ],
    parameters: {
      host_list: required(types.HOSTS, 'Addresses to ping', 'addresses to ping; one that answers is enough'),
      resource: required(types.ID, 'Service', 'id of the service'),
    },
    text: `primitive {id}-ping ocf:pacemaker:ping params host_list={host_list} name={id} dampen=10s attempts=3 timeout=1 meta self-heal=true \\
  op start timeout=60s op stop timeout=20s op monitor interval=10s timeout=60s
clone {id} {id}-ping
location {resource}-needs-{id} {resource} rule -inf: not_defined {id} or {id} number:lt 1`,
  },
  mailto: {
    title: 'Mail after a move',
    page: 'reference/recipes.md#mailto',
    isPart: true,
    category: 'Basic',
    summary: 'mail to the administrator when its group moves',
    parameters: {
      email: required(types.MAIL_ADDRESSES, 'Recipient', 'mail address'),
      subject: optional(types.TEXT, 'Subject', 'subject of the mails'),
    },
    text: 'primitive {id} ocf:heartbeat:MailTo params email={email} subject={subject} meta self-heal=true op monitor interval=10s timeout=10s',
  },
  filesystem: {
    title: 'File system',
    page: 'operating/shared-storage.md#a-web-server-on-a-shared-disk',
    isPart: true,
    category: 'Storage',
    summary: 'a file system that is mounted on one node',
    conditions: [
      ONLY_THE_CLUSTER_MOUNTS,
      'A container that has the folder as a volume keeps the disk mounted, and the cluster does not find that mount. Let the cluster run such a container, as a later member of a group with this file system.',
    ],
    parameters: {
      device: required(types.DEVICE, 'Disk', 'device, such as /dev/sdb1'),
      directory: required(types.MOUNT_POINT, 'Mount point', 'mount point'),
      fstype: required(types.FILE_SYSTEM_TYPE, 'Type of file system', 'type, such as xfs or ext4'),
      options: optional(types.OPTION_LIST, 'Mount options', 'mount options'),
      storage: optional(
        types.ID,
        'Resource of the volume group',
        'id of the resource that activates the volume group',
      ),
    },
    text: `${formatFileSystem('{id}')}
${ON_STORAGE}`,
  },
  lvm: {
    title: 'Volume group',
    page: 'operating/shared-storage.md#nfs-on-lvm',
    isPart: true,
    category: 'Storage',
    summary: 'a volume group that is active on one node',
    conditions: [
      'Before you create the volume group, set system_id_source = "uname" in /etc/lvm/lvmlocal.conf on all nodes, so that LVM refuses a group that another node has. Give an existing group to this host with "vgchange --systemid $(uname -n) GROUP".',
    ],
    parameters: { vgname: required(types.VOLUME_GROUP, 'Volume group', 'name of the volume group') },
    text: `primitive {id} ocf:heartbeat:LVM-activate params vgname={vgname} vg_access_mode=system_id \\
  op start timeout=90s op stop timeout=90s op monitor interval=30s timeout=90s`,
  },
  drbd: {
    title: 'Mirrored disk',
    page: 'operating/drbd.md#configure-the-cluster',
    isPart: true,
    category: 'Storage',
    summary: 'a DRBD device, promoted on one of two nodes',
    conditions: [
      'Give the resource of DRBD "fencing resource-and-stonith" and the handlers crm-fence-peer.sh and crm-unfence-peer.sh. Never delete a constraint drbd-fence-by-handler-…: a failover would then lose the writes since the mirror broke.',
    ],
    parameters: {
      drbd_resource: required(
        types.NAME,
        'Resource of DRBD',
        'name of the resource in the configuration of DRBD',
      ),
    },
    text: `primitive {id} ocf:linbit:drbd params drbd_resource={drbd_resource} \\
  op start timeout=240s op stop timeout=100s op promote timeout=90s op demote timeout=90s op notify timeout=90s \\
  op monitor interval=29s role=Promoted timeout=20s op monitor interval=31s role=Unpromoted timeout=20s
clone {id}-clone {id} meta promotable=true promoted-max=1 clone-max=2 notify=true`,
  },
  nfsserver: {
    title: 'NFS server',
    page: 'operating/shared-storage.md#nfs-on-lvm',
    category: 'Server',
    summary: 'an NFS server with an exported folder and an address',
    conditions: [
      formatDisabledUnit('nfs-server'),
      'On Debian, run "systemctl stop nfsdcld rpc-statd" and "chmod -x /etc/init.d/nfs-kernel-server" on all nodes. Otherwise nfsdcld keeps the disk busy: the stop fails, and the node is fenced.',
      'Keep the folder out of /etc/exports. Never switch the export option sync off: a power cut would lose synced writes.',
      'Clients must mount with NFS 4 and the option hard. A client that reaches the new server later than 90 s after its start loses its locks.',
    ],
    parameters: {
      directory: required(types.PATH, 'Exported folder', 'folder to export'),
      clientspec: {
        type: types.NFS_CLIENTS,
        label: 'Clients',
        help: 'clients that can mount it',
        default: '*',
        isUsual: true,
      },
      fsid: { type: types.NFS_ID, label: 'Export number', help: 'number of the file system', default: '1' },
      options: {
        ...optional(types.OPTION_LIST, 'Export options', 'export options; without rw, clients can only read'),
        isUsual: true,
      },
      ...ADDRESS,
      storage: {
        ...optional(
          types.ID,
          'Resource of the file system',
          'id of the resource that mounts the file system',
        ),
        isUsual: true,
      },
      state: {
        ...optional(
          types.PATH,
          'Folder for the locks',
          'folder on that file system, outside the export; without it, a move loses the locks',
        ),
        isUsual: true,
      },
      scope: {
        ...optional(
          types.NAME,
          'Server name',
          'name of the server, the same on all nodes; without it, a move loses the locks',
        ),
        isUsual: true,
      },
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
    title: 'Apache',
    page: 'reference/recipes.md#apache',
    category: 'Server',
    summary: 'the Apache web server with an address',
    conditions: [`${formatDisabledUnit('apache2')} On RHEL, that unit is httpd.`],
    parameters: { configfile: optional(types.PATH, 'Configuration file', 'path of httpd.conf'), ...ADDRESS },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:apache params configfile={configfile} meta verify-stop=true self-heal=true \\
  op start timeout=40s op stop timeout=60s op monitor interval=10s timeout=20s
group {id} {id}-ip {id}-server`,
  },
  nginx: {
    title: 'nginx',
    page: 'reference/recipes.md#nginx',
    category: 'Server',
    summary: 'the web server nginx with an address',
    conditions: [formatDisabledUnit('nginx')],
    parameters: { configfile: optional(types.PATH, 'Configuration file', 'path of nginx.conf'), ...ADDRESS },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:nginx params configfile={configfile} meta self-heal=true \\
  op start timeout=60s op stop timeout=60s op monitor interval=10s timeout=30s
group {id} {id}-ip {id}-server`,
  },
  haproxy: {
    title: 'HAProxy',
    page: 'reference/recipes.md#haproxy',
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
    title: 'MariaDB or MySQL',
    page: 'operating/drbd.md#configure-the-cluster',
    category: 'Database',
    summary: 'a MySQL or MariaDB server with an address',
    conditions: [
      `${formatDisabledUnit('mariadb')} For MySQL, name its unit.`,
      "The recipe replicates nothing. Put the data on a shared or mirrored disk, and add its file system to the group as the first member. Otherwise a failover starts the server with the other host's data.",
    ],
    parameters: {
      datadir: optional(types.PATH, 'Data folder', 'folder of the data'),
      config: optional(types.PATH, 'Configuration file', 'path of my.cnf'),
      // The default of Debian's agent is in a folder that Debian's MariaDB does not create.
      log: {
        type: types.PATH,
        label: 'Error log',
        help: 'path of the error log',
        default: '/var/log/mysqld.log',
      },
      ...ADDRESS,
    },
    text: `${OWN_ADDRESS}
primitive {id}-server ocf:heartbeat:mysql params datadir={datadir} config={config} log={log} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op monitor interval=20s timeout=30s
group {id} {id}-ip {id}-server`,
  },
  galera: {
    title: 'Galera',
    page: 'operating/recipes.md#galera',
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
        'Nodes',
        'the names of the nodes, as in gcomm://node1,node2,node3',
      ),
      count: {
        type: types.COUNT,
        label: 'Number of nodes',
        help: 'number of these nodes',
        default: '3',
        isUsual: true,
      },
    },
    text: `primitive {id}-server ocf:heartbeat:galera params wsrep_cluster_address={wsrep_cluster_address} \\
  op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s \\
  op monitor interval=10s role=Promoted timeout=30s op monitor interval=11s role=Unpromoted timeout=30s
clone {id} {id}-server meta promotable=true clone-max={count} promoted-max={count}`,
  },
  redis: {
    title: 'Redis',
    page: 'operating/recipes.md#redis',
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
    title: 'Virtual machine',
    page: 'operating/recipes.md#virtual-machines',
    category: 'Server',
    summary: 'a virtual machine of libvirt, with live migration',
    conditions: [
      'Only the cluster may start the machine: do not set "virsh autostart", and run "systemctl disable libvirt-guests" on all nodes.',
      'All nodes need its disk on shared storage, and root must reach each other node by ssh without a password.',
    ],
    parameters: {
      config: required(types.PATH, 'Definition file', 'path of the XML definition, the same on all nodes'),
    },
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
  const { parameters, derive, conditions = [] } = template;
  const given = readValues(name, parameters, written);
  if (isExpectedFailure(given)) return given;

  const ownValues = new Map([['id', name], ...given]);
  const derived = derive?.(ownValues, cluster) ?? { values: {} };
  if (isExpectedFailure(derived)) return derived;
  const values = new Map([...ownValues, ...Object.entries(derived.values)]);

  const notes = listNotesWithoutValue(template, values);
  return {
    ok: true,
    text: formatText(template, values),
    conditions,
    notes: [...notes, ...(derived.notes ?? [])],
  };
}

export const listNotesWithoutValue = (
  { parameters }: Template,
  values: ReadonlyMap<string, string>,
): readonly string[] =>
  Object.entries(parameters).flatMap(([key, { noteWithoutValue }]) =>
    noteWithoutValue === undefined || values.has(key) ? [] : insertValues(noteWithoutValue, values),
  );

/** The text for a form that is not complete yet. A required value that is missing or wrong stands there as its name in capitals. */
export function sketchTemplate(name: string, written: types.Values, cluster?: TargetCluster): string {
  const template = lookUp(TEMPLATES, name);
  if (template === undefined) return '';

  const { values: given, missing } = readPartialValues(name, template.parameters, written);
  const values = new Map([['id', name], ...given, ...missing.map(key => [key, key.toUpperCase()] as const)]);
  const derived = template.derive?.(values, cluster) ?? { values: {} };
  const further = isExpectedFailure(derived) ? [] : Object.entries(derived.values);
  return formatText(template, new Map([...values, ...further]));
}

function formatText(template: Template, values: ReadonlyMap<string, string>): string {
  const { variant } = template;
  const { text } = variant !== undefined && values.has(variant.parameter) ? variant : template;
  return `${insertValues(dropPartsWithoutValue(text, values), values)}\n`;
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
