/**
 * The CIB manager also reports a failure for a change that it has applied, but cannot save or confirm. The reply has no field
 * for that, and can come from an earlier release, so the begin of its message is a part of the protocol.
 */

const PREFIX = 'The change was applied';

export const formatAppliedWrite = (flaw: string): string => `${PREFIX} but ${flaw}`;

export const isAppliedWrite = (message: string): boolean => message.startsWith(PREFIX);
