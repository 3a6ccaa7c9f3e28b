/** Restarts of D-Bus and systemd, as after an update of their packages. No unit may count as failed. */
import { setTimeout as wait } from 'node:timers/promises';
import type { FaultKind } from './fault.ts';
import { UNIT_MONITOR_MS, UNITS } from './services.ts';

const READ_FAILURES = `cibadmin --query | grep -Eo 'name="fail-count-(${UNITS.join('|')})#[^>]*' || true`;

/** Runs a command on all hosts, half of the time while the cluster stops and starts a unit. */
const duringOperations =
  (name: string, command: string): FaultKind =>
  ({ hosts }, random) => {
    const unit = random.chance(0.5) ? random.pick(UNITS) : undefined;
    const host = random.pick(hosts.names);
    const delay = random.within(0, 1000);
    return {
      description: unit === undefined ? name : `${name} ${delay} ms after the begin of a restart of ${unit}`,
      cause: async () => {
        const before = (await hosts.execute(host, READ_FAILURES)).split('\n');
        const fencings = hosts.readFencedHosts().length;
        await Promise.all([
          unit && hosts.execute(host, `crm_resource --restart -r ${unit} --timeout 120s`),
          wait(delay).then(() => hosts.executeOnAll(command)),
        ]);
        await wait(2 * UNIT_MONITOR_MS);
        const failures = (await hosts.execute(host, READ_FAILURES))
          .split('\n')
          .filter(line => !before.includes(line));
        if (failures.length > 0) throw new Error(`units count as failed: ${failures.join(', ')}`);
        if (hosts.readFencedHosts().length > fencings) throw new Error('a host was fenced');
      },
    };
  };

export const SYSTEMD_FAULTS: Readonly<Record<string, FaultKind>> = {
  // systemd refuses a sixth start within ten seconds.
  'dbus-restart': duringOperations('restart of D-Bus', 'systemctl reset-failed dbus; systemctl restart dbus'),
  'daemon-reexec': duringOperations('daemon-reexec', 'for n in 1 2 3; do systemctl daemon-reexec; done'),
};
