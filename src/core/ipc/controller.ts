/** The services `crmd` and `pacemakerd`. Both acknowledge a request, and send the result as an event. */
import type { ClientReply, ControllerRequest } from '../messages/client.ts';
import { isSameNodeName } from '../model/names.ts';
import { FEATURE_SET } from '../model/version.ts';
import { attribute, child, element, idOf, type XmlElement } from '../xml/element.ts';
import {
  type Answer,
  acknowledgement,
  type Context,
  type Exchange,
  finish,
  precede,
  readNumber,
  readText,
  request,
  type Unchecked,
  unwrap,
  wrap,
} from './exchange.ts';

export const translateControllerMessage = (message: XmlElement, context: Context): Exchange =>
  precede([acknowledgement('pending')], performTask(message, context));

function performTask(message: XmlElement, context: Context): Exchange {
  const task = attribute(message, 'crm_task');
  const data = unwrap(message, 'crm_xml');
  const node = readText(data, 'on_node');
  const resource = readText(data && child(data, 'primitive'), 'id');
  const confirm = (answer: string) => () => finish(createReply(message, { task: answer }));
  switch (task) {
    case 'hello':
      return finish();
    case 'node-info':
      return withCluster(cluster => {
        const description = describeNode(message, cluster, context);
        return finish(createReply(message, { from: attribute(cluster, 'node'), data: description }));
      });
    case 'list-nodes':
      return withCluster(cluster => finish(createReply(message, { data: listNodes(cluster) })));
    case 'ping':
      return withCluster(cluster => ping(message, cluster));
    case 'probe_again':
      return perform({ kind: 'controller', operation: 'refresh', node }, confirm(task));
    case 'lrm_delete':
      // Without one of them, `refresh` would delete all histories.
      if (node === undefined || resource === undefined) return fail('lrm_delete needs a resource and a node');
      return perform({ kind: 'controller', operation: 'refresh', resource, node }, confirm('lrm_invoke'));
    case 'lrm_fail':
      return perform({ kind: 'controller', operation: 'fail', resource, node }, confirm('lrm_invoke'));
    case 'rm_node_cache':
      return withCluster(cluster => {
        const name = attribute(message, 'uname') ?? readText(findNode(message, cluster), 'name');
        return perform({ kind: 'controller', operation: 'remove-node', node: name }, () => finish());
      });
    default:
      return fail(`the controller has no task ${task}`);
  }
}

const fail = (reason: string): Exchange => finish({ kind: 'close', reason });

const perform = (body: Unchecked<ControllerRequest>, resume: (output: XmlElement) => Exchange): Exchange =>
  request(body, (reply: ClientReply) =>
    reply.ok ? resume(reply.output ?? element('none')) : fail(`${body.operation} failed: ${reply.message}`),
  );

const withCluster = (resume: (cluster: XmlElement) => Exchange): Exchange =>
  perform({ kind: 'controller', operation: 'members' }, resume);

const findNode = (message: XmlElement, cluster: XmlElement): XmlElement | undefined =>
  cluster.children.find(
    node =>
      idOf(node) === idOf(message) || isSameNodeName(attribute(node, 'name'), attribute(message, 'uname')),
  );

/** A tool on a remote node gets the name of its node from this answer. */
function describeNode(message: XmlElement, cluster: XmlElement, { remoteNode }: Context): XmlElement {
  const header = { crm_subsystem: 'crmd', 'have-quorum': attribute(cluster, 'quorate') };
  const name = attribute(message, 'uname') ?? remoteNode;
  if ((readNumber(message, 'id') ?? 0) <= 0 && isSameNodeName(name, remoteNode))
    return element('node', {
      ...header,
      id: remoteNode,
      uname: remoteNode,
      crmd: 'member',
      remote_node: true,
    });
  const node = findNode(message, cluster);
  if (node === undefined) return element('node', header);
  const [id, uname, crmd] = ['id', 'name', 'state'].map(key => attribute(node, key));
  return element('node', { ...header, id, uname, crmd, remote_node: false });
}

function listNodes(cluster: XmlElement): XmlElement {
  const nodes = cluster.children.map(node =>
    element('node', { id: idOf(node), uname: attribute(node, 'name'), in_ccm: attribute(node, 'state') }),
  );
  return element('nodes', {}, nodes);
}

function ping(message: XmlElement, cluster: XmlElement): Exchange {
  const isForDc = attribute(message, 'crm_sys_to') === 'dc';
  const node = isForDc ? attribute(cluster, 'dc') : attribute(message, 'crm_host_to');
  if (isForDc && node === undefined) return fail('there is no DC');
  return perform({ kind: 'controller', operation: 'ping', node }, controller => {
    const data = element('ping_response', {
      crm_subsystem: isForDc ? 'dc' : 'crmd',
      crmd_state: attribute(controller, 'state'),
      result: 'ok',
    });
    return finish(createReply(message, { from: attribute(controller, 'node'), data }));
  });
}

/** States of `pacemakerd` in the answer to a ping. */
export type DaemonState = 'wait_for_ping' | 'running' | 'shutdown_complete';

/** The service `pacemakerd`. */
export function answerDaemonPing(message: XmlElement, state: DaemonState, { now }: Context): Exchange {
  if (attribute(message, 'crm_task') !== 'ping') return finish(acknowledgement('invalid'));
  const data = element('ping_response', {
    crm_subsystem: 'pacemakerd',
    pacemakerd_state: state,
    'crm-timestamp': Math.floor(now / 1000),
    result: 'ok',
  });
  return finish(acknowledgement('pending'), createReply(message, { data }));
}

interface Reply {
  /** Default: that of the request. */
  readonly task?: string;
  readonly from?: string | undefined;
  readonly data?: XmlElement;
}

function createReply(message: XmlElement, { task, from, data }: Reply): Answer {
  const header = {
    t: 'crmd',
    subt: 'response',
    version: FEATURE_SET,
    reference: attribute(message, 'reference'),
    crm_task: task ?? attribute(message, 'crm_task'),
    crm_sys_to: attribute(message, 'crm_sys_from'),
    crm_sys_from: attribute(message, 'crm_sys_to'),
    src: from,
  };
  return { kind: 'event', body: element('create_reply_adv', header, wrap('crm_xml', data)) };
}
