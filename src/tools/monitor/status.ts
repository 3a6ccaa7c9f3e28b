/** Formats the selected sections of the cluster status as text, HTML or XML. */

import type { Instant } from '../../core/base/time.ts';
import { readSchedulerCrash } from '../../core/cib/scheduler-crash.ts';
import { createOverview } from '../../core/health/overview.ts';
import type { Finding } from '../../core/health/problems.ts';
import { listHiddenTroubles } from '../../core/health/service-problems.ts';
import { describeNotServed, findNotChecked, listNotServed } from '../../core/health/serving.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { formatOutline, type Outline, section } from '../../core/report/outline.ts';
import { formatHtmlPage, type PageOptions } from '../../core/report/outline-html.ts';
import { banOutline, bansElement } from '../../core/report/status/bans.ts';
import { failureOutline, failuresElement } from '../../core/report/status/failures.ts';
import {
  type FencingEvent,
  type FencingState,
  fencingElement,
  fencingOutline,
  reduceFencingHistory,
} from '../../core/report/status/fencing-history.ts';
import { attributeOutline, attributesElement } from '../../core/report/status/node-attributes.ts';
import { nodeSection } from '../../core/report/status/node-list.ts';
import { nodeElement } from '../../core/report/status/node-xml.ts';
import {
  failCountOutline,
  historyElements,
  operationOutline,
} from '../../core/report/status/operation-history.ts';
import { resourceSection } from '../../core/report/status/resource-list.ts';
import { shownResources } from '../../core/report/status/resource-tree.ts';
import { resourceElement } from '../../core/report/status/resource-xml.ts';
import { retryOutline } from '../../core/report/status/retries.ts';
import {
  maintenanceText,
  optionPageLines,
  type SummaryOptions,
  type SummaryPart,
  summaryElements,
  summaryLines,
} from '../../core/report/status/summary.ts';
import { ticketOutline, ticketsElement } from '../../core/report/status/tickets.ts';
import {
  getShownNodes,
  isPartShown,
  isRequested,
  isShown,
  type View,
} from '../../core/report/status/view.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import type { Section } from './sections.ts';

export interface StatusOptions {
  readonly status: ClusterStatus;
  readonly view: View;
  readonly sections: ReadonlySet<Section>;
  readonly now: Instant;
  readonly fencing: readonly FencingEvent[];
  /** Finds the failovers that would fail, for the section Health. */
  readonly judgeFailovers?: ((status: ClusterStatus) => readonly Finding[]) | undefined;
  /** Whether the text shows all events, not only the latest of equal ones. XML always has all. */
  readonly isFullFencingHistory: boolean;
  readonly daemonState?: SummaryOptions['daemonState'];
  readonly stalledNode?: string | undefined;
}

const SUMMARY_PARTS: readonly SummaryPart[] = ['stack', 'dc', 'times', 'counts', 'options'];

function getSummaryOptions({ view, sections, now, daemonState }: StatusOptions): SummaryOptions {
  const parts = new Set(SUMMARY_PARTS.filter(part => sections.has(part)));
  return { parts, now, detail: view.detail, quiet: view.quiet, daemonState };
}

export function formatStatusText(options: StatusOptions): string {
  const { status, sections } = options;
  const summary = summaryLines(status, getSummaryOptions(options));
  const maintenance = sections.has('maint-mode') ? maintenanceText(status) : undefined;
  const blocks = [
    ...(summary.length === 0 ? [] : [formatOutline(section('Cluster Summary', summary))]),
    ...(maintenance === undefined ? [] : [maintenance]),
    ...getStatusOutlines(options).map(outline => formatOutline(outline)),
  ];
  return blocks.join('\n');
}

export function formatStatusPage(options: StatusOptions, pageOptions: PageOptions): string {
  const { status, sections } = options;
  const summaryOptions = getSummaryOptions(options);
  const parts = new Set([...summaryOptions.parts].filter(part => part !== 'options'));
  const summary = summaryLines(status, { ...summaryOptions, parts });
  const maintenance = sections.has('maint-mode') ? maintenanceText(status) : undefined;
  return formatHtmlPage(
    [
      ...(summary.length === 0 ? [] : [section('Cluster Summary', summary)]),
      ...(sections.has('options') ? [section('Config Options', optionPageLines(status))] : []),
      ...(maintenance === undefined ? [] : [maintenance]),
      ...getStatusOutlines({ ...options, view: { ...options.view, isPage: true } }),
    ],
    pageOptions,
  );
}

function getStatusOutlines(options: StatusOptions): readonly Outline[] {
  const { status, view, sections } = options;
  const fencing = selectFencingEvents(options);
  const ifSelected = (name: Section, outline: () => readonly Outline[]) =>
    sections.has(name) ? outline() : [];
  const states = getFencingStates(sections);
  return [
    ...ifSelected('health', () => healthOutline(options)),
    ...ifSelected('nodes', () => nodeSection(status, view)),
    ...ifSelected('resources', () => resourceSection(status, view)),
    ...ifSelected('attributes', () => attributeOutline(status, view)),
    ...(sections.has('operations')
      ? operationOutline(status, view)
      : ifSelected('failcounts', () => failCountOutline(status, view))),
    ...ifSelected('failures', () => [
      ...crashOutline(options),
      ...failureOutline(status, view),
      ...retryOutline(status, view),
      ...troubleOutline(options),
      ...uncheckedOutline(options),
    ]),
    ...fencingOutline(options.isFullFencingHistory ? fencing : reduceFencingHistory(fencing), states, {
      isComplete: options.isFullFencingHistory,
      timeZone: status.timeZone,
    }),
    ...ifSelected('tickets', () => ticketOutline(status)),
    ...ifSelected('bans', () => banOutline(status, view)),
  ];
}

function crashOutline({ status }: StatusOptions): readonly Outline[] {
  const crash = readSchedulerCrash(status.cib);
  return crash === undefined ? [] : [section('Failed Scheduler', [`${crash.text}. ${crash.details}`])];
}

/** The section has only the services that the list of resources shows as started or starting. */
function troubleOutline({ status, view }: StatusOptions): readonly Outline[] {
  const notServed = listNotServed(status).map(copy => ({
    id: copy.service,
    text: `${describeNotServed(copy)}.`,
  }));
  const lines = [...listHiddenTroubles(status), ...notServed].flatMap(({ id, text }) =>
    isRequested(status, id, view) ? text : [],
  );
  return lines.length === 0 ? [] : [section('Not Serving', lines)];
}

function uncheckedOutline({ status, view }: StatusOptions): readonly Outline[] {
  const lines = findNotChecked(status).flatMap(({ subject = '', text, details }) =>
    isRequested(status, subject, view) ? `${text}. ${details}` : [],
  );
  return lines.length === 0 ? [] : [section('Not Checked', lines)];
}

function healthOutline({ status, fencing, judgeFailovers, stalledNode }: StatusOptions): readonly Outline[] {
  const { problems } = createOverview(status, fencing, { failovers: judgeFailovers?.(status), stalledNode });
  const lines = problems.map(({ severity, text, details }) => `${severity}: ${text}. ${details}`.trim());
  return [section('Health', lines.length === 0 ? ['No problems'] : lines)];
}

function selectFencingEvents({ status, view, fencing }: StatusOptions): readonly FencingEvent[] {
  if (view.onlyNode === undefined) return fencing;
  const names = [view.onlyNode, ...getShownNodes(status, view).map(({ name }) => name)];
  return fencing.filter(({ target }) => names.some(name => isSameNodeName(name, target)));
}

function getFencingStates(sections: ReadonlySet<Section>): ReadonlySet<FencingState> {
  const states = new Set<FencingState>();
  if (sections.has('fencing-failed')) states.add('failed');
  if (sections.has('fencing-pending')) states.add('pending');
  if (sections.has('fencing-succeeded')) states.add('success');
  return states;
}

export function statusElements(options: StatusOptions): readonly XmlElement[] {
  const { status, view, sections } = options;
  const fencing = selectFencingEvents(options);
  const ifSelected = (name: Section, elements: () => readonly XmlElement[]) =>
    sections.has(name) ? elements() : [];
  const states = getFencingStates(sections);
  const operations = sections.has('operations');
  return [
    ...summaryElements(status, getSummaryOptions(options)),
    ...ifSelected('nodes', () => [element('nodes', {}, nodeElements(status, view))]),
    ...ifSelected('resources', () => resourcesElements(status, view)),
    ...ifSelected('attributes', () => attributesElement(status, view)),
    ...(operations || sections.has('failcounts') ? historyElements(status, view, { operations }) : []),
    ...ifSelected('failures', () => failuresElement(status, view)),
    ...(fencing.length === 0
      ? []
      : [
          fencingElement(
            fencing.filter(({ state }) => states.has(state)),
            status.timeZone,
          ),
        ]),
    ...ifSelected('tickets', () => ticketsElement(status)),
    ...ifSelected('bans', () => bansElement(status, view)),
  ];
}

const nodeElements = (status: ClusterStatus, view: View): readonly XmlElement[] =>
  getShownNodes(status, view).map(node =>
    nodeElement(
      status,
      node,
      view.byNode
        ? node.activeResources
            .filter(resource => isShown(status, resource, view))
            .map(resource => resourceElement(resource))
        : [],
    ),
  );

/** Resources that are not listed below their nodes. */
function resourcesElements(status: ClusterStatus, view: View): readonly XmlElement[] {
  if (view.byNode && !view.inactive) return [];
  const resources = shownResources(status, { ...view, implicit: true });
  return resources.length === 0 && view.onlyResource === undefined
    ? []
    : [
        element(
          'resources',
          {},
          resources.map(resource =>
            resourceElement(resource, {
              pending: true,
              description: view.description,
              isShown: part => isPartShown(status, part, view),
            }),
          ),
        ),
      ];
}
