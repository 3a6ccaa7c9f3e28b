/** Faults of processes, hosts, disks and the network. */
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from '../hosts.ts';
import { type FaultKind, NOTICEABLE_MS } from './fault.ts';

const killProcess: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const process = random.pick(['corosync', 'pacemakerd', 'pacemakerd', 'pacemaker-execd']);
  return {
    description: `kill ${process} on ${host}`,
    cause: async () => {
      await hosts.execute(host, `kill -9 $(pidof ${process})`);
      // The others notice it after some time, and fence the host.
      if (process === 'corosync') await wait(NOTICEABLE_MS);
    },
  };
};

const freezeProcess: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const process = random.pick(['pacemakerd', 'pacemaker-execd']);
  return {
    description: `${process} on ${host} hangs`,
    cause: async () => {
      await hosts.execute(host, `kill -STOP $(pidof ${process})`);
      const isReplaced = async (): Promise<boolean> => {
        // Each look takes processor time from the hosts, and the replacement takes half a minute.
        await wait(1000);
        // The state tells the processes apart: after a reboot, the new one can have the same pid.
        const state = await hosts.execute(host, `ps -o state= -p $(pidof ${process})`).catch(() => '');
        return /^[RS]$/.test(state.trim());
      };
      await waitUntil(`another ${process} runs`, isReplaced, 120_000);
    },
  };
};

const killService: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `kill the services on ${host}`,
    cause: async () => void (await hosts.execute(host, 'kill -9 $(cat /run/exclusive-services/*)')),
  };
};

/** The host is fenced, because a service that cannot be stopped may still run. */
const failStop: FaultKind = ({ hosts }, random) => {
  const [host = '', otherHost = ''] = random.shuffle(hosts.names);
  return {
    description: `services on ${host} do not stop`,
    cause: async () => {
      const fencings = hosts.readFencedHosts().length;
      await hosts.execute(host, 'touch /run/exclusive-services/fail-stop');
      await hosts.execute(otherHost, `crm_standby -N ${host} -v on`);
      await waitUntil(`${host} is fenced`, async () => hosts.readFencedHosts().length > fencings);
      await hosts.execute(otherHost, `crm_standby -N ${host} -D`);
    },
  };
};

const fillDisk: FaultKind = ({ hosts }, random) => {
  const targets = random.chance(0.2) ? hosts.names : [random.pick(hosts.names)];
  const duration = random.within(0, 5000);
  const value = random.below(1000);
  const change = () => hosts.succeeds(hosts.names[0] as string, `crm_resource -r web -p setting -v ${value}`);
  return {
    description: `full disk on ${targets.join(', ')} for ${duration} ms`,
    cause: async () => {
      await Promise.all(targets.map(host => hosts.fillDisk(host)));
      // With all disks full, the change is refused.
      await change();
      await wait(duration);
      await Promise.all(targets.map(host => hosts.emptyDisk(host)));
      // A node tries its disk again only every few seconds.
      await waitUntil('the change is accepted', change);
    },
  };
};

const cutPower: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `power cut of ${host}`,
    cause: async () => void (await hosts.control('kill', host)),
  };
};

const reset: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `reset of ${host}`,
    cause: async () => {
      await hosts.control('kill', host);
      await hosts.control('boot', host);
    },
  };
};

const freezeHost: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const duration = random.pick([500, NOTICEABLE_MS, 2 * NOTICEABLE_MS]);
  return {
    description: `${host} frozen for ${duration} ms`,
    cause: async () => {
      await hosts.control('freeze', host);
      await wait(duration);
      // A host that was fenced meanwhile is not frozen any more.
      await hosts.control('thaw', host).catch(() => undefined);
    },
  };
};

/** Isolates a host for some time. On two hosts, both sides then try to fence each other. */
export const partition: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const duration = random.pick([500, 1500, NOTICEABLE_MS, 2 * NOTICEABLE_MS]);
  return {
    description: `${host} isolated for ${duration} ms`,
    cause: () => cutFor(hosts, ['isolate', host], duration),
  };
};

/** Divides the hosts into two sides until as many hosts are fenced as the smaller side has. */
const split: FaultKind = ({ hosts }, random) => {
  const larger = [...random.shuffle(hosts.names)];
  const smaller = larger.splice(0, random.within(1, Math.floor(larger.length / 2)));
  return {
    description: `${smaller.join(', ')} split from ${larger.join(', ')}`,
    cause: async () => {
      const fencings = hosts.readFencedHosts().length + smaller.length;
      await hosts.control('split', smaller.join(), larger.join());
      await waitUntil('one side is fenced', async () => hosts.readFencedHosts().length >= fencings);
      await hosts.control('heal');
    },
  };
};

const cutOneWay: FaultKind = ({ hosts }, random) => {
  const [from = '', to = ''] = random.shuffle(hosts.names);
  const duration = random.pick([1500, NOTICEABLE_MS, 2 * NOTICEABLE_MS]);
  return {
    description: `no packets from ${from} to ${to} for ${duration} ms`,
    cause: () => cutFor(hosts, ['cut1', from, to], duration),
  };
};

const slowLink: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const [delay, loss] = [random.within(5, 80), random.within(0, 10)];
  return {
    description: `${delay} ms delay and ${loss} % loss at ${host}`,
    cause: async () => {
      await hosts.control('delay', host, String(delay), String(loss));
      await wait(NOTICEABLE_MS);
      await hosts.control('delay', host, '0');
    },
  };
};

export async function cutFor(hosts: Hosts, command: readonly string[], duration: number): Promise<void> {
  await hosts.control(...command);
  await wait(duration);
  await hosts.control('heal');
}

export const FAULTS: Readonly<Record<string, FaultKind>> = {
  'kill-process': killProcess,
  'freeze-process': freezeProcess,
  'kill-service': killService,
  'fail-stop': failStop,
  'full-disk': fillDisk,
  'power-cut': cutPower,
  reset,
  'freeze-host': freezeHost,
  partition,
  split,
  'one-way-cut': cutOneWay,
  'slow-link': slowLink,
};
