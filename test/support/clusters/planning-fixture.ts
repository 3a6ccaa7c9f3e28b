/** A cluster on paper, for the tests of planned changes. */

import assert from 'node:assert/strict';
import { instant } from '../../../src/core/base/time.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { planStops } from '../../../src/planning/base/deletion-stops.ts';
import { applyChange } from '../../../src/planning/change.ts';
import { startWithDc } from './paper-cluster.ts';

export const now = instant(Date.UTC(2026, 0, 1));
export const define = (id: string, more = ''): string => `primitive ${id} ocf:pacemaker:Dummy ${more}\n`;
export const BASE = `node 1: a\nprimitive power stonith:fence_x\n${define('other', 'params port=1')}`;
export const RUNNING = startWithDc(
  `${BASE}${define('disk')}${define('db')}order first Mandatory: disk db`,
  now,
);
export const remove = (cib: XmlElement, subject: string): XmlElement =>
  applyChange(cib, { steps: [{ verb: 'delete', subject }] }, now).cib;

export function setAttribute(cib: XmlElement, name: string, value: string): XmlElement {
  const draft = new CibDraft(cib);
  draft.setTransientAttribute('a', name, value);
  return draft.toCib();
}

export const DELETED = remove(RUNNING, 'disk');
export const stops = planStops({ cib: RUNNING, now }, DELETED) ?? assert.fail('no stops');
