/** Without a fencing policy, DRBD does not tell the cluster of a broken mirror, and a failover promotes the outdated disk. */

import { listValues } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type ServiceResult, type Subject, warnOf } from './services.ts';

const REMEDY =
  'give it "fencing resource-and-stonith" and the handlers crm-fence-peer.sh and crm-unfence-peer.sh, and run "drbdadm adjust all"';

export function checkDrbdFencing(all: readonly Subject[]): Check | undefined {
  const services = all.filter(service => service.mayRunHere && hasAgent(service, /^drbd$/));
  if (services.length === 0) return undefined;

  const getName = ({ parameters }: Subject): string => parameters.get('drbd_resource') ?? '';
  const read = (output: string): readonly ServiceResult[] =>
    services
      .filter(service => listValues(output, 'unfenced').includes(getName(service)))
      .map(service =>
        warnOf(
          service.id,
          `the resource ${getName(service)} of DRBD has no fencing policy, so ${service.id} can promote an outdated disk; ${REMEDY}`,
        ),
      );
  const words = services.flatMap(service => [
    service.parameters.get('drbdconf') ?? '/etc/drbd.conf',
    getName(service),
  ]);
  return { script: formatShellCall('node-check/scripts/drbd-fencing.sh', ...words), read };
}
