/** Two drafts of one configuration, as the page merges them. */
import assert from 'node:assert/strict';
import { instant } from '../../../src/core/base/time.ts';
import { md5Of } from '../../../src/core/cib/digest.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import {
  createRevisions,
  readRevisions,
  withRevisions,
} from '../../../src/planning/base/secret-revisions.ts';
import { hideSecrets } from '../../../src/planning/base/secrets.ts';
import { applyChange, formatText, getConfiguration } from '../../../src/planning/change.ts';
import { keepTheirs, mergeTexts } from '../../../src/planning/edits/draft-merge.ts';
import { createCib } from '../../../src/playground/example.ts';

/** The configuration as the page gets it. */
export const show = (cib: XmlElement) => ({
  text: formatText(hideSecrets(cib)),
  secrets: readRevisions(withRevisions(cib, createRevisions(getConfiguration(cib), md5Of))),
});

function commit(cib: XmlElement, text: string): XmlElement {
  const changed = applyChange(cib, { text }, instant(0));
  assert.deepEqual(changed.problems, []);
  return changed.cib;
}

type Edit = (text: string) => string;

/** Two users edit the same text, and the other one commits first. Returns the stored configuration for both ends of the conflicts. */
export function race(configuration: string, { mine, theirs }: Readonly<Record<'mine' | 'theirs', Edit>>) {
  const cib = createCib(configuration);
  const { text: base, secrets } = show(cib);
  const committed = commit(cib, theirs(base));

  const present = show(committed);
  const { text, conflicts } = mergeTexts({ base, text: mine(base), secrets }, present);
  const yielded = conflicts.reduce(
    (rest, part) => keepTheirs({ base: present.text, text: rest }, part),
    text,
  );
  return {
    places: conflicts.flatMap(({ places }) => places),
    withMine: () => formatText(commit(committed, text)),
    withTheirs: () => formatText(commit(committed, yielded)),
  };
}
