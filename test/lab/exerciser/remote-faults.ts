/** Faults of remote nodes and of their connections. */
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import type { FaultKind } from './fault.ts';
import { cutFor } from './faults.ts';
import { signalDaemon } from './safety-faults.ts';
import { CONNECTION_MONITOR_MS } from './services.ts';

/** From short ones to those that the monitor of the connection notices. */
const DURATIONS_MS = [500, CONNECTION_MONITOR_MS / 2, CONNECTION_MONITOR_MS + 2000];

/** A command that may end because its host is fenced. */
const runOnRemote =
  (description: string, command: string): FaultKind =>
  ({ hosts, remotes }, random) => {
    const remote = random.pick(remotes);
    return {
      description: `${description} on ${remote}`,
      cause: async () => void (await hosts.succeeds(remote, command)),
    };
  };

const cutPower: FaultKind = ({ hosts, remotes }, random) => {
  const remote = random.pick(remotes);
  const bootsAtOnce = random.chance(0.5);
  return {
    description: `${bootsAtOnce ? 'reset' : 'power cut'} of ${remote}`,
    cause: async () => {
      await hosts.control('kill', remote);
      if (bootsAtOnce) await hosts.control('boot', remote);
    },
  };
};

const freeze: FaultKind = ({ hosts, remotes }, random) => {
  const remote = random.pick(remotes);
  const duration = random.pick(DURATIONS_MS);
  return {
    description: `${remote} frozen for ${duration} ms`,
    cause: async () => {
      await hosts.control('freeze', remote);
      await wait(duration);
      // A host that was fenced meanwhile is not frozen any more.
      await hosts.control('thaw', remote).catch(() => undefined);
    },
  };
};

const cut: FaultKind = ({ hosts, remotes }, random) => {
  const remote = random.pick(remotes);
  const member = random.chance(0.5) ? random.pick(hosts.names) : undefined;
  const duration = random.pick(DURATIONS_MS);
  return {
    description: `${remote} cut from ${member ?? 'all hosts'} for ${duration} ms`,
    cause: () =>
      cutFor(hosts, member === undefined ? ['isolate', remote] : ['cut', member, remote], duration),
  };
};

/** With `killsHolder`, a member loses its power at some point of the move. */
const move =
  ({ killsHolder }: { readonly killsHolder: boolean }): FaultKind =>
  ({ hosts, remotes }, random) => {
    const remote = random.pick(remotes);
    const [target = '', other = ''] = random.shuffle(hosts.names);
    const delay = random.within(0, 1500);
    const victim = killsHolder ? random.pick([target, other]) : undefined;
    const survivor = victim === target ? other : target;
    return {
      description: `connection of ${remote} banned from all but ${target}${victim ? `, and after ${delay} ms power cut of ${victim}` : ''}`,
      cause: async () => {
        const rule = `<rule id="move-rule" score="-INFINITY"><expression id="move-node" attribute="#uname" operation="ne" value="${target}"/></rule>`;
        await hosts.execute(
          survivor,
          `cibadmin -C -o constraints -X '<rsc_location id="move" rsc="${remote}">${rule}</rsc_location>'`,
        );
        await wait(delay);
        if (victim !== undefined) await hosts.control('kill', victim);
        await waitUntil('the ban is deleted', () =>
          hosts.succeeds(survivor, `cibadmin -D -X '<rsc_location id="move"/>'`),
        );
      },
    };
  };

const standby: FaultKind = ({ hosts, remotes }, random) => {
  const [remote, member] = [random.pick(remotes), random.pick(hosts.names)];
  return {
    description: `standby of ${remote}`,
    cause: async () => {
      await hosts.execute(member, `crm_standby -N ${remote} -v on`);
      await wait(random.within(0, 3000));
      await hosts.execute(member, `crm_standby -N ${remote} -D`);
    },
  };
};

export const REMOTE_FAULTS: Readonly<Record<string, FaultKind>> = {
  'remote-kill-daemon': runOnRemote('kill pacemaker-remoted', signalDaemon('pacemaker_remote', 'KILL')),
  'remote-restart': runOnRemote('restart of pacemaker-remoted', 'systemctl restart pacemaker_remote'),
  'remote-kill-service': runOnRemote('kill the services', 'kill -9 $(cat /run/exclusive-services/*)'),
  'remote-power-cut': cutPower,
  'remote-freeze': freeze,
  'remote-cut': cut,
  'remote-move': move({ killsHolder: false }),
  'remote-move-power-cut': move({ killsHolder: true }),
  'remote-standby': standby,
};
