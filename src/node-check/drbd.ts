/** Without a fencing policy, DRBD does not tell the cluster of a broken mirror, and a failover promotes the outdated disk. */

import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type ServiceResult, type Subject, warnOf } from './services.ts';

/** The handler of DRBD 8.4 reads the state of the disk from /proc/drbd. DRBD 9 has none there, so that handler sets no constraint. */
const HANDLERS = {
  8: 'the handlers "fence-peer /usr/lib/drbd/crm-fence-peer.sh" and "after-resync-target /usr/lib/drbd/crm-unfence-peer.sh"',
  9: 'the handlers "fence-peer /usr/lib/drbd/crm-fence-peer.9.sh" and "unfence-peer /usr/lib/drbd/crm-unfence-peer.9.sh"',
};

const getName = ({ parameters }: Subject): string => parameters.get('drbd_resource') ?? '';

export function checkDrbdFencing(all: readonly Subject[]): Check | undefined {
  const services = all.filter(service => service.mayRunHere && hasAgent(service, /^drbd$/));
  if (services.length === 0) return undefined;

  const read = (output: string): readonly ServiceResult[] =>
    services.map(service => judgeFencing(service, output)).filter(result => result !== undefined);
  const words = services.flatMap(service => [
    service.parameters.get('drbdconf') ?? '/etc/drbd.conf',
    getName(service),
  ]);
  return { script: formatShellCall('node-check/scripts/drbd-fencing.sh', ...words), read };
}

function judgeFencing(service: Subject, output: string): ServiceResult | undefined {
  const name = getName(service);
  const handlers = HANDLERS[listValues(output, 'module').includes('9') ? 9 : 8];
  const warn = (fault: string, remedy: string): ServiceResult =>
    warnOf(
      service.id,
      `the resource ${name} of DRBD ${fault}, so ${service.id} can promote an outdated disk; give it ${remedy}, and run "drbdadm adjust all"`,
    );

  if (listValues(output, 'unfenced').includes(name))
    return warn('has no fencing policy', `"fencing resource-and-stonith" and ${handlers}`);
  if (listValues(output, 'old-handler').includes(name))
    return warn('has the handler of version 8.4, which does nothing in 9', handlers);
  return undefined;
}
