/** The two packages: for the nodes of a cluster, and for remote nodes. A host can have only one of them. */
export type Role = 'cluster' | 'remote';

interface RoleProperties {
  readonly name: string;
  /** Starts in lower case. */
  readonly summary: string;
  readonly description: readonly string[];
}

export const ROLES: Readonly<Record<Role, RoleProperties>> = {
  cluster: {
    name: 'pacemaker-ts',
    summary: 'cluster resource manager for highly available services',
    description: [
      'Keeps services running on one of several machines, and recovers them when a',
      'machine or an application fails. It takes the place of Pacemaker, with the same',
      'configuration, agents and command-line tools.',
    ],
  },
  remote: {
    name: 'pacemaker-ts-remote',
    summary: 'daemon and tools for the remote nodes of a cluster',
    description: [
      'Lets a cluster run services on a host, in a virtual machine or in a container',
      'that is not a member of the cluster. It takes the place of Pacemaker Remote,',
      'with the same protocol, agents and command-line tools.',
    ],
  },
};
