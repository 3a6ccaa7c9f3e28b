/**
 * Moves the changes of a draft on top of a newer configuration, value by value. Each change of both sides is in the result, or is part of
 * a conflict. A mask is never compared as a value: the revision of its secret decides.
 */

import { isMasked } from '../../core/model/secrets.ts';
import { attribute, idOf, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { compareRevisions, type Secret, type SecretRevision } from '../base/secret-revisions.ts';
import { formatStatement, isXmlStatement, parseStatement } from '../base/statement-elements.ts';
import { applyDifferences, compareTexts, type DraftText, splitStatements } from '../base/statements.ts';
import { isSameElement, revertElement } from '../procedures/merge.ts';

/** Without revisions, each secret may have changed. */
interface Revisions {
  readonly secrets?: readonly SecretRevision[] | undefined;
}

/** Both sides have changed the same values of an object. The merged text has those of the draft. */
export interface Conflict {
  readonly id: string;
  /** The statement from which both sides began. */
  readonly before: string;
  /** The values, in words: `timeout of monitor of db`. */
  readonly places: readonly string[];
  /** The secrets that the other side has changed. Absent if they are unknown. */
  readonly secrets?: readonly Secret[] | undefined;
}

export interface MergedText {
  readonly text: string;
  readonly conflicts: readonly Conflict[];
}

export function mergeTexts(
  draft: DraftText & Revisions,
  present: { readonly text: string } & Revisions,
): MergedText {
  const secrets = draft.secrets && present.secrets && compareRevisions(draft.secrets, present.secrets);
  const statements = splitStatements(present.text);
  const merged = compareTexts(draft).map(({ id, before, after }) => {
    const versions = { before, mine: after, theirs: statements.get(id) ?? '' };
    return { id, before, ...mergeStatement({ id, secrets, ...versions }, 'mine') };
  });

  return {
    text: applyDifferences(present.text, merged),
    conflicts: merged.flatMap(({ id, before, places }) =>
      places.length === 0 ? [] : { id, before, places, secrets },
    ),
  };
}

/** The text of a merged draft with the other side's values in the places of a conflict. The other changes of the draft stay. */
export function keepTheirs({ base, text }: DraftText, { id, before, secrets }: Conflict): string {
  const [mine = '', theirs = ''] = [text, base].map(whole => splitStatements(whole).get(id));
  const { after } = mergeStatement({ id, secrets, before, mine, theirs }, 'theirs');
  return applyDifferences(text, [{ id, after }]);
}

type Side = 'mine' | 'theirs';

/** The statement of a missing object is empty. */
type Statements = Pick<Conflict, 'id' | 'before' | 'secrets'> & Readonly<Record<Side, string>>;

function mergeStatement(
  statements: Statements,
  winner: Side,
): { readonly after: string; readonly places: readonly string[] } {
  const { id, secrets } = statements;
  const texts = [statements.before, statements.mine, statements.theirs];
  const [before, mine, parsed] = texts.map(parseStatement);
  const theirs = parsed && markSecrets(parsed, { owners: [id], secrets });
  const isUntouched = statements.theirs === statements.before && isSameElement(theirs, parsed);
  if (isUntouched) return { after: statements.mine, places: [] };

  // A statement that the user is still typing has no values to compare.
  const isUnreadable = [before, mine, theirs].some((version, i) => version === undefined && texts[i] !== '');
  if (isUnreadable) return { after: statements[winner], places: [id] };

  // To take back the way from the loser to the common version is to apply the loser's changes. In a conflict, `present` stays.
  const places: string[] = [];
  const [winning, losing] = winner === 'mine' ? [mine, theirs] : [theirs, mine];
  const marked = revertElement({ before: losing, after: before, present: winning }, id, places);
  const merged = marked && removeMarks(marked);

  // An unchanged statement keeps its layout.
  if (isSameElement(merged, parsed)) return { after: statements.theirs, places };
  if (isSameElement(merged, mine)) return { after: statements.mine, places };
  const isXml = texts.some(isXmlStatement);
  return { after: merged === undefined ? '' : formatStatement(merged, { isXml }), places };
}

const MARK = 'changed-secret';

/** Makes each mask whose secret has changed differ from the earlier one. In an `xml` statement, a member owns its secrets. */
function markSecrets(
  part: XmlElement,
  { owners, secrets }: { readonly owners: readonly string[] } & Pick<Conflict, 'secrets'>,
): XmlElement {
  const name = attribute(part, 'name') ?? part.name;
  const isChanged =
    isMasked(attribute(part, 'value') ?? '') &&
    (secrets?.some(secret => secret.name === name && owners.includes(secret.object)) ?? true);

  const inner = { owners: [...owners, idOf(part) ?? ''], secrets };
  const children = part.children.map(child => markSecrets(child, inner));
  return withChildren(isChanged ? withAttribute(part, MARK, 'true') : part, children);
}

const removeMarks = (part: XmlElement): XmlElement =>
  withChildren(withAttribute(part, MARK, undefined), part.children.map(removeMarks));
