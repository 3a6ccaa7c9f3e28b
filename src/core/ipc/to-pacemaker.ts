/** The other direction: requests of our tools on a remote node, as messages for a cluster that runs Pacemaker. */
import { lookUp } from '../base/table.ts';
import { type CibOperation, REFUSAL_TEXTS } from '../cib/call.ts';
import { CONDITION } from '../cib/patchset/apply.ts';
import type {
  AttributeRequest,
  CibRequest,
  ClientReply,
  ClientRequest,
  Refusal,
} from '../messages/client.ts';
import { isSameNodeName } from '../model/names.ts';
import { FEATURE_SET } from '../model/version.ts';
import { type AttributeValues, attribute, element, idOf, type XmlElement } from '../xml/element.ts';
import { CIB_OPERATIONS, CIB_OPTIONS } from './cib.ts';
import { ERROR_NUMBERS, readNumber, readText, refusal, SYNCHRONOUS, unwrap, wrap } from './exchange.ts';
import { FENCING_FIELDS, FENCING_STATES } from './fencer.ts';

/** One message on a channel of its own. */
export interface PacemakerCall {
  readonly service: string;
  readonly body: XmlElement;
  readonly answeredBy: 'response' | 'event';
  readonly resume: (answer: XmlElement) => PacemakerStep;
}

export type PacemakerStep = PacemakerCall | { readonly reply: ClientReply };

const UNSUPPORTED: PacemakerStep = {
  reply: refusal('failed', 'The cluster runs Pacemaker: run this command on a cluster node'),
};

const succeed = (output?: XmlElement): PacemakerStep => ({ reply: { ok: true, ...(output && { output }) } });

export function translateForPacemaker(request: ClientRequest): PacemakerStep {
  switch (request.kind) {
    case 'cib':
      return callCib(request, reply => ({ reply }));
    case 'attribute':
      return request.operation === 'query' ? queryAttribute(request) : changeAttribute(request);
    case 'controller':
      return ['who-am-i', 'members', 'quorum', 'dc'].includes(request.operation)
        ? describeCluster()
        : UNSUPPORTED;
    case 'fencer':
      return request.operation === 'history' ? queryFencings(request.target) : UNSUPPORTED;
    default:
      return UNSUPPORTED;
  }
}

function callCib(request: CibRequest, resume: (reply: ClientReply) => PacemakerStep): PacemakerStep {
  const { section, xpath, input } = request;
  // Pacemaker would ignore the condition of `requireConfiguration`.
  if (request.operation === 'patch' && readText(input, CONDITION) !== undefined) return UNSUPPORTED;
  const operation: CibOperation = request.operation === 'delete-all' ? 'delete' : request.operation;
  const options =
    SYNCHRONOUS |
    (xpath === undefined ? 0 : CIB_OPTIONS.xpath) |
    (request.operation === 'delete-all' ? CIB_OPTIONS.multiple : 0) |
    (request.allowCreate ? CIB_OPTIONS.allowCreate : 0) |
    (request.noChildren ? CIB_OPTIONS.noChildren : 0);
  const header = {
    t: 'cib',
    cib_clientname: 'pacemaker-remoted',
    cib_op: Object.keys(CIB_OPERATIONS).find(name => CIB_OPERATIONS[name] === operation),
    cib_section: xpath ?? section,
    cib_callid: 1,
    cib_callopt: options,
  };
  const body = element('cib_command', header, wrap('cib_calldata', input));
  return { service: 'cib_rw', body, answeredBy: 'response', resume: answer => resume(readCibReply(answer)) };
}

function readCibReply(answer: XmlElement): ClientReply {
  const code = readNumber(answer, 'cib_rc');
  const output = unwrap(answer, 'cib_calldata');
  if (code === 0) return { ok: true, ...(output && { output }) };
  const reason =
    (Object.keys(ERROR_NUMBERS) as Refusal[]).find(name => -ERROR_NUMBERS[name] === code) ?? 'failed';
  return refusal(reason, lookUp(REFUSAL_TEXTS, reason) ?? `Pacemaker has answered with the error ${code}`);
}

const callAttributes = (attributes: AttributeValues, resume: PacemakerCall['resume']): PacemakerCall => ({
  service: 'attrd',
  body: element('create_attrd_op', { t: 'attrd', src: 'pacemaker-remoted', ...attributes }),
  answeredBy: 'response',
  resume,
});

/** The message must state whether the node is a remote one: any that the cluster does not list. */
function changeAttribute(request: AttributeRequest): PacemakerStep {
  const { operation, name, pattern, value, node, dampening, set, utilization } = request;
  if (operation === 'refresh') return callAttributes({ task: operation }, () => succeed());
  if (node === 'all' || utilization === true) return UNSUPPORTED;
  return callController('list-nodes', nodes =>
    callAttributes(
      {
        task: operation === 'delete' ? 'update' : operation,
        attr_name: name,
        attr_regex: pattern,
        attr_value: operation === 'delete' ? undefined : value,
        attr_host: node,
        attr_dampening: dampening === undefined ? undefined : `${dampening}ms`,
        attr_set: set,
        attr_is_remote: Number(
          !nodes.children.some(entry => isSameNodeName(attribute(entry, 'uname'), node)),
        ),
        attr_is_private: Number(request.private === true),
      },
      () => succeed(),
    ),
  );
}

function queryAttribute({ name, node }: AttributeRequest): PacemakerStep {
  if (name === undefined) return UNSUPPORTED;
  const query = (host: string | undefined) =>
    callAttributes({ task: 'query', attr_name: name, attr_host: host }, answer => {
      if (attribute(answer, 'attr_name') === undefined)
        return { reply: refusal('no-such-object', `attribute '${name}' has no value`) };
      const values = answer.children.map(entry =>
        element('attribute', {
          name,
          value: attribute(entry, 'attr_value'),
          host: attribute(entry, 'attr_host'),
        }),
      );
      return succeed(element('attributes', {}, values));
    });
  if (node !== undefined) return query(node === 'all' ? undefined : node);
  return callController('node-info', local => query(attribute(local, 'uname')));
}

function callController(task: string, resume: PacemakerCall['resume']): PacemakerCall {
  const header = {
    t: 'crmd',
    subt: 'request',
    version: FEATURE_SET,
    reference: `${task}-remoted`,
    crm_task: task,
  };
  return {
    service: 'crmd',
    body: element('create_request_adv', { ...header, crm_sys_to: 'crmd', crm_sys_from: 'pacemaker-remoted' }),
    answeredBy: 'event',
    resume: answer => resume(unwrap(answer, 'crm_xml') ?? element('none')),
  };
}

const describeCluster = (): PacemakerStep =>
  callController('node-info', local =>
    callController('list-nodes', ({ children }) =>
      callCib({ kind: 'cib', operation: 'query', noChildren: true }, root => {
        const dc = children.find(node => idOf(node) === readText(root.output, 'dc-uuid'));
        const nodes = children.map(node =>
          element('node', {
            id: idOf(node),
            name: attribute(node, 'uname'),
            state: attribute(node, 'in_ccm'),
          }),
        );
        const [node, id, quorate] = ['uname', 'id', 'have-quorum'].map(name => attribute(local, name));
        return succeed(element('controller', { node, id, dc: readText(dc, 'uname'), quorate }, nodes));
      }),
    ),
  );

function queryFencings(target: string | undefined): PacemakerStep {
  const header = { t: 'stonith-ng', st_op: 'st_fence_history', st_callid: 1, st_callopt: SYNCHRONOUS };
  const data = target === undefined ? undefined : element('history', { st_target: target });
  return {
    service: 'stonith-ng',
    body: element('stonith_command', header, wrap('st_calldata', data)),
    answeredBy: 'response',
    resume: answer =>
      succeed(element('fence_history', {}, (unwrap(answer, 'st_calldata')?.children ?? []).map(readFencing))),
  };
}

function readFencing(entry: XmlElement): XmlElement {
  const state = readNumber(entry, 'st_state');
  const fields = Object.entries(FENCING_FIELDS).map(([theirs, ours]) => [ours, attribute(entry, theirs)]);
  return element('fence_event', {
    status: (['success', 'failed'] as const).find(name => FENCING_STATES[name] === state) ?? 'pending',
    ...Object.fromEntries(fields),
    completed: attribute(entry, 'st_date'),
    'exit-reason': attribute(entry, 'exit-reason'),
  });
}
