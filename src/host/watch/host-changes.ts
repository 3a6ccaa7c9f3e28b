/** Notifications of the kernel about addresses, links and mounts that have gone. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { isIPv6, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { normalize } from 'node:path';
import { libc } from '../service/libc.ts';
import { linuxNumbers } from '../service/linux-numbers.ts';
import { watchDescriptor } from './descriptor-watch.ts';

/** A name that a parameter can have, and the sentence for its removal. */
type Names = ReadonlyMap<string, string>;
export type ReportRemoval = (name: string, reason: string) => void;

const MOUNTS = '/proc/self/mountinfo';
const MAX_MESSAGES = 10_000;

/** The values of a resource in the spelling of the kernel: `10.0.0.1/24` and `/srv//data/` name `10.0.0.1` and `/srv/data`. */
export function listNamedThings(parameters: Readonly<Record<string, string>>): ReadonlySet<string> {
  const values = Object.entries(parameters).flatMap(([name, value]) =>
    /^(?:CRM_meta_|crm_feature_set$)/.test(name) ? [] : [value, ...value.split(/[\s,]+/)],
  );
  return new Set(values.map(normalizeName));
}

function normalizeName(text: string): string {
  if (text.startsWith('/')) return normalize(text).replace(/(?<=.)\/$/, '');
  const address = /^([\da-f.:]+)(?:\/\d+)?$/i.exec(text)?.[1] ?? text;
  return isIPv6(address) ? new SocketAddress({ address, family: 'ipv6' }).address : address;
}

/** Compares the names after each notification. So a lost notification, or a removal that is undone at once, does no harm. */
function compareOnChange(read: () => Names, report: ReportRemoval): () => void {
  let names = read();
  return () => {
    const before = names;
    try {
      names = read();
    } catch {
      // For example no free descriptor: the next notification compares again.
      return;
    }
    for (const [name, reason] of before) if (!names.has(name)) report(name, reason);
  };
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchNetwork(report: ReportRemoval): () => void {
  const { socket, bind, recv } = libc();
  const numbers = linuxNumbers();
  const compare = compareOnChange(readNetwork, report);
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
    compare();
  });
}

function readNetwork(): Names {
  const names = new Map<string, string>();
  // It has only the links that are up and have an address.
  const interfaces = networkInterfaces();
  for (const link of [...Object.keys(interfaces), ...listWorkingLinks()])
    names.set(link, `the link ${link} is down or removed`);
  for (const { address } of Object.values(interfaces).flatMap(addresses => addresses ?? []))
    names.set(address, `the address ${address} is gone`);
  return names;
}

function listWorkingLinks(): readonly string[] {
  const isWorking = (link: string): boolean => {
    try {
      return !readFileSync(`/sys/class/net/${link}/operstate`, 'utf8').includes('down');
    } catch {
      return false;
    }
  };
  return existsSync('/sys/class/net') ? readdirSync('/sys/class/net').filter(isWorking) : [];
}

/** Returns the function that ends the watch. Throws if the kernel refuses it. */
export function watchMounts(report: ReportRemoval): () => void {
  const compare = compareOnChange(readMounts, report);
  return watchEdges(openSync(MOUNTS, 'r'), compare);
}

function readMounts(): Names {
  const lines = readFileSync(MOUNTS, 'utf8').split('\n');
  const paths = lines.flatMap(line => line.split(' ')[4] ?? []);
  return new Map(
    paths.map(escaped => {
      const path = escaped.replace(/\\([0-7]{3})/g, (_, code) =>
        String.fromCharCode(Number.parseInt(code, 8)),
      );
      return [path, `${path} is unmounted`];
    }),
  );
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
