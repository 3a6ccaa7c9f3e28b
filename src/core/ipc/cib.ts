/** The services `cib_ro` and `cib_rw`. */
import { lookUp } from '../base/table.ts';
import type { CibCall, CibOperation } from '../cib/call.ts';
import { requireConfiguration } from '../cib/patchset/apply.ts';
import { createPatchset } from '../cib/patchset/create.ts';
import { performCall, selectMatches } from '../cib/perform-call.ts';
import { NEWEST_SCHEMA, SCHEMAS } from '../cib/schema/versions.ts';
import { versionOf } from '../cib/version.ts';
import type { ClientReply } from '../messages/client.ts';
import { findPath, updateElementAt } from '../xml/edit.ts';
import { attribute, element, withAttribute, withAttributes, type XmlElement } from '../xml/element.ts';
import { formatElementPath } from '../xml/select.ts';
import {
  type Answer,
  acknowledgement,
  answerCall,
  type Context,
  type Exchange,
  finish,
  type Resume,
  readNumber,
  refusal,
  request,
  resultCodeOf,
  unwrap,
  wrap,
} from './exchange.ts';

/** Bits of `cib_callopt`. */
export const CIB_OPTIONS = {
  xpath: 0x2,
  multiple: 0x4,
  allowCreate: 0x8,
  noChildren: 0x20,
  pathsOnly: 0x40,
  dryRun: 0x200,
} as const;

export const CIB_OPERATIONS: Readonly<Record<string, CibOperation>> = {
  cib_query: 'query',
  cib_create: 'create',
  cib_modify: 'modify',
  cib_replace: 'replace',
  cib_delete: 'delete',
  cib_erase: 'erase',
  cib_bump: 'bump',
  cib_upgrade: 'upgrade',
  cib_apply_diff: 'patch',
};

export const CIB_NOTIFICATION = 'cib_diff_notify';

export function translateCibMessage(
  message: XmlElement,
  context: Context,
  access: 'read' | 'write',
): Exchange {
  const operation = attribute(message, 'cib_op');
  const options = readOptions(message);
  const answer: Resume = reply => finish(createReply(message, reply, context));
  switch (operation) {
    case 'register':
      return finish({
        kind: 'response',
        body: element('reply', { cib_op: operation, cib_clientid: context.id }),
      });
    case 'cib_notify':
      return subscribe(message);
    case 'noop':
      return answer({ ok: true });
    case undefined:
      return finish(acknowledgement('invalid'));
  }
  if (access === 'read' && operation !== 'cib_query') return answer(refusal('denied', 'cib_ro is read-only'));
  if (operation === 'cib_commit_transact' && !(options & CIB_OPTIONS.dryRun))
    return commitTransaction(unwrap(message, 'cib_calldata')?.children ?? [], answer, MAX_ATTEMPTS);
  const call = readCall(message);
  if (call === undefined)
    return answer(refusal('unsupported', `the CIB manager has no operation ${operation}`));
  if (call.operation === 'query' && call.xpath !== undefined && options & CIB_OPTIONS.pathsOnly)
    return queryPaths(call.xpath, answer);
  return performWithSchema(call, answer);
}

const readOptions = (message: XmlElement): number => readNumber(message, 'cib_callopt') ?? 0;

/** `undefined` for an operation that is not supported. */
function readCall(message: XmlElement): CibCall | undefined {
  const options = readOptions(message);
  const operation = lookUp(CIB_OPERATIONS, attribute(message, 'cib_op') ?? '');
  if (operation === undefined || (operation !== 'query' && options & CIB_OPTIONS.dryRun)) return undefined;
  const [section, input] = [attribute(message, 'cib_section'), unwrap(message, 'cib_calldata')];
  return {
    operation: operation === 'delete' && options & CIB_OPTIONS.multiple ? 'delete-all' : operation,
    ...(options & CIB_OPTIONS.xpath ? { xpath: section ?? '' } : {}),
    ...(options & CIB_OPTIONS.xpath || section === undefined || section === 'all' ? {} : { section }),
    ...(input === undefined ? {} : { input }),
    ...(options & CIB_OPTIONS.noChildren ? { noChildren: true } : {}),
    ...(options & CIB_OPTIONS.allowCreate ? { allowCreate: true } : {}),
  };
}

function createReply(message: XmlElement, reply: ClientReply, { id }: Context): Answer {
  const options = readOptions(message);
  const header = {
    t: 'cib',
    cib_op: attribute(message, 'cib_op'),
    cib_callid: attribute(message, 'cib_callid'),
    cib_clientid: id,
    cib_callopt: options,
    cib_rc: resultCodeOf(reply),
  };
  const output = reply.output && hideNewSchema(reply.output);
  return answerCall(options, element('cib-reply', header, wrap('cib_calldata', output)));
}

const SCHEMA = 'validate-with';

/** Pacemaker's tools refuse a CIB whose schema is newer than their own, but accept `none`. */
function hideNewSchema(output: XmlElement): XmlElement {
  const isNew = SCHEMAS.indexOf(attribute(output, SCHEMA) ?? '') > SCHEMAS.indexOf(NEWEST_SCHEMA);
  return output.name === 'cib' && isNew ? withAttribute(output, SCHEMA, 'none') : output;
}

/** A tool that writes back the result of its query must not switch the validation off: see `hideNewSchema`. */
function performWithSchema(call: CibCall, answer: Resume): Exchange {
  const { input } = call;
  const path = input && findPath(input, part => part.name === 'cib' && attribute(part, SCHEMA) === 'none');
  if (input === undefined || path === undefined) return request({ kind: 'cib', ...call }, answer);
  return request({ kind: 'cib', operation: 'query', noChildren: true }, reply => {
    if (!reply.ok || reply.output === undefined) return answer(reply);
    const schema = attribute(reply.output, SCHEMA);
    const restored = updateElementAt(input, path, root => withAttribute(root, SCHEMA, schema));
    return request({ kind: 'cib', ...call, input: restored }, answer);
  });
}

const withCib = (answer: Resume, resume: (cib: XmlElement) => Exchange): Exchange =>
  request({ kind: 'cib', operation: 'query' }, reply =>
    reply.ok && reply.output !== undefined ? resume(reply.output) : answer(reply),
  );

const queryPaths = (xpath: string, answer: Resume): Exchange =>
  withCib(answer, cib => {
    const matches = selectMatches(cib, xpath);
    if ('refusal' in matches) return answer(matches);
    const paths = matches.map(({ path }) =>
      element('xpath-query-path', { id: formatElementPath(cib, path) }),
    );
    if (paths.length === 0) return answer(refusal('no-such-object', 'no element matches'));
    return answer({ ok: true, output: element('xpath-query', {}, paths) });
  });

const MAX_ATTEMPTS = 5;
/** Each call takes time in proportion to the CIB. */
const MAX_TRANSACTION_CALLS = 500;

/** Performs all calls on a copy, and sends the difference: so all take effect, or none. */
function commitTransaction(messages: readonly XmlElement[], answer: Resume, attempts: number): Exchange {
  if (messages.length > MAX_TRANSACTION_CALLS)
    return answer(refusal('invalid', `a transaction can have ${MAX_TRANSACTION_CALLS} calls`));
  return withCib(answer, cib => {
    let changed = cib;
    for (const message of messages) {
      const call = readCall(message);
      if (call === undefined) return answer(refusal('unsupported', 'a transaction has an unknown operation'));
      const outcome = performCall(changed, call, { validate: () => [] });
      if (!outcome.ok) return answer(outcome);
      changed = outcome.cib;
    }
    const { epoch, numUpdates } = versionOf(cib);
    const header = { epoch, num_updates: numUpdates, [SCHEMA]: attribute(cib, SCHEMA) };
    const patchset = createPatchset(cib, withAttributes(changed, header), { withoutVersions: true });
    if (patchset === undefined) return answer({ ok: true });
    return request({ kind: 'cib', operation: 'patch', input: requireConfiguration(patchset, cib) }, reply =>
      !reply.ok && reply.refusal === 'old-data' && attempts > 1
        ? commitTransaction(messages, answer, attempts - 1)
        : answer(reply),
    );
  });
}

function subscribe(message: XmlElement): Exchange {
  if (attribute(message, 'cib_notify_type') !== CIB_NOTIFICATION) return finish(acknowledgement('ok'));
  const isActive = attribute(message, 'cib_notify_activate') !== '0';
  return request({ kind: 'subscribe', topics: isActive ? ['cib'] : [] }, () =>
    finish({ kind: 'subscription', name: CIB_NOTIFICATION, isActive }, acknowledgement('ok')),
  );
}

/** Its source is newer than any CIB. */
const PATCHSET_OF_THE_FUTURE = element('diff', { format: 2 }, [
  element('version', {}, [
    element('source', { admin_epoch: 2 ** 31 - 2 }),
    element('target', { admin_epoch: 2 ** 31 - 1 }),
  ]),
]);

/**
 * Makes the client read the CIB again: ACLs can hide a part of the real patchset. `crm_mon` does that only after a patchset
 * that it cannot apply. `sbd`, the only client on a cluster node, needs none, and would log each.
 */
export function formatCibEvent({ remoteNode }: Pick<Context, 'remoteNode'>): Answer {
  const header = { t: 'cib_notify', subt: CIB_NOTIFICATION, cib_op: 'cib_apply_diff', cib_rc: 0 };
  const patchset = remoteNode === undefined ? undefined : PATCHSET_OF_THE_FUTURE;
  return { kind: 'event', body: element('notify', header, wrap('cib_update_result', patchset)) };
}
