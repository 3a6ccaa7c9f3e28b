import { PROTOCOL } from '../../core/cluster/protocol.ts';
import type { Member } from '../../core/daemons/contract.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { Cluster, ClusterHandlers } from '../cluster-layer.ts';
import type { Log } from '../log.ts';
import { BusClient } from './bus-client.ts';

/** The bus has no greetings. So each payload begins with the protocol: a JSON object in a field, and a JSON text with XML in a comment. */
function addProtocol(payload: string): string {
  const start = payload.startsWith('{') ? `{"protocol":${PROTOCOL.version},` : `"<!--${PROTOCOL.version}-->`;
  return `${start}${payload.slice(1)}`;
}

const readProtocol = (payload: string): number =>
  Number(/^(?:\{"protocol":|"<!--)(\d{1,6})(?:,|-->)/.exec(payload)?.[1] ?? 1);

/**
 * Resolves when the hub has sent the first membership. A `pacemakerd` that started without one would elect itself as DC.
 * Memberships and messages are queued until `join`.
 */
export function waitForLocalBus(
  { node, socket }: { readonly node: Member; readonly socket: string },
  log: Log['write'],
): Promise<Omit<Cluster, 'boot'>> {
  type Delivery = (handlers: ClusterHandlers) => void;
  const queue: Delivery[] = [];
  let deliver = (delivery: Delivery): void => void queue.push(delivery);
  const protocols = new Map<NodeName, number>([[node.name, PROTOCOL.version]]);
  return new Promise(resolve => {
    const join: Cluster['join'] = handlers => {
      // The caller needs the returned layer to handle them.
      queueMicrotask(() => {
        deliver = delivery => delivery(handlers);
        for (const delivery of queue.splice(0)) deliver(delivery);
      });
      return {
        multicast: payload => client.multicast(addProtocol(payload)),
        send: (to, payload) => client.send(to, addProtocol(payload)),
        protocolOf: name => protocols.get(name),
        close: () => client.close(),
      };
    };
    const client = new BusClient({
      path: socket,
      node,
      role: 'peer',
      log,
      handlers: {
        membership: membership => {
          deliver(handlers => handlers.membership(membership));
          resolve({ node, infrastructure: 'local-bus', join });
        },
        message: (from, payload) =>
          deliver(handlers => {
            protocols.set(from, readProtocol(payload));
            handlers.message(from, payload);
          }),
      },
    });
  });
}
