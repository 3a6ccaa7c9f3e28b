/**
 * A reply of 0.8.0 has no field `isApplied`. Its clients look for these words instead, so the messages of the CIB manager must
 * begin with them while this file exists.
 */

const PREFIX = 'The change was applied';

interface AnyReply {
  readonly ok: boolean;
  readonly message?: string;
}

export const addAppliedFlag = <Reply extends AnyReply>(reply: Reply): Reply =>
  !reply.ok && reply.message?.startsWith(PREFIX) ? { ...reply, isApplied: true } : reply;
