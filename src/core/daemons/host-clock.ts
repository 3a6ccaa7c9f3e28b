/**
 * A daemon has two clocks. `env.now` is monotonic: all timers and timeouts use it, so setting the host's clock changes none
 * of them. It starts at the host's time, and means nothing to another process. Rules, and all times that leave the process
 * (records, messages, alerts), use the host's clock, which an administrator or a time service can set at any moment.
 */
import { type Instant, instant } from '../base/time.ts';
import type { HostProperties } from './contract.ts';

interface Clocks {
  readonly now: Instant;
  readonly host: Pick<HostProperties, 'clockOffset' | 'zoneOffset'>;
}

/** The time of the host's clock. Never compute a deadline from it. */
export const hostNow = ({ now, host }: Clocks): Instant => instant(now + (host.clockOffset ?? 0));

/** The time and the time zone for rules. */
export const ruleTime = (env: Clocks): { readonly now: Instant; readonly zoneOffset: number } => ({
  now: hostNow(env),
  zoneOffset: env.host.zoneOffset,
});

/** The deadline at which the host's clock shows `time`, unless it is set before. */
export const toDeadline = ({ host }: Clocks, time: Instant | undefined): Instant | undefined =>
  time === undefined ? undefined : instant(time - (host.clockOffset ?? 0));
