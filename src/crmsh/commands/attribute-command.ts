import { failWith } from '../../core/base/failure.ts';
import { resolveNodeNameInCib } from '../../core/cib/cluster-nodes.ts';
import { addNodeEntries } from '../../core/cib/node-entries.ts';
import { findUrlCheckMistake } from '../../core/crm-language/check-url-checks.ts';
import { getAttributeValue, setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { isResource, listObjects } from '../../core/crm-language/objects.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { changeConfiguration } from '../cib/commit.ts';
import { listNodes, listResources } from '../cib/list-ids.ts';
import type { Command } from '../session/command.ts';
import type { Session } from '../session/session.ts';

interface AttributeCommandOptions {
  readonly target: 'node' | 'resource';
  /** Name of the XML element with the attributes: `meta_attributes`, `instance_attributes` or `utilization`. */
  readonly set: string;
  /** Pacemaker's term for such an attribute, for messages. */
  readonly term: string;
}

/** Creates a command that shows, sets and deletes attributes in one kind of attribute set. */
export function createAttributeCommand({ target, set, term }: AttributeCommandOptions): Command {
  const usage = `${target === 'node' ? 'NODE' : 'RSC'} {set NAME VALUE | delete NAME | show NAME}`;
  const addEntry = (cib: XmlElement, id: string) => (target === 'node' ? addNodeEntries(cib, [id]) : cib);
  const findTarget = (cib: XmlElement, id: string) =>
    listObjects(cib).find(object =>
      target === 'node'
        ? object.kind === 'node' && object.id === resolveNodeNameInCib(cib, id)
        : isResource(object.kind) && object.id === id,
    );

  async function printValue(session: Session, id: string, name: string): Promise<boolean> {
    const cib = await session.queryCib();
    if (cib === undefined) return false;
    const object = findTarget(addEntry(cib, id), id);
    if (object === undefined) return session.error(`${target} ${id} does not exist`);
    const value = getAttributeValue(object.element, set, name);
    if (value === undefined) return session.error(`${target} ${id} has no ${term} ${name}`);
    session.writeLine(value);
    return true;
  }

  return {
    usage,
    summary: `show, set or delete a ${term} of a ${target}`,
    effect: 'none',
    hasPlan: true,
    disturbsProcedures: false,
    run: async (session, { words }) => {
      const [command, id, action, name, value] = words;
      const isSet = action === 'set' && value !== undefined;
      const isDelete = action === 'delete' || action === 'unset';
      if (id === undefined || name === undefined || !(isSet || isDelete || action === 'show')) {
        return session.error(`usage: ${command} ${usage}`);
      }
      if (action === 'show') return printValue(session, id, name);
      return changeConfiguration(session, async present => {
        const cib = addEntry(present, id);
        const object = findTarget(cib, id);
        if (object === undefined) return failWith(`${target} ${id} does not exist`);
        const mistake = isSet && set === 'meta_attributes' && findUrlCheckMistake({ object, name, value });
        if (mistake) return failWith(`${id}: ${mistake}`);
        const location = { kind: object.kind, object: object.id, set, name };
        const after = setAttributeValue(cib, location, isSet ? value : undefined);
        if (target === 'resource') {
          const { warnAboutChange } = await import('../agents/check.ts');
          await warnAboutChange(session, { before: cib, after });
        }
        return { cib: after };
      });
    },
    complete: (session, words) => {
      if (words.length === 1) return target === 'node' ? listNodes(session) : listResources(session);
      return words.length === 2 ? ['set', 'delete', 'show'] : [];
    },
  };
}
