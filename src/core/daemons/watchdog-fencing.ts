/**
 * The options of fencing that the controller and the fencer read. Fencing by watchdog: a node that is lost resets itself,
 * because `sbd` no longer feeds its watchdog. After `fencing-watchdog-timeout` the other nodes may assume that it has.
 */

import { type Duration, milliseconds } from '../base/time.ts';
import { readClusterOptions } from '../cib/cluster-options.ts';
import { idIndexOf } from '../cib/id-index.ts';
import { unpackNvpairs } from '../cib/nvpairs.ts';
import { sectionOf } from '../cib/sections.ts';
import { readConfiguredTargets, WATCHDOG_AGENT } from '../model/fence-parameters.ts';
import { parseDuration, parseInterval } from '../model/interval.ts';
import { attribute, walk, type XmlElement } from '../xml/element.ts';
import type { HostProperties } from './contract.ts';
import type { DaemonEnv } from './daemon-messages.ts';
import { ruleTime } from './host-clock.ts';

const DISABLED = milliseconds(0);

/** Returns 0 if the option disables fencing by watchdog. A negative value means twice the watchdog timeout of `sbd`. */
function parseWatchdogFencingTimeout(
  option: string | undefined,
  { watchdogTimeout = DISABLED }: HostProperties,
): Duration {
  const isAutomatic = (parseDuration(option ?? '') ?? 0) < 0;
  return isAutomatic ? milliseconds(2 * watchdogTimeout) : (parseInterval(option ?? '') ?? DISABLED);
}

type Env = Pick<DaemonEnv, 'now' | 'host'>;

export const readWatchdogFencingTimeout = (cib: XmlElement, env: Env): Duration =>
  parseWatchdogFencingTimeout(
    readClusterOptions(cib, ruleTime(env)).text('fencing-watchdog-timeout'),
    env.host,
  );

/** A timeout of 0 counts as the default. */
export const readFencingTimeout = (cib: XmlElement | undefined, env: Env): Duration =>
  readClusterOptions(cib, ruleTime(env)).duration('fencing-timeout') ||
  readClusterOptions(undefined, ruleTime(env)).duration('fencing-timeout');

/**
 * The nodes that have a watchdog; empty if all have one. A device that is stopped or banned counts, too: the nodes that it
 * leaves out still have no watchdog.
 */
export function readWatchdogTargets(cib: XmlElement, env: Env): readonly string[] {
  const resources = sectionOf(cib, 'resources');
  if (resources === undefined) return [];

  const options = { setName: 'instance_attributes', context: ruleTime(env), ids: idIndexOf(cib) } as const;
  return [...walk(resources)]
    .filter(resource => resource.name === 'primitive' && attribute(resource, 'type') === WATCHDOG_AGENT)
    .map(device => unpackNvpairs(device, options).values)
    .flatMap(values => readConfiguredTargets(Object.fromEntries(values)));
}
