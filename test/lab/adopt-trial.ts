/** A takeover that the trial of the new daemons must prevent. */

import assert from 'node:assert/strict';
import type { Hosts } from './hosts.ts';

const READ_STATE = `pidof pacemakerd pacemaker-controld pacemaker-remoted; cibadmin --query --scope configuration
ls -d /usr/lib/pacemaker-ts* /run/crm/* /run/systemd/system/crm* /run/stopped 2>/dev/null; systemctl list-units --all --no-legend 'crm*'`;

interface Obstacle {
  readonly unit: string;
  readonly setting: string;
  readonly cause: RegExp;
}

export const NO_EXECUTABLE_MEMORY: Obstacle = {
  unit: 'pacemaker',
  setting: 'MemoryDenyWriteExecute=yes',
  cause: /node2: .*pacemakerd has failed.*MemoryDenyWriteExecute.*pacemaker.service.d\/rules.conf/,
};

/** node2 has the setting in a drop-in, with a command that the trial must not run. The package must be unpacked on node1. */
export async function assertRefusal(hosts: Hosts, { unit, setting, cause }: Obstacle): Promise<string> {
  const file = `/etc/systemd/system/${unit}.service.d/rules.conf`;
  await hosts.execute(
    'node2',
    `mkdir -p $(dirname ${file}); printf '[Service]\n${setting}\nExecStopPost=+touch /run/stopped\n' >${file}`,
  );
  const before = await hosts.executeOnAll(READ_STATE);
  const errors = await hosts.execute(
    'node1',
    `! /var/tmp/pacemaker-ts/usr/bin/crm cluster adopt -y ${hosts.sharedFolder}/pacemaker-ts_*.deb 2>&1 >/dev/null`,
  );
  assert.match(errors, cause);
  assert.doesNotMatch(errors, /ERROR: node[13]/);
  assert.deepEqual(await hosts.executeOnAll(READ_STATE), before);
  await hosts.execute('node2', `rm ${file}; systemctl daemon-reload`);
  return errors;
}
