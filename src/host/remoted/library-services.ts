/** libqb's services on a remote node, for programs with Pacemaker's libraries, such as `sbd`. Their messages pass unchanged. */
import { randomUUID } from 'node:crypto';
import { formatMessageFlags } from '../../core/ipc/exchange.ts';
import type { ChannelInput, ChannelOutput } from '../../core/messages/remote.ts';
import { formatXml } from '../../core/xml/format.ts';
import type { Credentials } from '../ipc/accounts.ts';
import { answerPing, parseRequest } from '../libqb/channel-handlers.ts';
import { admitClients } from '../libqb/client-access.ts';
import { type IpcClient, type IpcHandlers, IpcService } from '../libqb/ipc-service.ts';
import type { HeaderForm } from '../libqb/packet.ts';
import { isSbd } from '../sbd/sbd-status.ts';

/** A cluster node has the first one. So a container in its network opens none. */
const SERVICES = ['stonith-ng', 'cib_ro', 'cib_rw', 'attrd', 'crmd'];
/** Tells the programs that this is a remote node, or one without a holder. */
const EREMOTEIO = 121;

export interface LibraryServicesOptions {
  readonly post: (message: ChannelInput) => void;
  readonly hasHolder: () => boolean;
}

export class LibraryServices {
  readonly #options: LibraryServicesOptions;
  readonly #services: IpcService[] = [];
  readonly #channels = new Map<string, { readonly client: IpcClient; readonly form: HeaderForm }>();

  constructor(options: LibraryServicesOptions) {
    this.#options = options;
  }

  /** Throws if libqb is not installed, or a name is in use. */
  async open(): Promise<void> {
    for (const name of SERVICES) {
      const findObstacle = () => (this.#options.hasHolder() ? undefined : EREMOTEIO);
      this.#services.push(
        new IpcService(name, await admitClients({ findObstacle, ...this.#createHandlers(name) })),
      );
    }
    // Tools recognize a remote node by the refusal. But `sbd` does not start to watch before it gets an answer.
    const findObstacle = ({ pid }: Credentials) => (isSbd(pid) ? undefined : EREMOTEIO);
    const request: IpcHandlers['request'] = (client, message) => void answerPing(client, message, 'running');
    this.#services.push(new IpcService('pacemakerd', await admitClients({ findObstacle, request })));
  }

  send(message: ChannelOutput): void {
    const channel = this.#channels.get(message.channel);
    if (channel === undefined) return;
    const { client, form } = channel;
    if (message.kind === 'destroy') client.disconnect();
    else if (message.kind === 'event') void client.sendEvent(formatXml(message.body));
    else
      void client
        .respond({ id: message.id, form }, formatXml(message.body))
        .then(isSent => isSent || client.disconnect());
  }

  close(): void {
    for (const service of this.#services.splice(0)) service.close();
  }

  #createHandlers(service: string): Pick<IpcHandlers, 'request' | 'closed'> {
    const { post } = this.#options;
    const ids = new Map<IpcClient, string>();
    return {
      request: (client, request) => {
        const channel = ids.get(client) ?? randomUUID();
        if (!ids.has(client)) {
          ids.set(client, channel);
          this.#channels.set(channel, { client, form: request.form });
          post({ kind: 'new', channel, service });
        }
        post({
          kind: 'request',
          channel,
          id: request.id,
          flags: formatMessageFlags(request),
          body: parseRequest(request),
        });
      },
      closed: client => {
        const channel = ids.get(client);
        if (channel === undefined) return;
        ids.delete(client);
        this.#channels.delete(channel);
        post({ kind: 'destroy', channel });
      },
    };
  }
}
