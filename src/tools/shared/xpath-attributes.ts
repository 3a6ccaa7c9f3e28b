/**
 * Changes by an XPath that selects XML attributes or texts. The CIB manager takes the element around such a node for the match.
 * All nodes of a cluster must compute the same result for a request, whatever their release, so the tool resolves the XPath.
 */
import { requireConfiguration } from '../../core/cib/patchset/apply.ts';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import type { CibRequest } from '../../core/messages/client.ts';
import { removeElementsAt, updateElementAt } from '../../core/xml/edit.ts';
import { withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { type Match, select } from '../../core/xml/select.ts';
import type { Session } from './session.ts';
import { ToolError } from './tool.ts';

/** Only such an expression can select something other than elements and comments. */
const MAY_SELECT_OTHERS = /@|attribute\s*::|text\s*\(|node\s*\(/;

const isElementMatch = ({ attribute, isText }: Match): boolean => attribute === undefined && !isText;

/** Returns the request that has the meant effect. Nothing if the CIB stays as it is. */
export async function resolveAttributes(
  session: Session,
  request: CibRequest,
): Promise<CibRequest | undefined> {
  const { operation, xpath } = request;
  if (xpath === undefined || operation === 'query' || !MAY_SELECT_OTHERS.test(withoutPredicates(xpath)))
    return request;
  const cib = await session.queryCib();
  const selection = select(cib, xpath);
  // The CIB manager refuses it with the reason.
  if (!selection.ok && selection.isBeyondLimit) return request;
  const matches = selection.ok ? selection.matches.slice(0, operation === 'delete-all' ? undefined : 1) : [];
  const isDeletion = operation === 'delete' || operation === 'delete-all';
  // The user's ACLs may hide a match.
  if (isDeletion && matches.length === 0) return undefined;
  if (matches.length > 0 && matches.every(isElementMatch)) return request;
  if (matches.length === 0)
    throw new ToolError('no-such-object', 'Call failed: No such device or address', { bare: true });
  if (!isDeletion || matches.some(({ isText }) => isText))
    throw new ToolError(
      'usage',
      `--${operation} needs an XPath that selects ${isDeletion ? 'elements or attributes' : 'an element'}: ${xpath}`,
    );
  const patchset = createPatchset(cib, deleteMatches(cib, matches), { withoutVersions: true });
  return patchset && { kind: 'cib', operation: 'patch', input: requireConfiguration(patchset, cib) };
}

function withoutPredicates(xpath: string): string {
  let depth = 0;
  return xpath.replace(/'[^']*'|"[^"]*"|./gs, token => {
    if (token === '[') depth += 1;
    if (token === ']') depth -= 1;
    return depth > 0 ? '' : token;
  });
}

function deleteMatches(cib: XmlElement, matches: readonly Match[]): XmlElement {
  const withoutAttributes = matches.reduce(
    (root, { path, attribute }) =>
      attribute === undefined
        ? root
        : updateElementAt(root, path, xml => withAttribute(xml, attribute.name, undefined)),
    cib,
  );
  const paths = matches
    .filter(match => isElementMatch(match) && match.path.length > 0)
    .map(({ path }) => path);
  return paths.length === 0 ? withoutAttributes : removeElementsAt(withoutAttributes, paths);
}
