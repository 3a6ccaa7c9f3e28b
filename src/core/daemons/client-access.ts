/** ACLs for requests of clients that a daemon carries out with its own permissions. */
import type { Instant } from '../base/time.ts';
import { type CibUser, readPermissions } from '../cib/access/permissions.ts';
import type { CibCall } from '../cib/call.ts';
import { performCall } from '../cib/perform-call.ts';
import type { ClientIdentity, ClientReply } from '../messages/client.ts';
import type { XmlElement } from '../xml/element.ts';

export const userOf = ({ user, groups }: ClientIdentity): CibUser => ({ name: user, groups });

export const DENIED: ClientReply = { ok: false, refusal: 'denied', message: 'Permission denied' };

/** Whether the client could make all changes of the CIB itself that the daemon will make for it. */
export function isPermitted(
  cib: XmlElement | undefined,
  identity: ClientIdentity,
  now: Instant,
  createCalls: () => readonly CibCall[],
): boolean {
  const caller = { user: userOf(identity), now };
  const isRestricted = cib !== undefined && readPermissions(cib, caller.user, now) !== undefined;
  if (!isRestricted) return true;

  // Each call is tried on a copy of the CIB. A refusal for another reason than the ACLs does not count here.
  return createCalls().every(call => {
    const outcome = performCall(cib, call, { validate: () => [] }, caller);
    return outcome.ok || outcome.refusal !== 'denied';
  });
}
