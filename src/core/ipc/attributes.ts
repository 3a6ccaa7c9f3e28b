/** The service `attrd`. */

import { escapePattern } from '../base/text.ts';
import type { AttributeRequest, ClientReply } from '../messages/client.ts';
import { isTrue } from '../model/boolean.ts';
import { parseInterval, parseIntervalOrZero } from '../model/interval.ts';
import { attribute, element, type XmlElement } from '../xml/element.ts';
import {
  type Answer,
  acknowledgement,
  type Context,
  type Exchange,
  finish,
  listOutput,
  precede,
  request,
  type Unchecked,
} from './exchange.ts';

export function translateAttributeMessage(message: XmlElement, context: Context): Exchange {
  const task = attribute(message, 'task');
  switch (task) {
    case 'update':
    case 'update-both':
    case 'update-delay':
      return change(message, readUpdate(message, task, context));
    case 'clear-failure':
      return change(message, {
        kind: 'attribute',
        operation: 'delete',
        pattern: createFailurePattern(message),
        node: readNode(message, context) ?? 'all',
      });
    case 'refresh':
      return change(message, { kind: 'attribute', operation: 'refresh' });
    case 'query':
      return queryValues(message, context);
    // `crm_node --remove` also sends `rm_node_cache` to the controller, which deletes the attributes.
    case 'peer-remove':
      return finish(acknowledgement('ok'));
    default:
      return finish(acknowledgement('invalid'));
  }
}

function readNode(message: XmlElement, { remoteNode }: Context): string | undefined {
  const node = attribute(message, 'attr_host');
  return node === 'localhost' ? remoteNode : node;
}

function readUpdate(
  message: XmlElement,
  task: 'update' | 'update-both' | 'update-delay',
  context: Context,
): Unchecked<AttributeRequest> {
  const [name, value, delay] = ['name', 'value', 'dampening'].map(key => attribute(message, `attr_${key}`));
  return {
    kind: 'attribute',
    operation: value === undefined && task !== 'update-delay' ? 'delete' : task,
    name,
    pattern: name === undefined ? attribute(message, 'attr_regex') : undefined,
    value,
    node: readNode(message, context) ?? context.remoteNode,
    dampening: delay === undefined ? undefined : (parseInterval(delay) ?? Number.NaN),
    set: attribute(message, 'attr_set'),
    private: isTrue(attribute(message, 'attr_is_private')) || undefined,
    utilization: attribute(message, 'attr_set_type') === 'utilization' || undefined,
  };
}

/**
 * A tool waits only five seconds for the acknowledgement, and an update takes longer while the membership changes. So it is
 * acknowledged at once, as in Pacemaker, unless the tool has the option `--wait`.
 */
function change(message: XmlElement, body: Unchecked<AttributeRequest>): Exchange {
  const isAwaited = attribute(message, 'attr_sync_point') !== undefined;
  const exchange = request(body, reply => {
    if (reply.ok || reply.refusal === 'no-such-object') return finish(acknowledgement('ok'));
    const text = `${body.operation} of the attribute ${body.name ?? body.pattern ?? ''} failed: ${reply.message}`;
    return finish(isAwaited ? { kind: 'close', reason: text } : { kind: 'problem', text });
  });
  return isAwaited ? exchange : precede([acknowledgement('pending')], exchange);
}

function createFailurePattern(message: XmlElement): string {
  const [resource, operation] = [
    attribute(message, 'attr_resource'),
    attribute(message, 'attr_clear_operation'),
  ];
  const interval = parseIntervalOrZero(attribute(message, 'attr_clear_interval'));
  const suffix = operation === undefined ? '(#.+)?' : `#${escapePattern(operation)}_${interval}`;
  return `^(fail-count|last-failure)-${resource === undefined ? '.+' : escapePattern(resource)}${suffix}$`;
}

function queryValues(message: XmlElement, context: Context): Exchange {
  const name = attribute(message, 'attr_name');
  const node = readNode(message, context) ?? 'all';
  return request({ kind: 'attribute', operation: 'query', name, node }, reply =>
    finish(formatValues(name, reply)),
  );
}

/** An answer without the name means that the attribute does not exist. */
function formatValues(name: string | undefined, reply: ClientReply): Answer {
  const nodes = listOutput(reply).map(entry =>
    element('node', { attr_host: attribute(entry, 'host'), attr_value: attribute(entry, 'value') }),
  );
  const header = { t: 'attrd', subt: 'query', attr_name: reply.ok ? name : undefined };
  return { kind: 'response', body: element('attrd-reply', header, nodes) };
}
