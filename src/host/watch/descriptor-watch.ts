import { closeSync } from 'node:fs';
import koffi from 'koffi';

/**
 * Calls `readable` whenever the descriptor is. Returns a function that closes it, and may be called more than once. The
 * watch does not keep the process alive.
 */
export function watchDescriptor(descriptor: number, readable: () => void): () => void {
  let isOpen = true;
  let isDue = false;
  // An exception in a native callback is lost, so the work follows in the same turn of the event loop.
  const handle = koffi.node.poll(descriptor, { readable: true }, () => {
    if (isDue) return;
    isDue = true;
    setImmediate(() => {
      isDue = false;
      if (isOpen) readable();
    });
  });
  handle.unref();
  return () => {
    if (!isOpen) return;
    isOpen = false;
    handle.close();
    closeSync(descriptor);
  };
}
