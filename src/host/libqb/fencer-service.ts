import { describeError } from '../../core/base/failure.ts';
import type { ClientListener } from '../ipc/client-listener.ts';
import type { Log } from '../log.ts';
import { createChannelHandlers } from './channel-handlers.ts';
import { admitClients, identityOf } from './client-access.ts';

/** The accounts and ACLs are those of the client socket. The node continues if the service cannot be opened. */
export async function openFencerService(
  clients: Pick<ClientListener, 'connectLocally'>,
  log: Pick<Log, 'write'>,
): Promise<{ readonly close: () => void } | undefined> {
  try {
    // Loaded only here: the local bus needs no native library.
    const { IpcService } = await import('./ipc-service.ts');
    const handlers = createChannelHandlers({
      service: 'stonith-ng',
      connect: (client, name, notify) => clients.connectLocally({ ...identityOf(client), name }, notify),
      reportProblem: text => log.write('warning', text),
    });
    return new IpcService('stonith-ng', await admitClients(handlers));
  } catch (error) {
    log.write('err', `DLM cannot request fencings: ${describeError(error)}`);
    return undefined;
  }
}
