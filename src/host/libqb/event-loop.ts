/** The event loop of Node.js in the form that libqb asks for: it adds descriptors to watch, and jobs to run later. */
import koffi from 'koffi';
import { pollDescriptor } from '../process/poll-descriptor.ts';
import { libqb } from './library.ts';

/** Event flags of poll(2). */
const POLLIN = 1;
const POLLOUT = 4;
const POLLHUP = 16;

type NativeFunction = (...parameters: never[]) => unknown;

/** An exception that leaves a native callback is lost: throws it again in the next turn of the event loop. */
export const guardCallback =
  <Callback extends NativeFunction, Failure>(callback: Callback, failure: Failure) =>
  (...parameters: Parameters<Callback>): ReturnType<Callback> | Failure => {
    try {
      return callback(...parameters) as ReturnType<Callback>;
    } catch (error) {
      setImmediate(() => {
        throw error;
      });
      return failure;
    }
  };

const watchers = new Map<number, { readonly close: () => void }>();

function removeDescriptor(descriptor: number): number {
  watchers.get(descriptor)?.close();
  watchers.delete(descriptor);
  return 0;
}

/** Also changes the events of a descriptor. */
function addDescriptor(
  _priority: number,
  descriptor: number,
  events: number,
  data: unknown,
  dispatch: unknown,
): number {
  removeDescriptor(descriptor);
  const { types } = libqb();
  const interest = {
    readable: (events & POLLIN) !== 0,
    writable: (events & POLLOUT) !== 0,
    disconnect: true,
  };
  const watcher = pollDescriptor(descriptor, interest, ({ readable, writable, disconnect }) => {
    if (watchers.get(descriptor) !== watcher) return;
    const flags = (readable ? POLLIN : 0) | (writable ? POLLOUT : 0) | (disconnect ? POLLHUP | POLLIN : 0);
    const result = koffi.call(dispatch, types.dispatch, descriptor, flags, data) as number;
    if (result < 0 && watchers.get(descriptor) === watcher) removeDescriptor(descriptor);
  });
  watchers.set(descriptor, watcher);
  return 0;
}

function addJob(_priority: number, data: unknown, job: unknown): number {
  setImmediate(() => koffi.call(job, libqb().types.job, data));
  return 0;
}

let handlers: Readonly<Record<string, bigint>> | undefined;

/** The argument of `qb_ipcs_poll_handlers_set`. */
export function getPollHandlers(): Readonly<Record<string, bigint>> {
  const { types } = libqb();
  const add = () => koffi.register(guardCallback(addDescriptor, -1), koffi.pointer(types.addDescriptor));
  handlers ??= {
    addJob: koffi.register(guardCallback(addJob, -1), koffi.pointer(types.addJob)),
    addDescriptor: add(),
    changeDescriptor: add(),
    removeDescriptor: koffi.register(
      guardCallback(removeDescriptor, -1),
      koffi.pointer(types.removeDescriptor),
    ),
  };
  return handlers;
}
