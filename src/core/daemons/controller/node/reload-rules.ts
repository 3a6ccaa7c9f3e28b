/** Reads from the metadata of an agent which parameters can change without a restart, and which are private. */

import { DEFAULT_PRIVATE_PARAMETERS } from '../../../cib/operation-digests.ts';
import { parseBoolean } from '../../../model/boolean.ts';
import type { ReloadRules } from '../../../operation-history/format-record.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../../../xml/element.ts';
import { parseXml } from '../../../xml/parse.ts';

/**
 * The version of the OCF standard decides, because the action `reload` has changed its meaning:
 *
 * | version | action that applies new parameters | for the parameters that are |
 * | ------- | ---------------------------------- | --------------------------- |
 * | 1.0     | `reload`                           | not `unique`                |
 * | 1.1     | `reload-agent`                     | `reloadable`                |
 *
 * Since 1.1, `reload` makes the service read its own files again, and the cluster never calls it.
 */
export function parseReloadRules(metadata: string, standard: string): ReloadRules {
  const document = parseXml(metadata);
  if (!document.ok) return { private: [] };

  const { root } = document;
  const parameters = listChildren(root, 'parameters', 'parameter');
  const privateNames = listPrivateNames(parameters);

  const action = isAtLeastOcf11(root) ? 'reload-agent' : 'reload';
  const hasAction = listNames(listChildren(root, 'actions', 'action')).includes(action);
  if (standard !== 'ocf' || !hasAction) return { private: privateNames };
  const needsRestart = (parameter: XmlElement): boolean =>
    action === 'reload' ? isMarked(parameter, 'unique') : !isMarked(parameter, 'reloadable');
  return { reload: { action, restart: listNames(parameters.filter(needsRestart)) }, private: privateNames };
}

function isAtLeastOcf11(root: XmlElement): boolean {
  const [, major = 0, minor = 0] = /^\s*(\d+)(?:\.(\d+))?/.exec(child(root, 'version')?.text ?? '') ?? [];
  return Number(major) > 1 || (Number(major) === 1 && Number(minor) >= 1);
}

/** Most agents are older than the mark `private`. */
function listPrivateNames(parameters: readonly XmlElement[]): readonly string[] {
  const marked = listNames(parameters.filter(parameter => isMarked(parameter, 'private')));
  return marked.length > 0
    ? marked
    : listNames(parameters).filter(name => DEFAULT_PRIVATE_PARAMETERS.includes(name));
}

const isMarked = (parameter: XmlElement, mark: string): boolean =>
  parseBoolean(attribute(parameter, mark)) === true;

const listNames = (elements: readonly XmlElement[]): readonly string[] =>
  elements.flatMap(element => attribute(element, 'name') ?? []);

function listChildren(root: XmlElement, listName: string, name: string): readonly XmlElement[] {
  const list = child(root, listName);
  return list === undefined ? [] : childrenNamed(list, name);
}
