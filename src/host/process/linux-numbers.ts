/**
 * The numbers of Linux and glibc that native calls need. Some differ between processors: `linux-numbers.test.ts` compares all
 * with the headers of each known processor. All known processors are little-endian, with pointers and `long` of 64 bits.
 */
import { lookUp } from '../../core/base/table.ts';

const COMMON_NUMBERS = {
  AF_INET: 2,
  AF_INET6: 10,
  AF_NETLINK: 16,
  AF_UNIX: 1,
  CAP_KILL: 5,
  CAP_SYS_BOOT: 22,
  CN_IDX_PROC: 1,
  CN_VAL_PROC: 1,
  EPOLL_CTL_ADD: 1,
  EPOLLET: 0x80000000,
  EPOLLIN: 1,
  IFF_RUNNING: 0x40,
  _LINUX_CAPABILITY_VERSION_3: 0x20080522,
  MLOCK_ONFAULT: 1,
  MSG_DONTWAIT: 0x40,
  MSG_NOSIGNAL: 0x4000,
  NETLINK_CONNECTOR: 11,
  NETLINK_ROUTE: 0,
  NLMSG_DONE: 3,
  O_CLOEXEC: 0x80000,
  O_RDONLY: 0,
  POSIX_SPAWN_SETSID: 0x80,
  POSIX_SPAWN_SETSIGDEF: 0x04,
  POSIX_SPAWN_SETSIGMASK: 0x08,
  PR_SET_DUMPABLE: 4,
  PR_SET_KEEPCAPS: 8,
  PROC_CN_MCAST_IGNORE: 2,
  PROC_CN_MCAST_LISTEN: 1,
  RB_AUTOBOOT: 0x1234567,
  RB_POWER_OFF: 0x4321fedc,
  RLIMIT_CORE: 4,
  RLIMIT_LOCKS: 10,
  RLIMIT_NOFILE: 7,
  RTMGRP_IPV4_IFADDR: 0x10,
  RTMGRP_IPV6_IFADDR: 0x100,
  RTMGRP_LINK: 1,
  SO_ATTACH_FILTER: 26,
  SO_LINGER: 13,
  SO_PEERCRED: 17,
  SOCK_CLOEXEC: 0x80000,
  SOCK_DGRAM: 2,
  SOCK_STREAM: 1,
  SOL_SOCKET: 1,
  SYS_pidfd_open: 434,
  SYS_pidfd_send_signal: 424,
  WNOHANG: 1,
};

type LinuxNumbers = Readonly<typeof COMMON_NUMBERS>;

/** The numbers by the name of the processor in Node.js. */
export const NUMBERS_BY_PROCESSOR: Readonly<Record<string, LinuxNumbers>> = {
  x64: COMMON_NUMBERS,
  arm64: COMMON_NUMBERS,
  ppc64: { ...COMMON_NUMBERS, SO_PEERCRED: 21 },
};

/** Throws on other processors: a wrong number can make a call succeed with another meaning. */
export function linuxNumbers(): LinuxNumbers {
  const numbers = process.platform === 'linux' ? lookUp(NUMBERS_BY_PROCESSOR, process.arch) : undefined;
  if (numbers !== undefined) return numbers;
  const known = Object.keys(NUMBERS_BY_PROCESSOR).join(', ');
  throw new Error(`${process.platform} on ${process.arch} is not supported, only Linux on ${known}`);
}
