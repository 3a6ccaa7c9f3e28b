import { randomBytes } from 'node:crypto';

/** A random name, so that the copies of two stores never count as copies of one. */
export const nameStore = (): string => randomBytes(6).toString('hex');
