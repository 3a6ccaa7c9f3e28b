/**
 * The text of a configuration stays the same when a password changes. So the page's copy of the CIB has a *revision* for each secret:
 * a word that changes with the value, and that only a server can compute.
 */

import { indexSecrets } from '../../core/crm-language/format/hidden-values.ts';
import { getObjectKey, listObjects } from '../../core/crm-language/objects.ts';
import { attribute, child, element, idOf, withChildren, type XmlElement } from '../../core/xml/element.ts';

/** The hidden values with one name in one object. */
export interface Secret {
  readonly object: string;
  readonly name: string;
}

export interface SecretRevision extends Secret {
  readonly revision: string;
}

const SECTION = 'secret_revisions';

/** The section with the revisions. `digest` must need a key, or a guess of a password could be tested. */
export function createRevisions(configuration: XmlElement, digest: (text: string) => string): XmlElement {
  const revisions = listObjects(element('cib', {}, [configuration])).flatMap(owner =>
    [...indexSecrets(owner.element)].map(([name, values]) => {
      const object = getObjectKey(owner);
      // With the place in the digest, two equal passwords have different revisions.
      return element('revision', { id: digest(JSON.stringify([object, name, values])), object, name });
    }),
  );
  return element(SECTION, {}, revisions);
}

export const withRevisions = (cib: XmlElement, revisions: XmlElement): XmlElement =>
  withChildren(cib, [...cib.children, revisions]);

/** `undefined` for a user who may not use secrets, and in the playground. */
export const readRevisions = (cib: XmlElement): readonly SecretRevision[] | undefined =>
  child(cib, SECTION)?.children.map(part => ({
    object: attribute(part, 'object') ?? '',
    name: attribute(part, 'name') ?? '',
    revision: idOf(part) ?? '',
  }));

/** The secrets that both lists have, with different revisions. */
export function compareRevisions(
  before: readonly SecretRevision[],
  after: readonly SecretRevision[],
): readonly Secret[] {
  const old = new Map(before.map(({ object, name, revision }) => [`${object} ${name}`, revision]));
  return after
    .filter(({ object, name, revision }) => (old.get(`${object} ${name}`) ?? revision) !== revision)
    .map(({ object, name }) => ({ object, name }));
}
