/**
 * The CIB for an account that may not write the resources: nothing in it depends on the value of a secret. It needs no status of the
 * cluster, and shares the unchanged branches, so `pacemakerd` can compute it for each query.
 */

import { memoize } from '../../base/memoize.ts';
import type { Instant } from '../../base/time.ts';
import { hasNodeAttributes } from '../../model/command-lines.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { HIDDEN_VALUE, hideEmbedded, hideForDisplay, hideRecipient, hideValue } from '../../model/secrets.ts';
import { isSameList } from '../../xml/edit.ts';
import {
  attribute,
  attributePairs,
  COMMENT,
  child,
  idOf,
  walk,
  withAttribute,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';
import { addHiddenKeys } from '../alert-failures.ts';
import type { RuleContext } from '../rules/context.ts';
import { hideOwnCommandLines } from './hide-command-lines.ts';
import { type CibUser, ROLE_USER_PREFIX } from './permissions.ts';
import { canWriteSection } from './write-access.ts';

/** A user who may configure resources can run programs as root, and so read their passwords. */
export function seesSecrets(cib: XmlElement, user: CibUser, now: Instant): boolean {
  // Besides a token, only the user of a remote node has no group. The agents there read the parameters of their resources.
  const isRemoteNode = !user.groups?.length && !user.name.startsWith(ROLE_USER_PREFIX);
  return isRemoteNode || canWriteSection(cib, 'resources', user, now);
}

/** With these digests of the devices that have unfenced a node, a guess of a password could be tested. */
const isUnfencingDigest = (name = ''): boolean => name.startsWith('#digests-');

export const hideNodeAttribute = (name: string, value: string): string =>
  isUnfencingDigest(name) ? HIDDEN_VALUE : hideValue(name, value);

/** Without a digest, the scheduler plans no unfencing. With the mask, it would. */
export function dropUnfencingDigests(attributes: XmlElement): XmlElement {
  return mapChildren(attributes, set => {
    const pairs = set.children.filter(pair => !isUnfencingDigest(attribute(pair, 'name')));
    return pairs.length === set.children.length ? set : withChildren(set, pairs);
  });
}

export function hideSecretsInCib(cib: XmlElement, rules: RuleContext): XmlElement {
  const configuration = child(cib, 'configuration');
  if (configuration === undefined) return cib;

  const hideInStatus = createStatusMasker(configuration);
  const hidden = mapChildren(cib, part => (part.name === 'status' ? hideInStatus(part) : hideInBranch(part)));
  return addHiddenKeys({ cib, hidden }, rules);
}

function mapChildren(parent: XmlElement, map: (child: XmlElement) => XmlElement): XmlElement {
  const children = parent.children.map(map);
  return isSameList(children, parent.children) ? parent : withChildren(parent, children);
}

function hideAttribute(owner: XmlElement, name: string, value: string): string {
  if (name !== 'value') return hideEmbedded(value);
  if (owner.name === 'recipient') return hideRecipient(value);
  return hideValue(attribute(owner, 'name') ?? '', value);
}

/** Any attribute can have a password, such as a description. Leaves the children as they are. */
function hidePasswords(part: XmlElement): XmlElement {
  if (part.name === COMMENT) {
    const text = hideForDisplay(part.text ?? '');
    return text === (part.text ?? '') ? part : { ...part, text };
  }

  let hidden = part;
  for (const [name, value] of attributePairs(part)) {
    const shown = hideAttribute(part, name, value);
    if (shown !== value) hidden = withAttribute(hidden, name, shown);
  }
  return hidden;
}

const hideInNode = (branch: XmlElement): XmlElement => mapChildren(hidePasswords(branch), hideInNode);

const hideInBranch: (branch: XmlElement) => XmlElement = memoize(branch => {
  // A changed XPath would permit other things.
  if (branch.name === 'acls') return branch;
  if (hasNodeAttributes(branch.name)) return hideInNode(branch);
  return mapChildren(hideOwnCommandLines(hidePasswords(branch)), hideInBranch);
});

const hasSecrets = (branch: XmlElement): boolean => hideInBranch(branch) !== branch;

const RESOURCES: ReadonlySet<string> = new Set(['primitive', 'group', 'clone', 'master', 'bundle']);

const hasReferences = (branch: XmlElement): boolean =>
  [...walk(branch)].some(part => (attribute(part, 'id-ref') ?? attribute(part, 'template')) !== undefined);

/** The primitives whose operations get no secret: neither their own, nor one of a parent, a template, a reference or the defaults. */
function listPlainPrimitives(configuration: XmlElement): readonly string[] {
  const mayHaveSecrets = (branch: XmlElement): boolean =>
    hasSecrets(branch) || (hasSecrets(configuration) && hasReferences(branch));

  const listIn = (resource: XmlElement): readonly string[] => {
    if (resource.name === 'primitive') return mayHaveSecrets(resource) ? [] : [idOf(resource) ?? ''];
    const members = resource.children.filter(({ name }) => RESOURCES.has(name));
    const settings = resource.children.filter(({ name }) => !RESOURCES.has(name));
    return settings.some(mayHaveSecrets) ? [] : members.flatMap(listIn);
  };

  const defaults = child(configuration, 'op_defaults')?.children.filter(({ name }) => name !== COMMENT);
  if (defaults?.some(mayHaveSecrets)) return [];
  const resources = child(configuration, 'resources')?.children ?? [];
  return resources.filter(({ name }) => RESOURCES.has(name)).flatMap(listIn);
}

/** The readers of a history take the mask for a digest that matches, so they plan no restart. */
const hideDigests: (history: XmlElement) => XmlElement = memoize(history =>
  mapChildren(history, record =>
    withAttributes(record, {
      'op-digest': attribute(record, 'op-digest') && HIDDEN_VALUE,
      'op-restart-digest': attribute(record, 'op-restart-digest') && HIDDEN_VALUE,
      'op-secure-digest': undefined,
    }),
  ),
);

/** The parameters of a deleted resource are unknown, so its digests are hidden, too. */
const createStatusMasker = memoize((configuration: XmlElement) => {
  const plainIds = new Set(listPlainPrimitives(configuration));
  const isPlain = (id = ''): boolean => plainIds.has(stripInstanceNumber(id));

  const hide: (branch: XmlElement) => XmlElement = memoize(branch => {
    switch (branch.name) {
      case 'lrm_resource':
        return isPlain(idOf(branch)) ? branch : hideDigests(branch);
      case 'transient_attributes':
        return hideInBranch(dropUnfencingDigests(branch));
      case 'fenced_failure':
        return isPlain(attribute(branch, 'resource'))
          ? branch
          : withAttribute(branch, 'definition', HIDDEN_VALUE);
      default:
        return mapChildren(branch, hide);
    }
  });
  return hide;
});
