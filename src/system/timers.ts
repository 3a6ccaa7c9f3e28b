const MAX_TIMER_MS = 0x7fff_ffff;

/** Node.js replaces a delay of more than 24.8 days by 1 ms. */
export const limitDelay = (milliseconds: number): number => Math.min(milliseconds, MAX_TIMER_MS);
