/** The parts of a change that only the hosts and their agents can check. */

import { sectionOf } from '../../core/cib/sections.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { addMovers, type Inspection, listInspections } from './candidates.ts';
import { type ChangedPrimitive, hasOtherCall, listChangedPrimitives } from './changed-primitives.ts';
import { listHostTests, type NodeTests } from './host-tests.ts';
import { listChangedMovers } from './layout.ts';
import { type AgentStop, listShortenedStops } from './short-stops.ts';

export interface AgentChanges {
  readonly primitives: readonly ChangedPrimitive[];
  /** The resources that are new, or that get a shorter stop timeout. */
  readonly stops: readonly AgentStop[];
  /** The search for harms on each node. */
  readonly inspections: readonly Inspection[];
  readonly tests: readonly NodeTests[];
  /** The alerts with an agent that no alert had before. */
  readonly alerts: readonly { readonly id: string; readonly path: string }[];
}

export function listAgentChanges(input: ScheduleInput, changed: XmlElement): AgentChanges {
  const primitives = listChangedPrimitives(input, changed);
  const stops = listShortenedStops(input, changed);
  const inspections = primitives.some(hasOtherCall) ? listInspections(input, changed) : [];
  return {
    primitives,
    stops,
    inspections: addMovers({ ...input, cib: changed }, inspections, listChangedMovers(input, changed)),
    tests: listHostTests(input, changed, { primitives, stops }),
    alerts: listNewAlertAgents(input.cib, changed),
  };
}

function listNewAlertAgents(before: XmlElement, after: XmlElement): AgentChanges['alerts'] {
  const listAlerts = (cib: XmlElement) =>
    childrenNamed(sectionOf(cib, 'alerts') ?? cib, 'alert').map(alert => ({
      id: idOf(alert) ?? '',
      path: attribute(alert, 'path') ?? '',
    }));
  const knownPaths = new Set(listAlerts(before).map(({ path }) => path));
  return listAlerts(after).filter(({ path }) => !knownPaths.has(path));
}
