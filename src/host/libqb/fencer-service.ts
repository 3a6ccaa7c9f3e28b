/** The service `stonith-ng`, for programs that use Pacemaker's library: DLM fences a lost node through it. */
import { ROLE_USER_PREFIX } from '../../core/cib/access/permissions.ts';
import type { ClientListener } from '../ipc/client-listener.ts';
import { loadAuthenticator } from '../ipc/peer-credentials.ts';
import type { Log } from '../log.ts';
import { createChannelHandlers } from './channel-handlers.ts';

/** The accounts and ACLs are those of the client socket. The node continues if the service cannot be opened. */
export async function openFencerService(
  clients: Pick<ClientListener, 'connectLocally'>,
  log: Pick<Log, 'write'>,
): Promise<{ readonly close: () => void } | undefined> {
  try {
    // Loaded only here: the local bus needs no native library.
    const { IpcService } = await import('./ipc-service.ts');
    const authenticate = await loadAuthenticator('clients');
    return new IpcService('stonith-ng', {
      isAllowed: peer => authenticate(peer) !== undefined,
      ...createChannelHandlers({
        service: 'stonith-ng',
        connect: ({ peer }, name, notify) =>
          // The account can have lost its group since it has connected. A role without a name has no permission.
          clients.connectLocally(
            { ...(authenticate(peer) ?? { user: ROLE_USER_PREFIX, groups: [] }), name },
            notify,
          ),
        reportProblem: text => log.write('warning', text),
      }),
    });
  } catch (error) {
    log.write('err', `DLM cannot request fencings: ${error instanceof Error ? error.message : error}`);
    return undefined;
  }
}
