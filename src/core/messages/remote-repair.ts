/**
 * Pacemaker 2.1 stops escaping a value at its first character outside ASCII. So a message is no XML if such a value continues
 * with `<`, `&` or a quote, as the output of many agents does. Closing the connection would fence the node.
 */
import { lookUp } from '../base/table.ts';
import { element, type XmlElement } from '../xml/element.ts';

/** Pacemaker writes these attributes after all numbers and names, in this order. */
const REASON = ' lrmd_rsc_exit_reason="';
const OUTPUT = ' lrmd_rsc_output="';
const END = ' lrmd_remote_msg_id="0" lrmd_remote_msg_type="notify"';

const ENTITIES: Readonly<Record<string, string>> = { lt: '<', gt: '>', quot: '"', apos: "'", amp: '&' };

/** The root element of a result or of a tool's request, without its children. */
export function repairMessage(text: string): XmlElement | undefined {
  const [start, name] = /^<(lrmd_notify|lrmd_ipc_proxy)(?= )/.exec(text) ?? [];
  const end = text.indexOf(END);
  if (start === undefined || name === undefined || end === -1) return undefined;
  const [beforeOutput, output] = splitLastValue(text.slice(start.length, end), OUTPUT);
  const [plain, reason] = splitLastValue(beforeOutput, REASON);
  const pairs = [...plain.matchAll(/ (lrmd_\w{1,40})="([^"]*)"/gy)];
  return element(name, {
    ...Object.fromEntries(pairs.map(([, key, value = '']) => [key, unescapeValue(value)]).reverse()),
    lrmd_rsc_exit_reason: reason,
    lrmd_rsc_output: output,
    lrmd_remote_msg_type: 'notify',
  });
}

/** Splits attributes into those before `opening`, and the value that continues to their end. */
function splitLastValue(attributes: string, opening: string): readonly [string, string | undefined] {
  const start = attributes.indexOf(opening);
  if (start === -1) return [attributes, undefined];
  return [attributes.slice(0, start), unescapeValue(attributes.slice(start + opening.length, -1))];
}

function unescapeValue(value: string): string {
  const rawStart = value.search(/\P{ASCII}|$/u);
  const escaped = value.slice(0, rawStart);
  return (
    escaped.replace(/&(\w{2,4});/g, (entity, name) => lookUp(ENTITIES, name) ?? entity) +
    value.slice(rawStart)
  );
}
