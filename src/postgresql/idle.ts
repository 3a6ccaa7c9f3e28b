import type { Context } from './context.ts';

/** After a recurring monitor that has left nothing to do. */
export const allowIdleMonitors = (context: Context, _status: number): void => context.onSettled?.();
