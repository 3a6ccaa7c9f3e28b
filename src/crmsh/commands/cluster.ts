import type { Command, Level } from '../session/command.ts';
import { compareFile, copyFile, printResultsOfHosts } from './files-on-hosts.ts';

/** Creates the command for an action on the cluster's services. */
const createServiceCommand = (
  action: 'start' | 'stop' | 'restart' | 'enable' | 'disable',
  summary: string,
): Command => ({
  usage: '[--all | NODE …]',
  summary: `${summary} on this host, on some or on all nodes`,
  hasPlan: false,
  disturbsProcedures: action === 'stop' || action === 'restart',
  run: async (session, { words }) => {
    const { controlServices } = await import('../setup/services.ts');
    return controlServices(session, action, words.slice(1));
  },
  complete: () => ['--all'],
});

export const CLUSTER_LEVEL: Level = {
  name: 'cluster',
  commands: {
    init: {
      usage:
        '[qdevice|sbd] [-N HOST …] [-n NAME] [-i INTERFACE …] [-A ADDRESS] [-I] [-y] [--erase] [--qnetd-hostname HOST] [-S|-s DISK …] [-w WATCHDOG] [--fast]',
      summary: 'create a cluster of this host and others',
      hasPlan: false,
      disturbsProcedures: false,
      help: `-N, --node HOST            another host for the cluster; several: -N node2 -N node3, or -N node2,node3
                           USER@HOST logs in as an account with sudo in place of root
-n, --name NAME            name of the cluster (default: hacluster)
-i, --interface INTERFACE  network for the connection between the nodes, as an interface or address of this host;
                           each -i adds a link. Default: all networks that the hosts share
-I, --ipv6                 use IPv6 addresses
-A, --admin-ip ADDRESS     also create an address that always belongs to a running node
-y, --yes                  answer all questions with yes
--erase                    replace a cluster that has resources, and stop its services
-F, --force                with "init sbd": set sbd up again, even if it runs with these devices
--use-ssh-agent            create no ssh keys: an agent has those of the administrator
-u, --no-overwrite-sshkey  accepted for scripts: the links always use unicast, and ssh keys are always kept

--qnetd-hostname HOST      a quorum device: this host votes, too, but runs no services. It needs the package corosync-qnetd,
                           and the nodes corosync-qdevice. "init qdevice" adds it to an existing cluster.
--qdevice-algo ffsplit     votes for one half of the nodes (default), or lms: for the last node
--qdevice-tie-breaker ID   lowest (default), highest, or the id of the node whose half gets the vote
--qdevice-tls on           encrypts the connection (default), or off, or required
--qdevice-port PORT        port of corosync-qnetd (default: 5403)

-S, --enable-sbd           fence with the watchdogs of the nodes. It needs three votes, and the package sbd on each node.
                           "init sbd" adds it to an existing cluster, which restarts while its services continue.
-s, --sbd-device DISK      fence with sbd and a disk that all nodes share; up to three. All data on it will be lost
-w, --watchdog WATCHDOG    a device, or the name of a driver such as softdog (default: /dev/watchdog)

--fast                     short times for Corosync, the quorum device and sbd: see "crm help cluster timing".
                           A host that pauses for 4 s, as a virtual machine can, may then be expelled and reset.

Gives access over ssh between all nodes, writes corosync.conf with encrypted connections, and starts the
cluster. At the end, it prints the steps that are still missing.

On a cluster with resources, running or stopped, it changes nothing. It succeeds if that cluster has these hosts and
settings. Without -N, further hosts may have joined.`,
      run: async (session, { words }) => {
        const { runInit } = await import('../setup/arguments.ts');
        return runInit(session, words.slice(1));
      },
    },
    join: {
      usage: '[-c HOST] [-i INTERFACE …] [-y] [-F] [--erase] [replace=NAME]',
      summary: 'add this host to the cluster of another host',
      hasPlan: false,
      disturbsProcedures: false,
      help: `-c, --cluster-node HOST    a node of the cluster, also as USER@HOST; on a terminal, the command asks for it
-i, --interface INTERFACE  interface or address of this host, once for each link of the cluster
-y, --yes                  answer all questions with yes
-F, --force                also join a cluster with services that could not fence this host
--erase                    delete a cluster with resources that this host has, and stop its services here
--use-ssh-agent            create no ssh keys: an agent has those of the administrator
replace=NAME               if a Galera lists this host, NAME: move its own databases aside

Several hosts can run this command at the same time. They join one after the other.
On a node of that cluster, running or stopped, it changes nothing.`,
      run: async (session, { words }) => {
        const { runJoin } = await import('../setup/arguments.ts');
        return runJoin(session, words.slice(1));
      },
    },
    remove: {
      usage: '[-F] [-y] [--erase] NODE …|--qdevice',
      summary: 'stop nodes and remove them from the cluster',
      hasPlan: false,
      disturbsProcedures: true,
      help: `-c, --cluster-node NODE  the same as NODE
-F, --force              also allow to remove this host, or a node that the quorum needs
--erase                  also allow to remove the last node, and with it the cluster
--qdevice                remove the quorum device instead of a node
-y, --yes                remove without a confirmation`,
      run: async (session, { words }) => {
        const { runRemove } = await import('../setup/arguments.ts');
        return runRemove(session, words.slice(1));
      },
    },
    timing: {
      usage: '[-y] [fast|default]',
      summary: 'show or choose how long the nodes wait for a lost one',
      hasPlan: false,
      disturbsProcedures: false,
      help: `                                     fast     default
consensus of Corosync, two nodes     0.6 s    1.2 times the token timeout
timeout of the quorum device         3 s      10 s
sync_timeout of the quorum device    5 s      30 s
watchdog timeout of sbd              10 s     15 s; 35 s with a quorum device and without disks

With "fast", a host that pauses for 4 s, as a virtual machine can, may be expelled and reset.
If the quorum device has heuristics, they need a timeout and a sync_timeout of their own that fit the new times.
The cluster restarts on all nodes. Meanwhile it is in maintenance mode, and its services continue.

-y, --yes   begin without a confirmation`,
      run: async (session, { words }) => {
        const { runTiming } = await import('../setup/arguments.ts');
        return runTiming(session, words.slice(1));
      },
      complete: () => ['fast', 'default'],
    },
    capacity: {
      usage: '[NODE]',
      summary: 'take the capacity for memory= from the hosts, and let the cluster count it',
      hasPlan: true,
      disturbsProcedures: true,
      help: `Each node without the utilization "memory" gets the MiB of its host, less a reserve of a tenth and at least 512 MiB.
A capacity that is set already stays. Unless the cluster has a placement-strategy, it gets "utilization".
The memory comes from the check of each host, which the command requests where it is missing.
"crm cluster join" does the same for a new host, and "crm node utilization" changes a capacity.`,
      run: async (session, { words: [, node, other] }) =>
        other === undefined
          ? (await import('../setup/capacities.ts')).setCapacities(session, { node })
          : session.error('usage: capacity [NODE]'),
    },
    adopt: {
      usage: '[-y] PACKAGE …',
      summary: 'replace the cluster manager on all nodes without stopping a service',
      hasPlan: false,
      disturbsProcedures: false,
      help: `PACKAGE is a file on this host or a name for the package manager. To take over a cluster that runs Pacemaker, name the
package of this program; to go back, type "adopt pacemaker", which also installs the tools of Pacemaker.

Shows all steps first. The cluster is in maintenance mode meanwhile. It stays there if the new cluster manager would
start, stop or move a service.

-y, --yes   begin without a confirmation`,
      run: async (session, { words }) => {
        const { runAdopt } = await import('../setup/arguments.ts');
        return runAdopt(session, words.slice(1));
      },
    },
    start: createServiceCommand('start', 'start the cluster'),
    stop: createServiceCommand('stop', 'stop the cluster and its services'),
    restart: createServiceCommand('restart', 'stop and start the cluster'),
    enable: createServiceCommand('enable', 'start the cluster after each boot'),
    disable: createServiceCommand('disable', 'do not start the cluster after a boot'),
    status: {
      usage: '',
      summary: 'show the services, links, nodes and the quorum',
      hasPlan: false,
      disturbsProcedures: false,
      run: async session => (await import('./cluster-status.ts')).printClusterStatus(session),
    },
    health: {
      usage: '[--local]',
      summary: 'check the hosts, the connections, fencing, failed operations and the configuration',
      hasPlan: false,
      disturbsProcedures: false,
      help: `--local   only check whether this host can take over its services, and store the result for the monitoring.
          It needs no ssh. pacemaker-check.timer runs it once an hour.`,
      run: async (session, { words: [, option] }) => {
        if (option === undefined) return (await import('./cluster-health.ts')).checkHealth(session);
        if (option !== '--local') return session.error(`unexpected "${option}"; usage: health [--local]`);
        return (await import('./node-checks.ts')).checkLocalNode(session);
      },
      complete: () => ['--local'],
    },
    run: {
      usage: 'COMMAND [NODE …]',
      summary: 'execute a command on all or some nodes and print the results',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => printResultsOfHosts(session, words.slice(1)),
    },
    copy: {
      usage: 'FILE [NODE …]',
      summary:
        'copy a file of this host, or the target of a link, to the same path on other nodes (default: all)',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => copyFile(session, words.slice(1)),
    },
    diff: {
      usage: 'FILE [--checksum] [NODE …]',
      summary: 'compare a file, or only its checksum, between the nodes',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => compareFile(session, words.slice(1)),
    },
    wait_for_startup: {
      usage: '[SECONDS]',
      summary: 'wait until the cluster is running on this node (default: 10 seconds)',
      hasPlan: false,
      disturbsProcedures: false,
      run: async (session, { words }) => {
        const seconds = Number(words[1] ?? 10);
        if (!(seconds > 0)) return session.error('usage: wait_for_startup [SECONDS]');
        return (await import('./cluster-status.ts')).waitForStartup(session, seconds);
      },
    },
  },
};
