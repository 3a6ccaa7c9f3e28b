/**
 * The plan of one fencing: its devices in their order, and the peers that use them. In a round, each attempt runs once and
 * ends at the first failure of a step without `mayFail`. Further rounds repeat the attempts with the peers that have not failed.
 */

import { compareText } from '../../base/text.ts';
import type { Levels } from '../../cib/fencing-levels.ts';
import type { FencingAction } from '../../messages/client.ts';
import type { FenceRun, OfferedDevice } from '../../messages/fencer.ts';
import { WATCHDOG_DEVICE } from '../../model/fence-parameters.ts';
import { isSameNodeName, type NodeName } from '../../model/names.ts';

/** Steps that run one after another and must all succeed, except those with `mayFail`. */
type Attempt = readonly Step[];

export interface Step {
  readonly device: string;
  readonly action: FencingAction;
  /** Set for `on` in a reboot with several devices: the node is already down, so that a failure does not matter. */
  readonly mayFail: boolean;
}

export interface Plan {
  readonly action: FencingAction;
  readonly levels: Levels | undefined;
  /** The attempts of this round. The next attempt starts when one has failed. */
  readonly attempts: readonly Attempt[];
  readonly attemptIndex: number;
  readonly stepIndex: number;
  /** A peer does not repeat a step in which it has failed. */
  readonly failures: readonly (Step & { readonly peer: NodeName })[];
  /** No attempt is left that the other peers can carry out without the target. */
  readonly isLastResort: boolean;
}

type Offers = ReadonlyMap<NodeName, readonly OfferedDevice[]>;

export interface Participants {
  readonly offers: Offers;
  readonly peers: readonly NodeName[];
  readonly target: NodeName;
}

export function createPlan(action: FencingAction, offers: Offers, levels: Levels | undefined): Plan {
  const offered = [...offers.values()].flat();
  const attempts =
    levels?.map(devices => planLevel(action, devices, offered)) ?? planSingleDevices(action, offered);
  return {
    action,
    levels,
    attempts: action === 'on' ? addAutomaticDevices(attempts, offered) : attempts,
    attemptIndex: 0,
    stepIndex: 0,
    failures: [],
    isLastResort: false,
  };
}

/** Returns `undefined` if no attempt is left that the peers can carry out. */
export function startNextRound(
  { action, levels, failures }: Plan,
  participants: Participants,
  { isLastResort }: Pick<Plan, 'isLastResort'>,
): Plan | undefined {
  const plan = { ...createPlan(action, participants.offers, levels), failures, isLastResort };

  // A level can fence the target even if no peer is left for its `on`. A failed step of the watchdog excludes no peer, so the rounds would
  // never end if a peer offered an ordinary device with that id.
  const hasPeer = (step: Step) =>
    step.mayFail || (step.device !== WATCHDOG_DEVICE && findCandidates(plan, step, participants).length > 0);
  const attempts = plan.attempts.filter(steps => steps.every(hasPeer));
  return attempts.length === 0 ? undefined : { ...plan, attempts };
}

/** Every device that unfences automatically has to succeed, for example on each shared disk. */
function addAutomaticDevices(
  attempts: readonly Attempt[],
  offered: readonly OfferedDevice[],
): readonly Attempt[] {
  const automatic = offered.filter(({ unfencesAutomatically }) => unfencesAutomatically);
  const devices = [...new Set(automatic.map(({ device }) => device))].toSorted();
  const createSteps = (attempt: Attempt): Attempt =>
    devices
      .filter(device => !attempt.some(step => step.device === device))
      .map(device => ({ device, action: 'on', mayFail: false }));
  return attempts.map(attempt => [...attempt, ...createSteps(attempt)]);
}

/** Without a fencing topology, each device is one attempt: verified devices first, then by priority. */
function planSingleDevices(action: FencingAction, offers: readonly OfferedDevice[]): readonly Attempt[] {
  const devices = new Map<string, OfferedDevice>();
  for (const offered of offers) {
    const previous = devices.get(offered.device);
    if (previous === undefined || (offered.verified && !previous.verified))
      devices.set(offered.device, offered);
  }

  return [...devices.values()]
    .toSorted(
      (left, right) =>
        Number(right.verified) - Number(left.verified) ||
        right.priority - left.priority ||
        compareText(left.device, right.device),
    )
    .map(({ device }) => [{ device, action, mayFail: false }]);
}

/** For a reboot with several devices, all switch the power off before the first switches it on again. */
function planLevel(
  action: FencingAction,
  devices: readonly string[],
  offered: readonly OfferedDevice[],
): Attempt {
  if (action !== 'reboot' || devices.length < 2)
    return devices.map(device => ({ device, action, mayFail: false }));

  // With a reboot by each device in turn, a node with two power supplies would never lose its power.
  const staysOff = (id: string) => offered.some(offer => offer.device === id && offer.staysOff === true);
  return [
    ...devices.map(device => ({ device, action: 'off', mayFail: false }) as const),
    ...devices
      .filter(device => !staysOff(device))
      .map(device => ({ device, action: 'on', mayFail: true }) as const),
  ];
}

export const getCurrentStep = ({ attempts, attemptIndex, stepIndex }: Plan): Step | undefined =>
  attempts[attemptIndex]?.[stepIndex];

export const isDone = ({ attempts, attemptIndex, stepIndex }: Plan): boolean => {
  const steps = attempts[attemptIndex];
  return steps !== undefined && steps.length > 0 && stepIndex >= steps.length;
};

export const isLastStep = ({ attempts, attemptIndex, stepIndex }: Plan): boolean =>
  stepIndex + 1 === attempts[attemptIndex]?.length;

export const completeStep = (plan: Plan): Plan => ({ ...plan, stepIndex: plan.stepIndex + 1 });

export const completeAttempt = (plan: Plan): Plan => ({
  ...plan,
  stepIndex: plan.attempts[plan.attemptIndex]?.length ?? 0,
});

/**
 * For the last `off` of a reboot with several devices: the peers that run the remaining steps `on` after the result. Returns `undefined`
 * for any other step, and if one of these peers has not offered that. The steps then run before the result.
 */
export function assignPowerOns(plan: Plan, participants: Participants): FenceRun['powerOns'] {
  const remaining = plan.attempts[plan.attemptIndex]?.slice(plan.stepIndex + 1) ?? [];
  if (getCurrentStep(plan)?.action !== 'off' || !remaining.every(({ mayFail }) => mayFail)) return undefined;

  const users = remaining.flatMap(
    (_, i) => selectPeer({ ...plan, stepIndex: plan.stepIndex + 1 + i }, participants) ?? [],
  );
  if (users.length === 0 || !users.every(({ offered }) => offered.switchesOnLater)) return undefined;
  return users.map(({ peer, offered }) => ({ peer, device: offered.device }));
}

/** Continues with the next attempt, unless the step may fail. */
export function failStep(plan: Plan): Plan {
  if (getCurrentStep(plan)?.mayFail === true) return completeStep(plan);
  return { ...plan, attemptIndex: plan.attemptIndex + 1, stepIndex: 0 };
}

export function excludePeer(plan: Plan, peer: NodeName): Plan {
  const step = getCurrentStep(plan);
  return step === undefined ? plan : { ...plan, failures: [...plan.failures, { ...step, peer }] };
}

export interface Candidate {
  readonly peer: NodeName;
  readonly offered: OfferedDevice;
}

/**
 * Selects the next peer for the current step: first peers where the device's monitor succeeds, then those with the most
 * devices. The target itself is last.
 */
export function selectPeer(plan: Plan, participants: Participants): Candidate | undefined {
  const step = getCurrentStep(plan);
  if (step === undefined) return undefined;

  const { offers, target } = participants;
  const count = (peer: NodeName) => offers.get(peer)?.length ?? 0;
  const ranked = findCandidates(plan, step, participants).toSorted(
    (left, right) =>
      Number(isSameNodeName(left.peer, target)) - Number(isSameNodeName(right.peer, target)) ||
      Number(right.offered.verified) - Number(left.offered.verified) ||
      count(right.peer) - count(left.peer) ||
      compareText(left.peer, right.peer),
  );
  return ranked[0];
}

function findCandidates(
  plan: Plan,
  step: Step,
  { offers, peers, target }: Participants,
): readonly Candidate[] {
  const users = peers.flatMap(peer => {
    const offered = offers.get(peer)?.find(({ device }) => device === step.device);
    return offered === undefined ? [] : [{ peer, offered }];
  });
  const others = users.filter(({ peer }) => !isSameNodeName(peer, target));

  // A target that switches itself off cannot report that, so it is the last resort. But a fencing level keeps its place in the order even
  // if only the target has its device.
  const needsTarget = plan.isLastResort || (plan.levels !== undefined && others.length === 0);
  // The target may run its own unfencing, which some agents even require. For the `on` of a reboot (`mayFail`), it is off.
  const mayUseTarget = !step.mayFail && (step.action === 'on' || needsTarget);

  const hasFailed = (peer: NodeName) =>
    plan.failures.some(
      failure => failure.peer === peer && failure.device === step.device && failure.action === step.action,
    );
  return (mayUseTarget ? users : others).filter(({ peer }) => !hasFailed(peer));
}
