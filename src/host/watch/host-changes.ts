/** Notifications of the kernel about addresses, links and mounts. */
import { closeSync, openSync } from 'node:fs';
import { libc } from '../service/libc.ts';
import { linuxNumbers } from '../service/linux-numbers.ts';
import { watchDescriptor } from './descriptor-watch.ts';
import { type HostObject, MOUNTS, type Network, readMounts, readNetwork } from './host-objects.ts';

const MAX_MESSAGES = 10_000;

/** Reports the whole state, now and after each notification. So a lost notification does no harm. */
function createReporter<State>(read: () => State, report: (state: State) => void): () => void {
  report(read());
  return () => {
    let state: State;
    try {
      state = read();
    } catch {
      // For example no free descriptor: the next notification reads again.
      return;
    }
    report(state);
  };
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchNetwork(report: (network: Network) => void): () => void {
  const { socket, bind, recv } = libc();
  const numbers = linuxNumbers();
  const changed = createReporter(readNetwork, report);
  const descriptor = socket(
    numbers.AF_NETLINK,
    numbers.SOCK_DGRAM | numbers.SOCK_CLOEXEC,
    numbers.NETLINK_ROUTE,
  );
  if (descriptor < 0) throw new Error('cannot open a netlink socket');
  const address = Buffer.alloc(12);
  address.writeUInt16LE(numbers.AF_NETLINK);
  address.writeUInt32LE(numbers.RTMGRP_LINK | numbers.RTMGRP_IPV4_IFADDR | numbers.RTMGRP_IPV6_IFADDR, 8);
  if (bind(descriptor, address, address.length) !== 0) {
    closeSync(descriptor);
    throw new Error('cannot bind a netlink socket');
  }
  // An overflow is an error of the socket, after which Node.js would not watch it any more. Behind epoll it is input.
  return watchEdges(descriptor, () => {
    let errors = 0;
    for (let i = 0; i < MAX_MESSAGES && errors < 2; i += 1)
      if (recv(descriptor, address, address.length, numbers.MSG_DONTWAIT) < 0) errors += 1;
    changed();
  });
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchMounts(report: (mounts: readonly HostObject[]) => void): () => void {
  const changed = createReporter(readMounts, report);
  return watchEdges(openSync(MOUNTS, 'r'), changed);
}

/** Calls `changed` at each new input, although a file such as that of the mounts is readable all the time. Takes the descriptor. */
function watchEdges(descriptor: number, changed: () => void): () => void {
  const { epoll_create1, epoll_ctl, epoll_wait } = libc();
  const { O_CLOEXEC, EPOLL_CTL_ADD, EPOLLIN, EPOLLET } = linuxNumbers();
  const event = Buffer.alloc(16);
  event.writeUInt32LE(EPOLLIN + EPOLLET);
  const epoll: number = epoll_create1(O_CLOEXEC);
  if (epoll < 0 || epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, event) !== 0) {
    for (const open of [epoll, descriptor]) if (open >= 0) closeSync(open);
    throw new Error('cannot create an epoll descriptor');
  }
  const close = watchDescriptor(epoll, () => {
    epoll_wait(epoll, event, 1, 0);
    changed();
  });
  return () => {
    close();
    closeSync(descriptor);
  };
}
