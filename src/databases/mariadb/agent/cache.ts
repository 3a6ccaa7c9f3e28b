import { uptime } from 'node:os';
import type { CachedValues, Context } from './context.ts';

interface Validity<Name> {
  readonly name: Name;
  readonly seconds: number;
  readonly key?: string;
}

/** Keeps a value between the actions. `compute` gets the last one. */
export async function remember<Name extends keyof CachedValues>(
  { run }: Context,
  { name, seconds, key = '' }: Validity<Name>,
  compute: (last: CachedValues[Name] | undefined) => CachedValues[Name] | Promise<CachedValues[Name]>,
): Promise<CachedValues[Name]> {
  const last = run.state?.cache?.[name];
  if (last?.key === key && uptime() < last.until) return last.value;

  const value = await compute(last?.value);
  // A state would make a stopped resource look started, and its monitor would start the server.
  if (run.state === undefined) return value;

  run.update({ cache: { ...run.state?.cache, [name]: { value, key, until: uptime() + seconds } } });
  return value;
}
