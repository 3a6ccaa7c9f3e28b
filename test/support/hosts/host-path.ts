import { delimiter } from 'node:path';

/** PATH as in a user's terminal. With the pinned Node.js, npm would not find the host's settings, such as its proxy and certificates. */
export const HOST_PATH = (process.env.PATH ?? '')
  .split(delimiter)
  .filter(folder => !folder.includes('node_modules'))
  .join(delimiter);
