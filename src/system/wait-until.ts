import { setTimeout as wait } from 'node:timers/promises';

const FIRST_PAUSE_MS = 20;
const MAX_PAUSE_MS = 250;

/** Tests a condition with growing pauses. Returns whether it has become true in time. */
export async function waitUntil(
  condition: () => boolean | Promise<boolean>,
  timeoutMs: number,
): Promise<boolean> {
  const end = performance.now() + timeoutMs;
  for (let pause = FIRST_PAUSE_MS; !(await condition()); pause = Math.min(1.5 * pause, MAX_PAUSE_MS)) {
    if (performance.now() > end) return false;
    await wait(pause);
  }
  return true;
}
