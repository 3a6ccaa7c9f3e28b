/** Lets the server confirm the places that `instance.ts` has found. */
import { resolve } from 'node:path';
import { type Instance, resolveLinks } from './instance.ts';
import { readConfigured } from './programs.ts';

/** A server on another folder would be no standby, and no stop would find it. */
export function checkDataFolder(instance: Instance): void {
  const { data, configuration } = instance;
  const folder = readConfigured(instance, 'data_directory');
  if (resolveLinks(resolve(data, folder)) !== data)
    throw new Error(`data_directory in ${configuration} is ${folder}, but pgdata is ${data}`);
}
