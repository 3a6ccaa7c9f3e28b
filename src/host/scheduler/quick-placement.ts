/** Places the fence devices of a usual configuration without the scheduler's thread, so that only the DC needs one. */
import type { DevicePlacement } from '../../core/daemons/contract.ts';
import { selectDeviceConfiguration } from '../../core/scheduler/device-configuration.ts';
import { type PlaceDevicesInput, placeDevices } from '../../core/scheduler/device-placement.ts';
import { hasManyInstances } from '../../core/status/many-instances.ts';
import { estimateLength } from '../../core/xml/length.ts';
import { localTimeZone } from '../../system/clock.ts';

/** Enough for two devices for each of 32 nodes. */
const MAX_LENGTH = 100_000;

/** Returns `undefined` if the placement could delay the event loop. */
export function placeDevicesQuickly({
  cib: whole,
  now,
  node,
}: PlaceDevicesInput): DevicePlacement | undefined {
  try {
    const cib = selectDeviceConfiguration(whole);
    if (estimateLength(cib) > MAX_LENGTH || hasManyInstances(cib)) return undefined;
    return placeDevices({ cib, now, node, timeZone: localTimeZone });
  } catch {
    // An error of the scheduler must not end the daemon. The thread meets it again, and reports it.
    return undefined;
  }
}
