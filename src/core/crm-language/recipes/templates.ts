/** Ready-made configurations of common services, in crm syntax with parameters. */
import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { lookUp } from '../../base/table.ts';
import { quote } from '../words.ts';
import { APPLICATION } from './application.ts';
import { check, listInherent } from './conditions.ts';
import { DATABASE } from './database.ts';
import { optional, type Recipe, required, type TargetCluster, type Template } from './definition.ts';
import { GATE } from './gate.ts';
import { GATEWAY } from './gateway.ts';
import { JOB } from './job.ts';
import { NFS_SERVER } from './nfsserver.ts';
import * as types from './parameter-types.ts';
import {
  ADDRESS,
  ADDRESS_CHECKS,
  DISK_CHECKS,
  deriveStorage,
  formatCarrierWatch,
  formatFileSystem,
  ON_STORAGE,
  ONLY_THE_CLUSTER_MOUNTS,
  OWN_ADDRESS,
} from './shared-parts.ts';
import { STATELESS } from './stateless.ts';
import { readPartialValues, readValues } from './values.ts';
import { checkVariables, isVariableKey, splitVariables } from './variables.ts';

export const TEMPLATES: Readonly<Record<string, Recipe>> = {
  application: APPLICATION,
  stateless: STATELESS,
  job: JOB,
  'virtual-ip': {
    title: 'An address alone',
    page: 'concepts/resources.md#a-primitive-one-service-on-one-node',
    category: 'Basic',
    summary: 'an IP address that moves between the nodes',
    conditions: ADDRESS_CHECKS,
    parameters: { ...ADDRESS, nic: optional(types.INTERFACE, 'Network interface', 'network interface') },
    text: `primitive {id} ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} nic={nic} meta verify-stop=true self-heal=true reset-connections=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s`,
  },
  carrier: {
    title: 'Watch of a cable',
    page: 'operating/recipes.md#a-pulled-cable',
    isPart: true,
    category: 'Basic',
    summary: 'move a service off a host that has lost the cable for its address',
    conditions: check('watched-primary'),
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
  gateway: GATEWAY,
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
    page: 'operating/shared-storage.md#nfs-on-lvm',
    isPart: true,
    category: 'Storage',
    summary: 'a file system that is mounted on one node',
    conditions: [...DISK_CHECKS, ONLY_THE_CLUSTER_MOUNTS],
    parameters: {
      device: required(types.DEVICE, 'Disk', 'device, by its name in /dev/disk/by-id'),
      directory: required(types.MOUNT_POINT, 'Mount point', 'mount point'),
      fstype: required(types.FILE_SYSTEM_TYPE, 'Type of file system', 'type, such as xfs or ext4'),
      options: optional(types.OPTION_LIST, 'Mount options', 'mount options'),
      storage: optional(
        types.ID,
        'Resource of the volume group',
        'id of the resource that provides the device: a volume group, or a mirror of DRBD',
      ),
    },
    text: `${formatFileSystem('{id}')}
${ON_STORAGE}`,
    derive: (values, cluster) => ({ values: deriveStorage(values.get('storage'), cluster) }),
  },
  lvm: {
    title: 'Volume group',
    page: 'operating/shared-storage.md#nfs-on-lvm',
    isPart: true,
    category: 'Storage',
    summary: 'a volume group that is active on one node',
    conditions: [
      {
        text: 'Before you create the volume group, set system_id_source = "uname" in /etc/lvm/lvmlocal.conf on all nodes. Give an existing group to this host with "vgchange --systemid $(uname -n) GROUP".',
        reason: 'Only then does LVM refuse a group that another node has, and the agent starts no other.',
      },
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
    conditions: check('unfenced-mirror'),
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
  nfsserver: NFS_SERVER,
  apache: {
    title: 'Apache',
    page: 'reference/recipes.md#apache',
    category: 'Server',
    summary: 'the Apache web server with an address',
    conditions: [...check('boot-start'), ...ADDRESS_CHECKS],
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
    conditions: [...check('boot-start'), ...ADDRESS_CHECKS],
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
    conditions: [...check('boot-start', 'taken-unit'), ...ADDRESS_CHECKS],
    parameters: ADDRESS,
    takesVariables: true,
    text: `${OWN_ADDRESS}
primitive {id}-server systemd:haproxy params {variables} meta verify-stop=true self-heal=true \\
  op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=20s
group {id} {id}-ip {id}-server`,
  },
  database: DATABASE,
  gate: GATE,
  libvirt: {
    title: 'Virtual machine',
    page: 'operating/recipes.md#virtual-machines',
    category: 'Server',
    summary: 'a virtual machine of libvirt, with live migration',
    conditions: [
      ...check('boot-start'),
      {
        text: 'All nodes need its disk on shared storage, and root must reach each other node by ssh without a password.',
        reason: 'A live migration of libvirt copies only the memory, and uses ssh for that.',
      },
    ],
    parameters: {
      config: required(types.PATH, 'Definition file', 'path of the XML definition, the same on all nodes'),
    },
    text: `primitive {id} ocf:heartbeat:VirtualDomain \\
  params config={config} hypervisor=qemu:///system migration_transport=ssh meta allow-migrate=true \\
  op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=30s \\
  op migrate_to timeout=300s op migrate_from timeout=60s`,
  },
};

/** The user should see the inherent conditions and the notes when the text is used. */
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
  const { parameters, derive, conditions } = template;
  const { variables, others } = splitVariables(template, written);
  const given = readValues(name, parameters, others);
  if (isExpectedFailure(given)) return given;
  const refusal = checkVariables(name, variables);
  if (refusal !== undefined) return refusal;

  const ownValues = new Map([['id', name], ...given, ...variables]);
  const derived = derive?.(ownValues, cluster) ?? { values: {} };
  if (isExpectedFailure(derived)) return derived;
  const values = new Map([...ownValues, ...Object.entries(derived.values)]);

  const notes = listNotesWithoutValue(template, values);
  return {
    ok: true,
    text: formatText(template, values),
    conditions: listInherent(conditions, values),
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

/** The text for a form that is not complete yet. A value that is missing or wrong stands there as its name in capitals. */
export function sketchTemplate(name: string, written: types.Values, cluster?: TargetCluster): string {
  const template = lookUp(TEMPLATES, name);
  if (template === undefined) return '';

  const { values: given, missing, mistakes } = readPartialValues(name, template.parameters, written);
  const gaps = [...missing, ...mistakes.keys()].map(key => [key, key.toUpperCase()] as const);
  const values = new Map([['id', name], ...given, ...gaps, ...splitVariables(template, written).variables]);
  const derived = template.derive?.(values, cluster) ?? { values: {} };
  const further = isExpectedFailure(derived) ? [] : Object.entries(derived.values);
  return formatText(template, new Map([...values, ...further]));
}

function formatText(template: Template, values: ReadonlyMap<string, string>): string {
  const chosen = typeof template.text === 'string' ? template.text : template.text(values);
  const variables = [...values.keys()].filter(isVariableKey).map(key => ` ${key}={${key}}`);
  const text = chosen.replace(' {variables}', () => variables.join(''));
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
    // Without any value, these keywords would have no meaning.
    .replace(/ (?:params|utilization)(?= \\\n| op | meta )/g, '');

const insertValues = (text: string, values: ReadonlyMap<string, string>): string =>
  text.replace(/(=?)\{([\w-]+)\}/g, (_, sign: string, key: string) => {
    const value = values.get(key) ?? '';
    return sign === '' ? value : `=${quoteValue(value)}`;
  });

const listPlaceholders = (text: string): readonly string[] => text.match(/(?<=\{)[\w-]+(?=\})/g) ?? [];

const quoteValue = (value: string): string => (/^[\w./:@-]+$/.test(value) ? value : quote(value));
