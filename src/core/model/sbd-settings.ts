/** The settings of the daemon `sbd`: variables of /etc/default/sbd or /etc/sysconfig/sbd. */
import { type Duration, seconds } from '../base/time.ts';
import { isTrue } from './boolean.ts';
import { parseInterval } from './interval.ts';

export interface SbdSettings {
  /** Without disks. With disks, their header has it. */
  readonly watchdogTimeout: Duration;
  /** `sbd` judges the health of the node by `pacemakerd`. */
  readonly watchesPacemaker: boolean;
  /** `sbd` and `pacemakerd` start and stop in step. */
  readonly isSynchronized: boolean;
  readonly disks: readonly string[];
  /** The node whose health `sbd` judges. Default: the name of the host. */
  readonly nodeName?: string;
}

const DEFAULT_WATCHDOG_TIMEOUT = seconds(5);

/** An empty variable counts as absent, and an option in `SBD_OPTS` overrides its variable. */
export function readSbdSettings(variables: Readonly<Record<string, string | undefined>>): SbdSettings {
  const read = (name: string) => variables[name]?.trim() || undefined;
  const options = parseOptions(read('SBD_OPTS') ?? '');
  const listValues = (letter: string) =>
    options.filter(([name]) => name === letter).map(([, value]) => value);
  // Each -P switches the watcher on or off.
  const switches = listValues('P').length;
  const watchesPacemaker = switches > 0 ? switches % 2 === 1 : isTrue(read('SBD_PACEMAKER') ?? 'yes');
  const disks = listValues('d').length > 0 ? listValues('d') : (read('SBD_DEVICE') ?? '').split(';');
  const nodeName = listValues('n').at(-1);
  return {
    watchdogTimeout:
      parseInterval(listValues('1').at(-1) ?? read('SBD_WATCHDOG_TIMEOUT') ?? '') ?? DEFAULT_WATCHDOG_TIMEOUT,
    watchesPacemaker,
    isSynchronized: watchesPacemaker && isTrue(read('SBD_SYNC_RESOURCE_STARTUP') ?? 'yes'),
    disks: disks.map(disk => disk.trim()).filter(disk => disk !== ''),
    ...(nodeName !== undefined && { nodeName }),
  };
}

/** Options without a value can be joined, and the value of the last one can follow directly: `-vP130`. */
const OPTION_GROUP = /(?<!\S)-([czDPRTWZhv]*)(?:([CwdnpFIrSst1-5])\s*(\S+))?/g;

const parseOptions = (text: string): readonly (readonly [letter: string, value: string])[] =>
  [...text.matchAll(OPTION_GROUP)].flatMap(([, flags = '', letter, value = '']) => [
    ...[...flags].map(flag => [flag, ''] as const),
    ...(letter === undefined ? [] : [[letter, value] as const]),
  ]);

/** `mounts` is the text of /proc/mounts, and `groups` has the group ids of `pacemakerd`, which does not run as root. */
export function describeHiddenSbd(mounts: string, groups: readonly string[]): string | undefined {
  const options =
    mounts
      .match(/(?<= \/proc proc )\S+/g)
      ?.at(-1)
      ?.split(',') ?? [];
  const hiding = options.find(option => /^hidepid=(?!0|off)/.test(option));
  const isExempt = hiding !== 'hidepid=ptraceable' && groups.some(id => options.includes(`gid=${id}`));
  return hiding === undefined || isExempt
    ? undefined
    : `pacemakerd cannot see sbd, because /proc is mounted with ${hiding}; remove that option, or add gid= with the number of the group haclient`;
}
