/** A cluster with `self-heal` whose transitions run on paper. */

import assert from 'node:assert/strict';
import { instant, milliseconds } from '../../../src/core/base/time.ts';
import { withHealingNotes } from '../../../src/core/cib/healing-notes.ts';
import type { Place } from '../../../src/core/cib/note-fields.ts';
import { formatPlace } from '../../../src/core/cib/note-fields.ts';
import { getHoldKind } from '../../../src/core/cib/retry-note.ts';
import { heal } from '../../../src/core/healing/heal.ts';
import { clearOnPaper } from '../../../src/core/healing/rehearse.ts';
import { listExecutedActions } from '../../../src/core/healing/services.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import { recordResult, type SimulatedResult } from '../../../src/core/injection/result-record.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import { rewrite } from '../../../src/core/scheduler/explain/edit-parts.ts';
import { withAttribute, withChildren, type XmlElement } from '../../../src/core/xml/element.ts';
import { inject, load, startOnPaper } from './paper-cluster.ts';

export const now = instant(Date.UTC(2026, 0, 1));
export const NODES = ['a', 'b', 'c'];
export const PAUSE_MS = 10_000;
export const HOUR_MS = 3_600_000;
export const define = (id: string, more = ''): string =>
  `primitive ${id} ocf:heartbeat:nginx op monitor interval=10s ${more}\n`;

/** `web` and `mail` run on a. */
export const RUNNING = startOnPaper(
  `node 1: a\nnode 2: b\nnode 3: c
primitive power stonith:fence_x params pcmk_host_list="a b c"
${define('web')}${define('mail')}location home { web mail } 5: a
rsc_defaults resource-stickiness=10 self-heal=true`,
  now,
).cib;

export const report = (cib: XmlElement, ...operations: string[]): XmlElement =>
  inject(cib, { operations }, now);
export const run = (cib: XmlElement): XmlElement => settle({ cib, now }).status.cib;
export const healAfter = (cib: XmlElement, delayMs = 0) => heal({ cib, now: instant(now + delayMs) });

export const setAll = (cib: XmlElement, name: string, key: string, value: string | number) =>
  rewrite(cib, xml => (xml.name === name ? withAttribute(xml, key, String(value)) : xml));
/** As `crm resource retry` does, for each outage. */
export const request = (cib: XmlElement) => setAll(cib, 'retry', 'due', 0);

export function replaceInStatus(cib: XmlElement, parts: readonly XmlElement[]): XmlElement {
  const replace = (status: XmlElement) =>
    withChildren(status, [
      ...status.children.filter(old => !parts.some(({ name }) => name === old.name)),
      ...parts,
    ]);
  return withChildren(
    cib,
    cib.children.map(section => (section.name === 'status' ? replace(section) : section)),
  );
}

/** The CIB with the notes that the DC would write. */
export const step = (cib: XmlElement, delayMs = 0): XmlElement =>
  withHealingNotes(cib, healAfter(cib, delayMs).notes);
export const failStarts = (cib: XmlElement, id: string, nodes = NODES): XmlElement =>
  nodes.reduce((failed, node) => run(report(failed, `${id}_start_0@${node}=1`)), cib);

export const listClearings = (cib: XmlElement, delayMs = PAUSE_MS) =>
  healAfter(cib, delayMs).clearings.map(formatPlace);
export const listStates = (cib: XmlElement) =>
  healAfter(cib, PAUSE_MS).notes.retries.map(retry => getHoldKind(retry) ?? retry.state);
export const listActions = (cib: XmlElement, operation: string) =>
  listExecutedActions(healAfter(cib, PAUSE_MS).plan)
    .flatMap(action => (action.operation === operation ? action.node?.name : []))
    .sort();

export const WAITING = step(failStarts(RUNNING, 'web'));
const PROBING = step(WAITING, PAUSE_MS);

function reportMonitor(cib: XmlElement, result: Omit<SimulatedResult, 'operation'>): XmlElement {
  const draft = new CibDraft(cib);
  const { node, resource } = result;
  const history = draft.getHistory(node, resource) ?? assert.fail(node);
  draft.setHistory(node, resource, recordResult(history, { ...result, operation: 'monitor' }));
  return draft.toCib();
}

export function reportProbes(
  results: Readonly<Record<string, number>>,
  cib = PROBING,
  resource = 'web',
): XmlElement {
  const probe = { resource, interval: milliseconds(0), expected: 7, parameters: {}, completedAt: now };
  return Object.entries(results).reduce(
    (probed, [node, exitStatus]) => reportMonitor(probed, { ...probe, node, exitStatus }),
    cib,
  );
}

/** A failure of `report` has no digest, so the scheduler clears it at once. This one stays. */
export const reportCrash = (cib: XmlElement, place: Place, delayMs = 0, exitStatus = 7): XmlElement =>
  reportMonitor(cib, {
    ...place,
    interval: milliseconds(10_000),
    expected: 0,
    exitStatus,
    parameters: { CRM_meta_timeout: '20000' },
    completedAt: instant(now + delayMs),
  });

/** The monitor of `web` on a reports "not configured", which bars all nodes. */
export const reportFatalFailure = (cib: XmlElement): XmlElement =>
  reportCrash(report(cib, 'web_monitor_10000@a=6'), { resource: 'web', node: 'a' }, 0, 6);

export const PROBED = reportProbes({ a: 7, b: 7, c: 7 });

export const failStop = (cib: XmlElement, ...nodes: string[]) =>
  report(cib, ...nodes.map(node => `web_stop_0@${node}=1`));
export const CLONED = run(load(RUNNING, 'location home mail 5: a; clone webs web'));
/** The CIB after the notes and the clearings of the DC. */
export function apply(cib: XmlElement, delayMs = PAUSE_MS): XmlElement {
  const { notes, clearings } = healAfter(cib, delayMs);
  return clearOnPaper(withHealingNotes(cib, notes), clearings);
}

/** `mail` runs on a, and the attempt for `web` there has begun. */
export const TRYING = apply(load(PROBED, 'colocation near inf: web mail; order later Mandatory: mail web'));

/** Each needs the end of `web` on a. */
export const NEEDS = {
  'the crash of a neighbour': cib => report(cib, 'mail_monitor_10000@a=7'),
  'the move of a neighbour': cib => load(cib, 'location away mail -inf: a'),
  'a lost ticket': cib => load(cib, 'rsc_ticket here site: web'),
  'the lost ticket of a neighbour': cib => load(cib, 'rsc_ticket here site: mail'),
  'a standby': cib => load(cib, 'node 1: a attributes standby=on'),
  'a shutdown': cib => {
    const draft = new CibDraft(cib);
    draft.setTransientAttribute('a', 'shutdown', '1');
    return draft.toCib();
  },
} satisfies Record<string, (cib: XmlElement) => XmlElement>;
