/**
 * Finds out whether the executor hangs. It then neither runs monitors nor stops services, while the node seems to work.
 * Its successor continues with the services and their monitors, so a hanging executor is killed.
 */
import { addDuration, hasTimedOut, seconds } from '../../../base/time.ts';
import { log, sendToExecutor, type Turn, updateLocal } from '../turn.ts';

const PING_INTERVAL = seconds(10);
const ANSWER_TIMEOUT = seconds(20);

/** If the deadline was missed by more than this, `pacemakerd` itself was stopped, and the answer may be waiting. */
const MAX_DELAY = seconds(5);

/** The executor has to answer until the timeout is over. */
export const expectAnswer = (turn: Turn): void =>
  updateLocal(turn, {
    executorCheck: { isWaiting: true, until: addDuration(turn.env.now, ANSWER_TIMEOUT) },
  });

export const handleAnswer = (turn: Turn): void =>
  updateLocal(turn, {
    executorCheck: { isWaiting: false, until: addDuration(turn.env.now, PING_INTERVAL) },
  });

export function checkExecutor(turn: Turn): void {
  const { executorCheck } = turn.state.local;
  const { now } = turn.env;
  if (executorCheck === undefined || !hasTimedOut(turn.env, executorCheck.until)) return;

  if (!executorCheck.isWaiting) {
    sendToExecutor(turn, { kind: 'ping' });
  } else if (now - executorCheck.until <= MAX_DELAY) {
    const reason = `pacemaker-execd has not answered for ${ANSWER_TIMEOUT / 1000} s`;
    log(turn, 'crit', `${reason}: killing it, so that a new one continues`);
    turn.effects.push({ kind: 'kill-executor' });
  }
  expectAnswer(turn);
}
