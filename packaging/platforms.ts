/** Host requirements of the packages. docs/start/installation.md names the distributions that meet them. */
import { lookUp } from '../src/core/base/table.ts';

export interface Processor {
  readonly deb: string;
  readonly rpm: string;
}

/** By their names in Node.js. A new processor also needs its numbers in `src/host/process/linux-numbers.ts`. */
const PROCESSORS: Readonly<Record<string, Processor>> = {
  x64: { deb: 'amd64', rpm: 'x86_64' },
  arm64: { deb: 'arm64', rpm: 'aarch64' },
};

/** A package contains the Node.js of this machine, so it is for this processor. */
export function findProcessor(): Processor {
  const processor = process.platform === 'linux' ? lookUp(PROCESSORS, process.arch) : undefined;
  if (processor !== undefined) return processor;
  const supported = Object.keys(PROCESSORS).join(' and ');
  throw new Error(
    `packages are only for Linux on ${supported}, not for ${process.platform} on ${process.arch}`,
  );
}

/** The oldest glibc on which Node.js runs. Functions of later versions are optional: see `src/host/agents/posix-spawn.ts`. */
export const MINIMUM_VERSIONS = { corosync: '3.1', glibc: '2.28', systemd: '249' };

/** The libraries that Node.js links and that the programs load, with Debian's packages. rpm finds packages by these names. */
export const LIBRARIES: Readonly<Record<string, string>> = {
  'libatomic.so.1': 'libatomic1',
  'libbz2.so.1': 'libbz2-1.0',
  'libc.so.6': `libc6 (>= ${MINIMUM_VERSIONS.glibc})`,
  'libcfg.so.7': 'libcfg7',
  'libcmap.so.4': 'libcmap4',
  'libcpg.so.4': 'libcpg4',
  'libgcc_s.so.1': 'libgcc-s1',
  'libgnutls.so.30': 'libgnutls30 | libgnutls30t64',
  'libpam.so.0': 'libpam0g',
  'libqb.so.100': 'libqb100',
  'libquorum.so.5': 'libquorum5',
  'libstdc++.so.6': 'libstdc++6',
};

/** A remote node has neither Corosync nor the web page. */
export const REMOTE_LIBRARIES: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(LIBRARIES).filter(([name]) => !/^lib(cfg|cmap|cpg|quorum|pam)\./.test(name)),
);

/** The release of Pacemaker whose scheduler and options of tools are implemented. pcs 0.12 requires at least 3.0. */
export const NEWEST_PACEMAKER_VERSION = '3.0.2';
