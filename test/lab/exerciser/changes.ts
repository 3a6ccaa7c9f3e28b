/** Actions of administrators: restarts, upgrades, and changes of the configuration. */
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../hosts.ts';
import type { FaultKind, Target } from './fault.ts';
import { partition } from './faults.ts';

const restart: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const unit = random.pick(['pacemaker', 'corosync']);
  return {
    description: `restart of ${unit} on ${host}`,
    cause: async () => void (await hosts.execute(host, `systemctl restart ${unit}`)),
  };
};

const restartAll: FaultKind = ({ hosts }, random) => {
  const targets = random.shuffle(hosts.names);
  return {
    description: `restart of corosync on ${targets.join(', ')}, one after the other`,
    cause: async () => {
      for (const host of targets) await hosts.execute(host, 'systemctl restart corosync');
    },
  };
};

const standby: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  return {
    description: `standby of ${host}`,
    cause: async () => {
      await hosts.execute(host, `crm_standby -N ${host} -v on`);
      await wait(random.within(0, 3000));
      await hosts.execute(host, `crm_standby -N ${host} -D`);
    },
  };
};

const configure: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const service = random.pick(['storage', 'web', 'search', 'client', 'log']);
  const value = random.below(1000);
  return {
    description: `setting of ${service} = ${value}`,
    cause: async () => void (await hosts.execute(host, `crm_resource -r ${service} -p setting -v ${value}`)),
  };
};

const ban: FaultKind = ({ hosts }, random) => {
  const host = random.pick(hosts.names);
  const service = random.pick(['site', 'search', 'backup']);
  return {
    description: `${service} banned from ${host}`,
    cause: async () => {
      await hosts.execute(host, `crm_resource --ban -r ${service} -N ${host}`);
      await wait(random.within(0, 3000));
      await hosts.execute(host, `crm_resource --clear -r ${service}`);
    },
  };
};

const upgrade: FaultKind = (target, random) => {
  const packageFile = random.pick(target.packageFiles);
  const { names } = target.hosts;
  const targets = random.chance(0.3) ? names : [random.pick(names)];
  return {
    description: `package installed on ${targets.join(', ')}`,
    cause: async () =>
      void (await Promise.all(targets.map(host => installPackage(target, host, packageFile)))),
  };
};

const upgradeDuringPartition: FaultKind = (target, random) => {
  const change = upgrade(target, random);
  const fault = partition(target, random);
  const delay = random.within(0, 3000);
  return {
    description: `${change.description}, and after ${delay} ms ${fault.description}`,
    cause: async () => {
      await Promise.all([change.cause(), wait(delay).then(fault.cause)]);
    },
  };
};

/** Installs a package, again if the host is fenced meanwhile. */
async function installPackage({ hosts }: Target, host: string, packageFile: string): Promise<void> {
  const executor = 'systemctl show -P InvocationID pacemaker-execd';
  const outdated = (await hosts.execute(host, executor).catch(() => '')).trim();
  const install = () => hosts.succeeds(host, `dpkg -i ${packageFile}`);
  await waitUntil(`${packageFile} is installed on ${host}`, install, 180_000);
  // As docs/operating/upgrades.md requires. A busy executor is replaced later.
  const isReplaced = `[ "$(${executor})" != "${outdated}" ] && systemctl is-active pacemaker-execd`;
  await waitUntil('the executor is replaced', () => hosts.succeeds(host, isReplaced), 20_000).catch(() => {});
}

export const CHANGES: Readonly<Record<string, FaultKind>> = {
  restart,
  'restart-all': restartAll,
  standby,
  configuration: configure,
  ban,
  upgrade,
  'upgrade-partition': upgradeDuringPartition,
};
