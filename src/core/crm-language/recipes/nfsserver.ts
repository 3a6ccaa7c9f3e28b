/** The recipe for an NFS server with one exported folder. */
import { type Failure, failWith } from '../../base/failure.ts';
import { check } from './conditions.ts';
import { type Derivation, optional, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';
import { ADDRESS, ADDRESS_CHECKS, deriveStorage, ON_STORAGE, OWN_ADDRESS } from './shared-parts.ts';

function derive(
  values: ReadonlyMap<string, string>,
  cluster: TargetCluster | undefined,
): Derivation | Failure {
  if (values.get('options')?.split(',').includes('async'))
    return failWith(
      'nfsserver cannot use the option async, because a power cut would lose synced writes; leave it out',
    );

  const storage = deriveStorage(values.get('storage'), cluster);
  if (!values.has('state') || values.has('scope')) return { values: storage };

  // A client reclaims its locks only from a server with the same scope. The address is the same on all nodes, and no other server has it.
  return { values: { ...storage, scope: `nfs-${values.get('ip')?.replace(/\W+/g, '-')}` } };
}

export const NFS_SERVER: Recipe = {
  title: 'NFS server',
  page: 'operating/shared-storage.md#nfs-on-lvm',
  category: 'Server',
  summary: 'an NFS server with an exported folder and an address',
  conditions: [
    ...check('boot-start', 'nfs-leftover', 'other-export'),
    ...ADDRESS_CHECKS,
    {
      text: 'Without storage, each node exports its own folder.',
      reason: 'Only you know whether all nodes have the same files there.',
    },
    {
      text: 'Clients must mount with NFS 4 and the option hard, and reach a new server within 90 s of its start.',
      reason: 'The protocol keeps the locks of no other client.',
    },
  ],
  parameters: {
    directory: required(types.PATH, 'Exported folder', 'folder to export'),
    clientspec: required(types.NFS_CLIENTS, 'Clients', 'clients that can mount it, such as 192.0.2.0/24'),
    fsid: { type: types.NFS_ID, label: 'Export number', help: 'number of the file system', default: '1' },
    options: {
      ...optional(types.OPTION_LIST, 'Export options', 'export options; without rw, clients can only read'),
      isUsual: true,
    },
    ...ADDRESS,
    storage: {
      ...optional(types.ID, 'Resource of the file system', 'id of the resource that mounts the file system'),
      needs: ['state'],
      isUsual: true,
    },
    state: {
      ...optional(
        types.PATH,
        'Folder for the locks',
        'folder on that file system, outside the export, in which the locks outlast a move',
      ),
      isUsual: true,
    },
    scope: optional(
      types.NAME,
      'Server name',
      'name by which clients recognize the server; by default, one from its address',
    ),
  },
  derive,
  // The agent would write its backup as root into the exported folder, through any link that a client has put there.
  text: `primitive {id}-daemon ocf:heartbeat:nfsserver params nfs_shared_infodir={state} nfs_server_scope={scope} \\
  op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=20s
primitive {id}-export ocf:heartbeat:exportfs params directory={directory} clientspec={clientspec} fsid={fsid} options={options} \\
  rmtab_backup=none op start timeout=40s op stop timeout=120s op monitor interval=10s timeout=20s
${OWN_ADDRESS}
group {id} {id}-daemon {id}-export {id}-ip
${ON_STORAGE}`,
};
