/** The constraint that keeps a database stopped while a person restores one node. Unlike a target role, "resource start" does not end it. */
import { sectionOf } from '../cib/sections.ts';
import { attribute, element, idOf, type XmlElement } from '../xml/element.ts';

export const nameRestoreBan = (clone: string, node: string): string => `cli-restore-${clone}-on-${node}`;

export function createRestoreBan(clone: string, node: string): XmlElement {
  const id = nameRestoreBan(clone, node);
  return element('rsc_location', { id, rsc: clone }, [
    element('rule', { id: `${id}.rule`, score: '-INFINITY' }, [
      element('expression', { id: `${id}.all`, attribute: '#uname', operation: 'defined' }),
    ]),
  ]);
}

/** The node of the unfinished restore. */
export function findRestoredNode(cib: XmlElement, clone: string): string | undefined {
  const prefix = nameRestoreBan(clone, '');
  const ban = sectionOf(cib, 'constraints')?.children.find(
    constraint => attribute(constraint, 'rsc') === clone && idOf(constraint)?.startsWith(prefix),
  );
  return ban && idOf(ban)?.slice(prefix.length);
}

/** The command line of a script for this database. */
export const formatScript = (script: string, clone: string, values: string): string =>
  `crm script run ${script}${clone === 'postgresql' ? '' : ` id=${clone}`} ${values}`;

export const formatFinish = (clone: string, node: string): string =>
  formatScript('postgresql-restore', clone, `primary=${node} step=finish`);
