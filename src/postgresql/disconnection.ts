/** Describes a standby that gets no WAL from its primary: the address that it calls, and the error. */
import { uptime } from 'node:os';
import type { PlacedReport } from '../core/replication/decision.ts';
import { NO_PASSWORD, NOT_CONNECTED } from '../core/replication/states.ts';
import { findRefusal } from './access.ts';
import type { Context } from './context.ts';
import { readPassword } from './data-folder.ts';
import type { Instance } from './instance.ts';

/** After a start or a promotion, a standby connects within this time. */
const GRACE_SECONDS = 5;
/** A failover waits for the running monitor, so a trial of the connection is short and rare. */
const TRIAL_TIMEOUT_MS = 2000;
const TRIAL_INTERVAL_SECONDS = 30;

/** A new installation or an empty disk has lost the file of the password. */
export const explainLoginError = (instance: Instance, error: string): string =>
  error.includes('no password supplied') && readPassword(instance) === undefined ? NO_PASSWORD : error;

/** Only a recurring monitor calls it. The server writes its own error only to its log, which can be anywhere. */
export function tryConnection({ instance, run }: Context, { address }: PlacedReport): void {
  if (address === undefined) return;

  const last = run.state?.disconnection;
  if (last?.host !== address.host) {
    run.update({ disconnection: { host: address.host, next: uptime() + GRACE_SECONDS } });
    return;
  }
  if (uptime() < last.next) return;

  const refusal = findRefusal(instance, address, TRIAL_TIMEOUT_MS);
  const error = refusal && explainLoginError(instance, refusal);
  run.update({ disconnection: { host: address.host, next: uptime() + TRIAL_INTERVAL_SECONDS, error } });
}

export function describeDisconnection({ run }: Context, { node, address }: PlacedReport): string {
  const last = run.state?.disconnection;
  const hasError = last?.error !== undefined && last.host === address?.host;
  return `${NOT_CONNECTED} ${node}${hasError ? ` at ${last.host}: ${last.error}` : ''}`;
}
