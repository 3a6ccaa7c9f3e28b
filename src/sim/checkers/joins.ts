import type { NodeName } from '../../core/model/names.ts';
import type { World } from '../world/world.ts';
import type { FirstTerms } from './first-terms.ts';

const INTERVAL_MS = 5000;
/** More than `dc-deadtime`, and less than the timeouts of elections and joins, which would hide a deadlock. */
const MAX_JOIN_MS = 45_000;

/** After the end of all faults, each running controller soon joins a DC, unless a fencing is pending. */
export function watchJoins(world: World, firstTerms: FirstTerms): void {
  const waitingSince = new Map<NodeName, number>();
  const check = () => {
    firstTerms.chooseCibIfRefused();
    const isFencing = world.nodes.some(
      ({ supervisor }) => (supervisor?.process.state.controller.dcState?.fencingRequests.size ?? 0) > 0,
    );
    for (const { member, supervisor } of world.nodes) {
      const { name } = member;
      const isWaiting =
        supervisor !== undefined && supervisor.process.state.controller.join?.phase !== 'joined';
      if (isWaiting && isFencing) world.verdicts.excuse('pending-fencing');
      else world.verdicts.judge('joins');
      const since = (isWaiting && !isFencing ? waitingSince.get(name) : undefined) ?? world.now;
      waitingSince.set(name, since);
      if (world.now - since > MAX_JOIN_MS)
        world.fail('joins', `${name} has not joined a DC for ${MAX_JOIN_MS / 1000} s`);
    }
    world.queue.schedule(INTERVAL_MS, check);
  };
  check();
}
