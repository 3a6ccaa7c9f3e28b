/** Watches a descriptor of a C library in the event loop of Node.js. */
import koffi from 'koffi';

export interface PollEvents {
  readonly readable?: boolean;
  readonly writable?: boolean;
  readonly disconnect?: boolean;
}

export function pollDescriptor(
  descriptor: number,
  interest: PollEvents,
  handle: (events: PollEvents) => void,
): { readonly close: () => void } {
  // The first parameter is a status, which the type of `poll` lacks.
  return koffi.node.poll(descriptor, interest, (...parameters: readonly unknown[]) => {
    // Node.js continues no promise after a callback of koffi, only after one of its own. An idle daemon would wait for its next timer.
    setImmediate(() => undefined);
    handle(parameters.at(-1) as PollEvents);
  });
}
