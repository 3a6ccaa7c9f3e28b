/**
 * The checks of a client's write that only its own node makes, before the write is sent. A peer of an earlier release lacks them, so in
 * the total order they would give the peers different CIBs.
 */

import type { Instant } from '../../../base/time.ts';
import { hideSecretsInCib, seesSecrets } from '../../../cib/access/hide-secrets.ts';
import { type CibUser, isLimited } from '../../../cib/access/permissions.ts';
import { findNewMask } from '../../../cib/access/stored-masks.ts';
import type { CibCall, CibFailure } from '../../../cib/call.ts';
import { requireConfiguration } from '../../../cib/patchset/apply.ts';
import { createPatchset } from '../../../cib/patchset/create.ts';
import { type Caller, performCall } from '../../../cib/perform-call.ts';
import { formatMaskRefusal, HIDDEN_VALUE } from '../../../model/secrets.ts';
import { element, walk, type XmlElement } from '../../../xml/element.ts';
import { describeError } from './check-write.ts';

interface Writer extends Caller {
  readonly zoneOffset: number;
}

type Admission = { readonly ok: true; readonly call: CibCall } | CibFailure;

const NO_VALIDATION = { validate: () => [] };

/** Returns the call to send in the place of the client's, or the refusal. */
export function admitWrite(cib: XmlElement, call: CibCall, writer: Writer): Admission {
  try {
    const restated = restateWithoutSecrets(cib, call, writer);
    if (!restated.ok) return restated;
    return refuseByLimit(cib, restated.call, writer) ?? refuseMask(cib, restated.call) ?? restated;
  } catch (error) {
    return { ok: false, refusal: 'failed', message: `The change was not made: ${describeError(error)}` };
  }
}

/** The user whose permissions all peers check. For the limit, `admitWrite` has done that. */
export const findUserForPeers = (cib: XmlElement, user: CibUser, now: Instant): CibUser =>
  isLimited(cib, user, now) ? { name: '' } : user;

/** These operations select no element. */
const WHOLE_OPERATIONS: ReadonlySet<string> = new Set<CibCall['operation']>(['bump', 'erase', 'upgrade']);

/**
 * A user without secrets writes to the CIB that it can read, and only the difference is sent. Otherwise the success of
 * `--delete --xpath "//nvpair[starts-with(@value,'a')]"` would reveal a password letter by letter, and a tool that sends a whole
 * resource back with a new `target-role` would change its password.
 */
function restateWithoutSecrets(cib: XmlElement, call: CibCall, writer: Writer): Admission {
  if (WHOLE_OPERATIONS.has(call.operation) || seesSecrets(cib, writer.user, writer.now))
    return { ok: true, call };
  const hidden = hideSecretsInCib(cib, writer);
  if (hidden === cib) return { ok: true, call };

  const outcome = performCall(hidden, call, NO_VALIDATION, writer);
  if (!outcome.ok) return outcome;

  const patchset = createPatchset(hidden, outcome.cib, { withoutVersions: true }) ?? element('diff');
  // These operations can depend on a version, and must not overwrite a change of another node that arrives first.
  const isConditional = call.operation === 'patch' || call.operation === 'replace';
  const input = isConditional ? requireConfiguration(patchset, cib) : patchset;
  return { ok: true, call: { operation: 'patch', input, ...(call.force && { force: true }) } };
}

function refuseByLimit(cib: XmlElement, call: CibCall, writer: Writer): CibFailure | undefined {
  if (!isLimited(cib, writer.user, writer.now)) return undefined;
  // Any refusal is final. After a write of another node, the call could succeed, and no peer would check its permission.
  const outcome = performCall(cib, call, NO_VALIDATION, writer);
  return outcome.ok ? undefined : outcome;
}

/** Suppose that root loads the output of a monitoring account. With `******` as its password, the fence device fails when it is needed. */
function refuseMask(cib: XmlElement, call: CibCall): CibFailure | undefined {
  const hasMask = ({ attributes }: XmlElement): boolean =>
    attributes.some(text => text.includes(HIDDEN_VALUE));
  if (call.input === undefined || ![...walk(call.input)].some(hasMask)) return undefined;

  const outcome = performCall(cib, call, NO_VALIDATION);
  const place = outcome.ok ? findNewMask({ before: cib, after: outcome.cib }) : undefined;
  return place === undefined
    ? undefined
    : { ok: false, refusal: 'invalid', message: formatMaskRefusal(place) };
}
