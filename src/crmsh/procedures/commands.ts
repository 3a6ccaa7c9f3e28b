import { DRILL_KINDS } from '../../core/events/drills.ts';
import { listNodes, listResources } from '../cib/list-ids.ts';
import type { Command, Level } from '../session/command.ts';

const PROCEDURE = {
  hasPlan: false,
  disturbsProcedures: true,
  isProcedure: true,
  checksOperands: true,
} as const;

const EXIT_HELP =
  'Exit status: 0 done; 1 refused, and nothing was changed; 2 stopped at a failure or at the time limit; 130 interrupted.';
const RESTART_HELP = `${EXIT_HELP}
The same command begins again on all hosts afterwards.`;
const CONTINUE_HELP = '--continue       after a stop, skip the finished hosts';
const STATUS_HELP = `${EXIT_HELP}
The same command continues afterwards.`;

const TIMEOUT_HELP = '--timeout TIME   the longest wait (default: 30min)';
const WATCH_HELP = '--watch TIME     how long a moved service must run before its last monitor (default: 5s)';
const MAY_STOP_HELP =
  '--may-stop RSC   accept that this service stops while the node is empty; can be repeated';

const MAY_LOSE_HELP =
  '--may-lose SLOT  accept that this logical slot of PostgreSQL stays behind; can be repeated';

const CHANGES: Command = {
  ...PROCEDURE,
  disturbsProcedures: false,
  usage: '[COUNT] [--all]',
  summary: 'list the last changes of the configuration, with their authors (default: 10)',
  help: '--all   also the notes of agents, and the constraints of procedures',
  run: async (session, { words }) => (await import('./undo.ts')).printChanges(session, words.slice(1)),
};

const UNDO: Command = {
  ...PROCEDURE,
  usage: '[CHANGE] [--plan | --token TOKEN]',
  summary: 'take a committed change back (default: the last one)',
  help: `CHANGE is an id that "changes" prints. Later changes and the notes of agents stay. If a later change has touched the same
value, nothing is changed. On a terminal, the command shows its plan and asks.`,
  run: async (session, { words }) => (await import('./undo.ts')).undoChange(session, words.slice(1)),
};

const SWITCHOVER: Command = {
  ...PROCEDURE,
  usage: 'RSC [NODE] [--may-lose SLOT] [--watch TIME] [--timeout TIME] [--plan]',
  summary: 'move a service or a primary, wait until it runs there, and print its downtime',
  effect: 'there',
  help: `Without NODE, the cluster chooses. The command refuses a replica that is not ready, and a move that would stop another
service. It leaves no constraint, unless the service would move back without one.

${MAY_LOSE_HELP}
${WATCH_HELP}
${TIMEOUT_HELP}

${STATUS_HELP}`,
  run: async (session, { words }) => (await import('./move.ts')).switchOver(session, words.slice(1)),
  complete: (session, words) => (words.length > 1 ? listNodes(session) : listResources(session)),
};

const DRAIN: Command = {
  ...PROCEDURE,
  usage: 'NODE [--may-stop RSC] [--may-lose SLOT] [--watch TIME] [--timeout TIME] [--plan]',
  summary: 'move the primaries off a node, put it into standby, and wait until it is empty',
  effect: 'vacated',
  help: `The command refuses if the node has the last healthy copy of a service, or if the others would have no quorum without it.
"node online" ends the standby.

${MAY_STOP_HELP}
${MAY_LOSE_HELP}
${WATCH_HELP}
${TIMEOUT_HELP}

${STATUS_HELP}`,
  run: async (session, { words }) => (await import('./move.ts')).drainNode(session, words.slice(1)),
  complete: listNodes,
};

const REBALANCE: Command = {
  ...PROCEDURE,
  usage: '[SERVICE …] [--watch TIME] [--timeout TIME] [--plan]',
  summary: 'even out the number of services on the hosts by the fewest switchovers, one at a time',
  effect: 'up',
  help: `Without SERVICE, it moves only copies and the services with their own self-heal=true, and no running job. With SERVICE, it
moves only the named ones. It moves no primary, obeys all constraints, and leaves none. A service that fails its check-url goes back.

${WATCH_HELP}
${TIMEOUT_HELP}

${STATUS_HELP}`,
  run: async (session, { words }) => (await import('./move.ts')).rebalanceCluster(session, words.slice(1)),
  complete: listResources,
};

const ROLL: Command = {
  ...PROCEDURE,
  usage:
    '[COMMAND] [--reboot] [-N NODE …] [--may-stop RSC] [--may-lose SLOT] [--watch TIME] [--timeout TIME] [--continue] [--plan] | --wait | --abort',
  summary: 'for one host after the other: drain it, run a command, reboot it, and wait until all is healthy',
  help: `COMMAND is one word for sh, so it needs quotes. It runs as root, without a terminal.

--reboot         reboot each host after the command
-N, --node NODE  only these hosts (default: all); the roll chooses their order
${MAY_STOP_HELP}
${MAY_LOSE_HELP}
--watch TIME     how long the services must run on a finished host before the next one is changed (default: 30s)
--timeout TIME   the longest time for each step (default: 30min)
${CONTINUE_HELP}
--wait           follow the roll that is running, and return its exit status; 0 if none is unfinished
--abort          give up a roll that has stopped; a drained node stays in standby
--from PROCESS   take the roll over from this process; the roll uses it before it reboots its own host

${RESTART_HELP} With 3, this host is about to reboot, and another one continues the roll.`,
  run: async (session, { words }) => (await import('./roll.ts')).rollCluster(session, words.slice(1)),
  complete: () => [
    '--reboot',
    '--node',
    '--may-stop',
    '--may-lose',
    '--watch',
    '--timeout',
    '--plan',
    '--continue',
    '--wait',
    '--abort',
  ],
};

const DEPLOY: Command = {
  ...PROCEDURE,
  usage:
    'SERVICE COMMAND [--within TIME] [--watch TIME] [--in-place] [--allow interruption] [--timeout TIME] [--continue] [--plan] | SERVICE --abort',
  summary: 'install a new release of one service on host after host, and leave all other services alone',
  effect: 'on-hosts',
  help: `COMMAND is one word for sh, so it needs quotes. It runs as root, without a terminal. Its start of the unit fails on a host without the service.

The hosts without clients come first. A stateless service is restarted on each, and must serve before it gets the address. A service with
one copy is switched over, and goes back if it fails there. If it has data in the cluster, it never goes back to an old release.
Copies are replaced one at a time. With a spare host, the new copy serves before the old one stops.

--within TIME    the longest wait for a good answer to its check-url (default: the timeout of its start)
--watch TIME     how long the release must have clients before the next host with clients is changed (default: 30s; if stateless, 0)
--in-place       if no other host can take the clients, accept a restart on their host
--allow interruption
                 accept the restart of the services that need this one
--timeout TIME   the longest time for each step (default: 30min)
${CONTINUE_HELP}
--abort          give up a deployment that has stopped; a service with data stays banned from the hosts with another release

${RESTART_HELP}`,
  run: async (session, { words }) => (await import('./deploy.ts')).deployService(session, words.slice(1)),
  complete: async (session, words) =>
    words.length > 1
      ? ['--within', '--watch', '--in-place', '--allow', '--timeout', '--continue', '--plan', '--abort']
      : (await import('../cib/complete-service.ts')).completeService(session, words),
};

const BACKUP: Command = {
  ...PROCEDURE,
  usage: 'FILE [--plan]',
  summary: 'save the configuration, the secrets, the keys and the settings of Corosync and sbd in one file',
  help: 'Only its owner can read the file. It has neither the data of the services nor your own agents.',
  run: async (session, { words }) => (await import('./backup.ts')).saveBackup(session, words.slice(1)),
};

const RESTORE: Command = {
  ...PROCEDURE,
  usage: 'FILE [-y] [--erase] [--timeout TIME] [--plan]',
  summary:
    'create the cluster of a backup on new hosts, or give a running cluster its configuration and secrets',
  help: `New hosts need the old names, the package and the services. A running cluster keeps the state of its agents, its nodes,
and its settings of Corosync and sbd. The command shows its plan and asks.

-y, --yes        begin without a confirmation
--erase          replace a stopped cluster that has resources and another name
${TIMEOUT_HELP}

${STATUS_HELP}`,
  run: async (session, { words }) => (await import('./restore.ts')).restoreBackup(session, words.slice(1)),
};

const DRILL_OPTIONS_HELP = `-y, --yes        begin without a confirmation
--stay           leave the services where the drill has moved them
--may-stop RSC   accept that this service stops while the node is away; can be repeated
${MAY_LOSE_HELP}
${TIMEOUT_HELP}

Exit status: 0 passed and restored; 1 refused, and nothing was changed; 2 failed, or not restored; 130 interrupted.`;

const DRILL: Command = {
  ...PROCEDURE,
  usage: 'service RSC [NODE] | cut NODE | fence NODE | daemon NAME [NODE] [-y] [--stay] [--plan]',
  summary:
    'prove that a failover works: cause a fault, print the times of the recovery, and restore the cluster',
  help: `The fault is real, and interrupts services. The command shows its plan and asks. Run it on a node that it does not hit.

service  kill the processes of a primitive; one without processes is stopped behind the back of the cluster
cut      drop the packets of Corosync on the node
fence    have the node fenced
daemon   kill pacemakerd, corosync or sbd (default: on this node)

${DRILL_OPTIONS_HELP}`,
  run: async (session, { words }) => (await import('./drill.ts')).runDrill(session, words.slice(1)),
  complete: (session, words) => {
    if (words.length < 2) return [...DRILL_KINDS];
    return words.length === 2 && words[1] === 'service' ? listResources(session) : listNodes(session);
  },
};

const CRASH_TEST: Command = {
  ...PROCEDURE,
  usage:
    '--kill-sbd | --kill-corosync | --kill-pacemakerd | --fence-node NODE | --split-brain-iptables [-l] [-f]',
  summary: 'a drill with the options of crmsh; all faults but the fencing hit this node',
  help: `-l, --kill-loop  kill the daemon each second for two minutes
-f, --force      the same as --yes
${DRILL_OPTIONS_HELP}`,
  run: async (session, { words }) => (await import('./drill.ts')).runCrashTest(session, words.slice(1)),
};

/** The procedures by the name of their level. */
export const PROCEDURES: Readonly<Record<string, Level['commands']>> = {
  configure: { changes: CHANGES, undo: UNDO },
  resource: { switchover: SWITCHOVER },
  service: { deploy: DEPLOY },
  node: { drain: DRAIN },
  cluster: {
    roll: ROLL,
    rebalance: REBALANCE,
    backup: BACKUP,
    restore: RESTORE,
    drill: DRILL,
    crash_test: CRASH_TEST,
  },
};
