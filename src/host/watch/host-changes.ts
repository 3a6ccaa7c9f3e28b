/** Notifications of the kernel about addresses, links and mounts. */
import { openSync } from 'node:fs';
import { linuxNumbers } from '../process/linux-numbers.ts';
import { watchEdges } from './descriptor-watch.ts';
import { type HostObject, type Network, readMounts, readNetwork } from './host-objects.ts';
import { MOUNTS } from './mount-table.ts';
import { openNetlink, readMessages } from './netlink.ts';

/** Reports the whole state, now and after each notification. So a lost notification does no harm. */
function createReporter<State>(read: () => State, report: (state: State) => void): () => void {
  report(read());
  return () => {
    let state: State;
    try {
      state = read();
    } catch {
      // The read fails without a free descriptor, for example. The next notification reads again.
      return;
    }
    report(state);
  };
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchNetwork(report: (network: Network) => void): () => void {
  const { NETLINK_ROUTE, RTMGRP_LINK, RTMGRP_IPV4_IFADDR, RTMGRP_IPV6_IFADDR } = linuxNumbers();
  const changed = createReporter(readNetwork, report);
  const groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR;
  const descriptor = openNetlink({ protocol: NETLINK_ROUTE, groups });
  return watchEdges(descriptor, () => {
    readMessages(descriptor);
    changed();
  });
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchMounts(report: (mounts: readonly HostObject[]) => void): () => void {
  const changed = createReporter(readMounts, report);
  return watchEdges(openSync(MOUNTS, 'r'), changed);
}
