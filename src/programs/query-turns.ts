/**
 * Shares the event loop of `pacemakerd` between the queries that run in it. Each turn of the loop runs at most one step of one query.
 *
 * Suppose a monitoring system sends more queries than the daemon can answer. In one queue with them, the query of an agent would
 * outlast the timeout of its monitor, and the cluster would restart a healthy service. So agents have a queue of their own.
 */
import type { Command } from '../host/ipc/command-listener.ts';

/**
 * Node.js accepts one connection in each turn. With a long step in each, the callers would pile up in the kernel,
 * where an agent cannot pass them. So only every second turn serves a caller that is no agent.
 */
const USUAL_PERIOD_TURNS = 2;
/** While agents wait. Busy agents must not keep an administrator from ever seeing the status. */
const BUSY_PERIOD_TURNS = 10;

type Step = () => void;

const stepsOfAgents: Step[] = [];
const stepsOfOthers: Step[] = [];
let turnsSinceOthers = 0;
let isScheduled = false;

/** Resolves when a query may begin. With `false`, its caller has ended meanwhile, and nobody would read the output. */
export async function waitForFirstTurn(command: Command): Promise<boolean> {
  await new Promise<void>(resolve => {
    findQueue(command).push(resolve);
    scheduleTurn();
  });
  return command.hasClientEnded?.() !== true;
}

/** A query that has begun is the next of its queue, which frees its memory. */
export function waitForNextTurn(command: Command): Promise<void> {
  return new Promise(resolve => {
    findQueue(command).unshift(resolve);
    scheduleTurn();
  });
}

function findQueue({ environment }: Command): Step[] {
  const isAgent = environment.OCF_RESOURCE_INSTANCE !== undefined;
  return isAgent ? stepsOfAgents : stepsOfOthers;
}

function scheduleTurn(): void {
  if (isScheduled) return;
  isScheduled = true;
  setImmediate(runTurn);
}

function runTurn(): void {
  isScheduled = false;
  turnsSinceOthers += 1;

  const period = stepsOfAgents.length > 0 ? BUSY_PERIOD_TURNS : USUAL_PERIOD_TURNS;
  const servesOthers = stepsOfOthers.length > 0 && turnsSinceOthers >= period;
  // The count begins when another caller waits, so that a new one does not pass the agents.
  if (servesOthers || stepsOfOthers.length === 0) turnsSinceOthers = 0;
  (servesOthers ? stepsOfOthers : stepsOfAgents).shift()?.();

  if (stepsOfAgents.length + stepsOfOthers.length > 0) scheduleTurn();
}
