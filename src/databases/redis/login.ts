/** The user with which the agent and the replicas log in. It does not depend on `requirepass`, so a new password stops nothing. */
import { hash } from 'node:crypto';
import { readText } from '../../agents/files.ts';
import { Client, type Login, Refusal } from './client.ts';
import { type Installation, locateSecret } from './installation.ts';

export const USER = 'pacemaker';

/** The account of Redis can write that folder. The pattern keeps a link there from sending another file of root to its server. */
export const readSecret = ({ file }: Installation): string | undefined =>
  /^pacemaker-([0-9a-f]{64})\s*$/.exec(readText(locateSecret(file)) ?? '')?.[1];

export const formatSecret = (secret: string): string => `pacemaker-${secret}\n`;

/** For `ACL SETUSER`, and for the line in redis.conf or the ACL file. */
export const listRules = (secret: string): readonly string[] => [
  'on',
  `#${hash('sha256', secret)}`,
  '~*',
  '&*',
  '+@all',
];

export function readLogin(installation: Installation): Login {
  const password = readSecret(installation);
  if (password === undefined) throw new Refusal(`${locateSecret(installation.file)} is missing`);
  return { user: USER, password };
}

/** A server that the unit has started has no socket, and a stop of the unit deletes the folder with ours. */
export const connect = (installation: Installation): Promise<Client> =>
  Client.open(
    [{ path: installation.socket }, { host: '127.0.0.1', port: installation.port }],
    readLogin(installation),
  );
