/**
 * Fencing by watchdog: a node that is lost resets itself, because `sbd` no longer feeds its watchdog. After
 * `fencing-watchdog-timeout` the other nodes may assume that it has.
 */

import { type Duration, type Instant, milliseconds } from '../base/time.ts';
import { unpackNvpairs } from '../cib/nvpairs.ts';
import { sectionOf } from '../cib/sections.ts';
import { parseDuration, parseInterval } from '../model/interval.ts';
import { readClusterOption } from '../model/options/registry.ts';
import type { XmlElement } from '../xml/element.ts';
import type { HostProperties } from './contract.ts';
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

export function readWatchdogFencingTimeout(cib: XmlElement, now: Instant, host: HostProperties): Duration {
  const { values } = unpackNvpairs(sectionOf(cib, 'crm_config'), {
    setName: 'cluster_property_set',
    context: ruleTime({ now, host }),
    firstSetId: 'cib-bootstrap-options',
  });
  return parseWatchdogFencingTimeout(readClusterOption('fencing-watchdog-timeout', values), host);
}
