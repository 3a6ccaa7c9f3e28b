import { addDuration, instant } from '../../../base/time.ts';
import { type Abort, abortActions, INFINITE_PRIORITY } from '../../../transition/active-transition.ts';
import { getDcState, log, type Turn, updateDcState } from '../turn.ts';

/** Aborts the running transition and lets the scheduler compute another one. No effect if this node is not the DC. */
export function requestTransition(turn: Turn, reason: string): void {
  const { dcState } = turn.state;
  if (dcState === undefined) return;

  // The first request keeps its reason and its time, so a stream of changes cannot put the scheduler off.
  if (dcState.transitionRequest === undefined) {
    log(turn, 'info', `new transition requested: ${reason}`);
    const { transitionDelay } = turn.state.options;
    const settledAt = transitionDelay > 0 ? addDuration(turn.env.now, transitionDelay) : dcState.notBefore;
    updateDcState(turn, {
      transitionRequest: reason,
      followUps: 0,
      notBefore: instant(Math.max(dcState.notBefore, settledAt)),
    });
  }

  abortTransition(turn, { priority: INFINITE_PRIORITY, completion: 'restart', reason });
}

export function abortTransition(turn: Turn, abort: Abort): void {
  const transition = turn.state.dcState?.activeTransition;
  if (transition !== undefined) updateDcState(turn, { activeTransition: abortActions(transition, abort) });
}

const MAX_FOLLOW_UPS = 5;

/**
 * Requests another scheduler run after a finished transition. A transition can make further actions possible without
 * any event: the result of a probe, for example, gives its node a promotion score. After `MAX_FOLLOW_UPS` such runs in
 * a row the configuration seems to have no stable state, and the DC waits for the next recheck.
 */
export function requestFollowUp(turn: Turn): void {
  const { transitionRequest, followUps } = getDcState(turn);
  if (transitionRequest !== undefined) return;

  if (followUps >= MAX_FOLLOW_UPS) {
    const text = `more to do after ${MAX_FOLLOW_UPS} transitions in a row: waiting for the next recheck`;
    log(turn, 'warning', text);
    return;
  }

  updateDcState(turn, {
    transitionRequest: 'the previous transition has finished',
    followUps: followUps + 1,
  });
}
