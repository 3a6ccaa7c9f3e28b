/** Faults that last, or that come at the worst moment. docs/internals/safety-rules.md has the rules that they test. */
import { setTimeout as wait } from 'node:timers/promises';
import { CIB_FOLDER, type Hosts, waitUntil } from '../hosts.ts';
import { ScriptedServices } from '../scripted-services.ts';
import { type FaultKind, NOTICEABLE_MS } from './fault.ts';

/** Longer than the limit for a join and the fencing after it. */
const FENCING_MS = 180_000;
const SLOW_POLL_MS = 1000;
const COROSYNC_FILE = '/etc/corosync/corosync.conf';

export const signalDaemon = (unit: string, signal: string): string =>
  `systemctl kill --kill-whom=main --signal=${signal} ${unit}`;

/** Until the next boot. */
export const BREAK_EXECUTOR = `mkdir -p /run/systemd/system/pacemaker-execd.service.d
printf '[Service]\\nExecStart=\\nExecStart=/bin/false\\nRestartSec=1s\\n' >/run/systemd/system/pacemaker-execd.service.d/broken.conf
systemctl daemon-reload
${signalDaemon('pacemaker-execd', 'KILL')}`;

/** Each `pacemakerd` is killed when it has opened its sockets, until the next boot or the end of the unit `crash-loop`. */
export const START_CRASH_LOOP = `systemd-run --quiet --unit=crash-loop sh -c '
while sleep 0.1; do ! systemctl --quiet is-active pacemaker || ${signalDaemon('pacemaker', 'KILL')}; done'`;

/** Each look takes processor time from the hosts. */
const waitSlowly = (description: string, condition: () => Promise<boolean>) =>
  waitUntil(description, () => wait(SLOW_POLL_MS).then(condition), FENCING_MS);

function watchFencing(hosts: Hosts, host: string): () => boolean {
  const before = hosts.readFencedHosts().length;
  return () => hosts.readFencedHosts().slice(before).includes(host);
}

const hasJoined = (hosts: Hosts, host: string): Promise<boolean> =>
  hosts.succeeds(
    host,
    `crm_mon -1 --output-as=xml | grep -q '<node name="${host}".* online="true".* pending="false"'`,
  );

const startAgain = (hosts: Hosts, host: string): Promise<void> =>
  waitSlowly(
    `${host} has joined`,
    async () => (await hosts.succeeds(host, 'systemctl start corosync pacemaker')) && hasJoined(hosts, host),
  );

/** The host is fenced, unless its `pacemakerd` joins between two crashes and recovers the services itself. */
const crashLoop: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `pacemakerd on ${host} crashes in a loop`,
    cause: async () => {
      const isFenced = watchFencing(hosts, host);
      const service = `$(cat /run/exclusive-services/log@${host})`;
      await hosts.execute(host, `${START_CRASH_LOOP}; kill -9 ${service}`);
      await waitSlowly(
        `${host} is fenced, or its service is recovered`,
        async () => (await hosts.succeeds(host, `kill -0 ${service}`)) || isFenced(),
      );
      await hosts.succeeds(host, 'systemctl stop crash-loop');
    },
  };
};

const breakExecutor: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `the executor on ${host} cannot start`,
    cause: async () => {
      const isFenced = watchFencing(hosts, host);
      await hosts.execute(host, BREAK_EXECUTOR);
      await waitSlowly(`${host} is fenced`, async () => isFenced());
    },
  };
};

/** The service is moved while its start continues without the agent. */
export async function interruptStart(hosts: Hosts, { host, target }: { host: string; target: string }) {
  const startSeconds = 10;
  const services = await ScriptedServices.install(hosts);
  await services.add('handed-over', { host, startSeconds });
  await services.waitUntilStarting('handed-over', host);
  await hosts.execute(target, `crm_resource -r handed-over --move -N ${target}`);
  await hosts.execute(host, signalDaemon('pacemaker-execd', 'KILL'));
  await wait(startSeconds * 1000);
  await services.waitUntilActive('handed-over', { on: target });
  await services.remove('handed-over', target);
}

const killExecutorDuringStart: FaultKind = ({ hosts }, random) => {
  const [host = '', target = ''] = random.shuffle(hosts.names);
  return {
    description: `kill the executor on ${host} during a start`,
    cause: () => interruptStart(hosts, { host, target }),
  };
};

const killDuringShutdown: FaultKind = ({ hosts }, random) => {
  const [host = '', otherHost = ''] = random.shuffle(hosts.names);
  const delay = random.pick([0, 50, 150, 500, 1500]);
  return {
    description: `kill pacemakerd on ${host} ${delay} ms after the begin of its shutdown`,
    cause: async () => {
      const isFenced = watchFencing(hosts, host);
      const kill = `${signalDaemon('pacemaker', 'KILL')} || true`;
      await hosts.execute(host, `systemctl --no-block stop pacemaker; sleep ${delay / 1000}; ${kill}`);
      const hasStopped = 'systemctl show -P ActiveState pacemaker | grep -Ex "inactive|failed"';
      // A node on which only Corosync runs is pending.
      const hasLeft = `crm_mon -1 --output-as=xml |
        grep -Eq '<node name="${host}".* (online="false"|pending="true").* unclean="false"'`;
      await waitSlowly(
        `${host} is fenced or has left`,
        async () =>
          isFenced() || ((await hosts.succeeds(host, hasStopped)) && hosts.succeeds(otherHost, hasLeft)),
      );
      await startAgain(hosts, host);
    },
  };
};

const restartAllWithStoppedPeer: FaultKind = ({ hosts }, random) => {
  const [stopped = '', ...others] = random.shuffle(hosts.names);
  const host = others[0] as string;
  const signal = random.pick(['HUP', 'KILL']);
  return {
    description: `SIG${signal} to all pacemakerd, with a ticket and without ${stopped}`,
    cause: async () => {
      const fencings = hosts.readFencedHosts().length;
      await hosts.execute(host, 'crm_ticket -t site --grant --force');
      await hosts.execute(stopped, 'systemctl stop pacemaker corosync');
      await hosts.execute(host, 'crm_resource --wait');
      await Promise.all(others.map(name => hosts.execute(name, signalDaemon('pacemaker', signal))));
      for (const name of others) await waitSlowly(`${name} has joined`, () => hasJoined(hosts, name));
      await hosts.execute(host, 'crm_resource --wait');
      if (hosts.readFencedHosts().length > fencings) throw new Error('a host was fenced');
      if (!(await hosts.succeeds(host, 'crm_ticket -t site -G granted | grep -q true')))
        throw new Error('the ticket is lost');
      await hosts.execute(host, 'crm_ticket -t site --revoke --force');
      await startAgain(hosts, stopped);
    },
  };
};

/** Lets a stopped host run as a cluster of its own, with a CIB of many changes. */
export async function createForeignCib(hosts: Hosts, host: string): Promise<void> {
  const number = host.slice('node'.length);
  await hosts.execute(
    host,
    `set -e; rm -f ${CIB_FOLDER}/*; mv ${COROSYNC_FILE} ${COROSYNC_FILE}.cluster
     printf '%s\\n' 'totem {' 'version: 2' 'cluster_name: lab' 'interface {' 'mcastport: 5415' '}' '}' \\
       'nodelist {' 'node {' 'name: ${host}' 'nodeid: ${number}' 'ring0_addr: 10.77.0.${number}' '}' '}' \\
       'quorum {' 'provider: corosync_votequorum' '}' >${COROSYNC_FILE}`,
  );
  await startAgain(hosts, host);
  await hosts.execute(
    host,
    `set -e; crm_attribute -n stonith-enabled -v false; crm_attribute -n foreign -v 1
     cibadmin --modify -X '<cib epoch="100000"/>'
     systemctl stop pacemaker corosync; mv ${COROSYNC_FILE}.cluster ${COROSYNC_FILE}`,
  );
}

const joinWithForeignCib: FaultKind = ({ hosts }, random) => {
  const [host = '', otherHost = ''] = random.shuffle(hosts.names);
  return {
    description: `${host} joins with the CIB of another cluster`,
    cause: async () => {
      await hosts.execute(host, 'systemctl stop pacemaker corosync');
      await createForeignCib(hosts, host);
      await hosts.execute(host, 'systemctl start corosync pacemaker');
      // Of two nodes, none has a majority: the administrator chooses the CIB.
      if (hosts.names.length === 2) {
        const isRefused = 'crm_attribute -n chosen -D 2>&1 | grep -q "different clusters"';
        await waitSlowly('the nodes refuse each other', () => hosts.succeeds(otherHost, isRefused));
        await hosts.execute(otherHost, 'cibadmin --bump');
      }
      const hasOwnCib = 'cib=$(cibadmin -Q) && ! echo "$cib" | grep -q \'name="foreign"\'';
      await waitSlowly(`${host} has the CIB of the cluster`, () => hosts.succeeds(host, hasOwnCib));
    },
  };
};

/** The paused process misses a write, and loses the message with its connection to Corosync. */
const writeDuringPause: FaultKind = ({ hosts }, random) => {
  const [paused = '', writer = '', holder] = random.shuffle(hosts.names);
  const value = String(random.below(1_000_000));
  return {
    description: `a write on ${writer} while pacemakerd on ${paused} is paused`,
    cause: async () => {
      await hosts.execute(paused, signalDaemon('pacemaker', 'STOP'));
      const isConfirmed = hosts.succeeds(writer, `timeout 120 crm_attribute -n precious -v ${value}`);
      await Promise.race([isConfirmed, wait(NOTICEABLE_MS)]);
      if (holder !== undefined) await hosts.control('kill', holder);
      await hosts.succeeds(paused, `${RESTART_ONLY_COROSYNC}; ${signalDaemon('pacemaker', 'CONT')}`);
      if (!(await isConfirmed)) return;
      const hasValue = `crm_attribute -n precious -G -q | grep -qx ${value}`;
      for (const host of hosts.names) {
        await waitSlowly(`${host} has joined`, () => hasJoined(hosts, host));
        await waitSlowly(`${host} has the confirmed change`, () => hosts.succeeds(host, hasValue));
      }
    },
  };
};

/** systemd would otherwise restart `pacemakerd`, too. */
export const RESTART_ONLY_COROSYNC = `${signalDaemon('corosync', 'KILL')}; sleep 1
systemctl --job-mode=ignore-dependencies restart corosync; sleep 2`;

export const SAFETY_FAULTS: Readonly<Record<string, FaultKind>> = {
  'crash-loop': crashLoop,
  'broken-executor': breakExecutor,
  'interrupted-start': killExecutorDuringStart,
  'interrupted-shutdown': killDuringShutdown,
  'restart-with-ticket': restartAllWithStoppedPeer,
  'foreign-cib': joinWithForeignCib,
  'paused-write': writeDuringPause,
};
