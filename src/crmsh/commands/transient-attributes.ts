/** Transient attributes of nodes. The attribute manager has them; a CIB file, a shadow CIB and a plan have them in their status. */
import { parsePattern } from '../../core/base/pattern.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { isSameNodeName, nodeName } from '../../core/model/names.ts';
import { attribute, child, element, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { admitCommand } from '../cib/admit.ts';
import { runTool } from '../cib/tool.ts';
import type { Session } from '../session/session.ts';

/** `undefined` deletes the attribute. */
export async function setTransientAttribute(
  session: Session,
  { node, name }: { readonly node: string; readonly name: string },
  value: string | undefined,
): Promise<boolean> {
  const args = [
    '--name',
    name,
    '--node',
    node,
    ...(value === undefined ? ['--delete'] : ['--update', value]),
  ];
  if (!(await admitCommand(session, copy => setTransientAttribute(copy, { node, name }, value))))
    return false;
  if (!session.usesCibFile) return runTool(session, 'attrd_updater', args);
  if (session.shadow !== undefined)
    session.warn(`${name} is in the status of the shadow CIB, which "cib commit" does not copy`);
  return (
    (await addNodeState(session, node)) &&
    runTool(session, 'crm_attribute', ['--quiet', '--lifetime', 'reboot', ...args])
  );
}

/** A new shadow CIB has an empty status. */
async function addNodeState(session: Session, name: string): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  if (findNodeState(cib, name) !== undefined) return true;
  const node = sectionOf(cib, 'nodes')?.children.find(entry =>
    isSameNodeName(attribute(entry, 'uname') ?? '', name),
  );
  if (node === undefined) return session.error(`node ${name} does not exist`);
  const input = element('node_state', { id: idOf(node), uname: attribute(node, 'uname') });
  const reply = await session.request({ kind: 'cib', operation: 'create', section: 'status', input });
  return reply.ok || session.error(reply.message);
}

const findNodeState = (cib: XmlElement, name: string): XmlElement | undefined =>
  child(cib, 'status')?.children.find(entry => isSameNodeName(attribute(entry, 'uname') ?? '', name));

/** Deletes the attributes whose names match a regular expression. Returns the reason of a failure. */
export async function deleteTransientAttributes(
  session: Session,
  node: string,
  pattern: string,
): Promise<string | undefined> {
  if (!session.usesCibFile) {
    const reply = await session.request({
      kind: 'attribute',
      operation: 'delete',
      pattern,
      node: nodeName(node),
    });
    return reply.ok ? undefined : reply.message;
  }
  const cib = await session.queryCib();
  const state = cib && findNodeState(cib, node);
  const attributes = state && child(state, 'transient_attributes');
  for (const pair of attributes === undefined ? [] : walk(attributes)) {
    if (pair.name !== 'nvpair' || !parsePattern(pattern)?.test(attribute(pair, 'name') ?? '')) continue;
    const input = element('nvpair', { id: idOf(pair) });
    const reply = await session.request({ kind: 'cib', operation: 'delete', section: 'status', input });
    if (!reply.ok) return reply.message;
  }
  return undefined;
}
