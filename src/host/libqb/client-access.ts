/**
 * Admits the accounts of the client socket to a service. libqb cannot wait for the name service. So it accepts a process that
 * has the group haclient, whose requests then wait for the look-up of its account.
 */

import { expectDefined } from '../../core/base/assert.ts';
import type { ClientIdentity } from '../../core/messages/client.ts';
import { identify, loadAccounts } from '../ipc/peer-credentials.ts';
import type { IpcClient, IpcHandlers } from './ipc-service.ts';

const identities = new WeakMap<IpcClient, ClientIdentity>();

/** Known before the first request of the client is handled. */
export const identityOf = (client: IpcClient): ClientIdentity =>
  expectDefined(identities.get(client), 'account of the client');

export async function admitClients(handlers: Omit<IpcHandlers, 'isAllowed'>): Promise<IpcHandlers> {
  const accounts = await loadAccounts();
  const checks = new WeakMap<IpcClient, Promise<void>>();
  const check = async (client: IpcClient): Promise<void> => {
    const identity = await identify(client.peer, 'clients');
    if (identity === undefined) client.disconnect();
    else identities.set(client, identity);
  };
  return {
    ...handlers,
    isAllowed: peer => accounts.findDaemon(peer.uid) !== undefined || accounts.hasClusterGroup(peer),
    request: (client, request) => {
      const checked = checks.get(client) ?? check(client);
      checks.set(client, checked);
      void checked.then(() => identities.has(client) && handlers.request(client, request));
    },
    closed: client => void checks.get(client)?.then(() => handlers.closed?.(client)),
  };
}
