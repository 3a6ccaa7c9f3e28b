/** During an upgrade, a change is refused if an online node of the release before would get it wrong. */

import { compareNames, formatList } from '../../core/base/text.ts';
import { listMisreadChanges, listPreviousNodes } from '../../core/previous-release/misread-changes.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createFinding, type Finding } from './finding.ts';

export function listMixedReleaseRisks(before: XmlElement, after: XmlElement): readonly Finding[] {
  const nodes = listPreviousNodes(before).toSorted(compareNames);
  if (nodes.length === 0) return [];

  return listMisreadChanges(before, after).map(({ object, mistake }) =>
    createFinding('misread-change', {
      object,
      message: `${object}: the release on ${formatList(nodes)} ${mistake}; first install this release there`,
    }),
  );
}
