/** Measures how late the event loop runs a timer. The meter of Node.js has no sliding window. */

const SAMPLE_INTERVAL_MS = 500;
const WINDOW_MS = 60_000;

/** Returns a function for the longest delay of the last minute: seconds, rounded down to tenths. */
export function createDelayMeter(): () => number {
  let delays: readonly { readonly time: number; readonly tenths: number }[] = [];
  let lastTime = performance.now();
  setInterval(() => {
    const time = performance.now();
    const tenths = Math.floor((time - lastTime - SAMPLE_INTERVAL_MS) / 100);
    lastTime = time;
    if (delays.length > 0) delays = delays.filter(delay => time - delay.time < WINDOW_MS);
    if (tenths > 0) delays = [...delays, { time, tenths }];
  }, SAMPLE_INTERVAL_MS).unref();
  return () => Math.max(0, ...delays.map(({ tenths }) => tenths)) / 10;
}
