import type { Member } from '../../core/daemons/contract.ts';
import type { Cluster, ClusterHandlers } from '../cluster-layer.ts';
import type { Log } from '../log.ts';
import { BusClient } from './bus-client.ts';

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
  return new Promise(resolve => {
    const join: Cluster['join'] = handlers => {
      // The caller needs the returned layer to handle them.
      queueMicrotask(() => {
        deliver = delivery => delivery(handlers);
        for (const delivery of queue.splice(0)) deliver(delivery);
      });
      return client;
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
        message: (from, payload) => deliver(handlers => handlers.message(from, payload)),
      },
    });
  });
}
