/** The findings that the two configurations and the planned actions show. `client/admission.ts` adds those of the hosts. */

import { readHealingNotes } from '../../core/cib/healing-notes.ts';
import { isSamePlace } from '../../core/cib/note-fields.ts';
import { listNeededStops } from '../../core/healing/failed-stops.ts';
import type { Interruption } from '../../core/rehearsal/interruptions.ts';
import type { PlannedAction } from '../../core/rehearsal/timeline.ts';
import { formatDataRisk } from '../../core/report/explanation/edit-text.ts';
import { formatNeededStop } from '../../core/report/status/retries.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { findBoothCommand } from '../../core/status/booth.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { findTickets } from '../../core/status/tickets.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readPresentStatus } from '../base/statuses.ts';
import type { Step, Verb } from '../base/steps.ts';
import { getConfiguration } from '../change.ts';
import { listLiftedLimit } from './access.ts';
import { listUnfitTimeouts } from './advised-timeouts.ts';
import { compareConfigurations } from './comparison.ts';
import { judgeConfirmation } from './confirmations.ts';
import { listDeletedDeployments } from './deployed-services.ts';
import { listEscapedStates } from './effective-state.ts';
import { createFinding, type Finding, formatFinding } from './finding.ts';
import { listHarms } from './harms.ts';
import { listIdleMoves } from './idle-moves.ts';
import { listLastFencing } from './last-fencing.ts';
import { listLeftSlots } from './logical-slots.ts';
import { listMixedReleaseRisks } from './mixed-releases.ts';
import type { Outlook } from './new-findings.ts';
import type { PrimaryChange } from './primary-changes.ts';
import { listLostProtections } from './protections.ts';
import { isReleasedBy } from './risk.ts';
import { listEndedStates, listRewoundNotes } from './state.ts';
import { listStrayCopies } from './stray-copies.ts';
import { listSwappedAgents } from './swapped-agents.ts';
import { listUnreadParameters } from './unread-parameters.ts';
import { listUntriedSettings } from './untried-settings.ts';
import { listUnwatchedPrimaries } from './unwatched-primary.ts';
import { listUnwrappedServers } from './unwrapped-servers.ts';
import { listWarnings } from './warnings.ts';
import { listWatchdogsWithDisks } from './watchdog-with-disks.ts';

interface Circumstances {
  readonly steps?: readonly Step[] | undefined;
  readonly interruptions: readonly Interruption[];
  /** The nodes that are fenced only because of the change. */
  readonly fencedNodes?: readonly string[];
  readonly outlook?: Outlook | undefined;
  /** The actions of the change itself, without those of the unchanged cluster. */
  readonly actions?: readonly PlannedAction[];
  readonly primaries?: readonly PrimaryChange[];
  /** The logical slots that may stay behind. */
  readonly mayLose?: readonly string[] | undefined;
}

/** The findings that endanger data come first. */
export function judgeChange(
  input: ScheduleInput,
  changed: XmlElement,
  circumstances: Circumstances,
): readonly Finding[] {
  const {
    steps = [],
    interruptions,
    fencedNodes = [],
    actions = [],
    primaries = [],
    mayLose,
  } = circumstances;
  const isChanged = getConfiguration(input.cib) !== getConfiguration(changed);
  const starts = actions.filter(({ operation }) => operation === 'start');

  const findings = [
    ...(isChanged ? judgeConfiguration(input, changed, circumstances) : []),
    ...primaries.flatMap(change => listLeftSlots(change, mayLose)),
    ...(starts.length === 0 ? [] : listStrayCopies(readPresentStatus(input), starts)),
    ...listGrants(input, changed, steps),
    ...listDistantStops(input, steps),
    ...listUnrequestedFencings(fencedNodes, steps),
    ...listFencings(input, changed),
    ...interruptions.map(({ resource, durationMs }) =>
      createFinding('interruption', {
        object: resource,
        message: `this ${durationMs === null ? 'stops' : 'interrupts'} ${resource}`,
      }),
    ),
  ];

  // Two finders can report the same loss, as for the colocation and the order of one group.
  const distinct = new Map(findings.map(finding => [formatFinding(finding), finding]));
  return [...distinct.values()].filter(
    ({ cause, object }) => cause !== 'ended-state' || !isReleasedBy(steps, object),
  );
}

function judgeConfiguration(
  input: ScheduleInput,
  changed: XmlElement,
  { steps = [], fencedNodes = [], outlook }: Circumstances,
): readonly Finding[] {
  const comparison = compareConfigurations(input, changed);
  const ended = listEndedStates(comparison);

  return [
    ...listMixedReleaseRisks(input.cib, changed),
    ...listHarms(comparison),
    ...listLastFencing(comparison),
    ...listWatchdogsWithDisks(comparison),
    // On paper a fenced node never returns, so the outlook would have too few nodes.
    ...listLostProtections(comparison, fencedNodes.length > 0 ? undefined : outlook),
    ...listDeletedDeployments(comparison),
    ...listSwappedAgents(comparison),
    ...listUnwrappedServers(comparison),
    ...listUnreadParameters(comparison),
    ...listUnwatchedPrimaries(input, comparison),
    ...listUnfitTimeouts(comparison),
    ...listLiftedLimit(input.cib, changed),
    ...listRewoundNotes(comparison),
    ...ended,
    ...listEscapedStates(comparison, ended),
    ...listUntriedSettings(comparison),
    ...listWarnings(comparison).map(flaw => createFinding('doubtful-setting', flaw)),
    ...listIdleMoves({ ...input, cib: changed }, steps).map(flaw => createFinding('idle-move', flaw)),
  ];
}

const listUnrequestedFencings = (nodes: readonly string[], steps: readonly Step[]): readonly Finding[] =>
  nodes
    .filter(
      node =>
        !steps.some(({ verb, subject }) => (verb === 'fence' || verb === 'confirm') && subject === node),
    )
    .map(node =>
      createFinding('fenced-node', { object: node, message: formatDataRisk({ kind: 'fenced-node', node }) }),
    );

/** The schedule has no fencing for the blocked stop of an attempt, because that stop is repeated first. */
function listFencings(input: ScheduleInput, changed: XmlElement): readonly Finding[] {
  if (!readHealingNotes(changed).confined.some(({ stop }) => stop)) return [];
  // Earlier work can need that stop, too. The change then adds no risk.
  const earlier = listNeededStops(schedule(input));
  const added = listNeededStops(schedule({ ...input, cib: changed })).filter(
    place => !earlier.some(other => isSamePlace(other, place)),
  );
  return added.map(place =>
    createFinding('fenced-node', {
      object: place.node,
      message: formatNeededStop(place),
    }),
  );
}

/** Tickets and confirmations for which the cluster has only the word of the administrator. A step goes through booth, if there is one. */
function listGrants(input: ScheduleInput, changed: XmlElement, steps: readonly Step[]): readonly Finding[] {
  const listGranted = (cib: XmlElement) => findTickets(cib).flatMap(({ id, granted }) => (granted ? id : []));
  const listSubjects = (verb: Verb) => steps.flatMap(step => (step.verb === verb ? step.subject : []));
  const findBoothOf = (ticket: string) => findBoothCommand(readClusterStatus(input), 'grant', ticket);
  const tickets = [...listGranted(changed), ...listSubjects('grant').filter(ticket => !findBoothOf(ticket))];
  const grants = tickets
    .filter(ticket => !listGranted(input.cib).includes(ticket))
    .map(ticket => {
      const booth = findBoothOf(ticket);
      const advice = booth ? `; "${booth.join(' ')}" checks that` : '';
      return { object: ticket, message: `${formatDataRisk({ kind: 'ticket', ticket })}${advice}` };
    });
  return [
    ...grants.map(grant => createFinding('granted-ticket', grant)),
    ...listSubjects('confirm').map(node => judgeConfirmation(input.cib, node)),
  ];
}

/** booth also revokes a ticket that another site has, and the schedule of this site does not show that. */
const listDistantStops = (input: ScheduleInput, steps: readonly Step[]): readonly Finding[] =>
  steps
    .filter(
      ({ verb, subject }) => verb === 'revoke' && findBoothCommand(readClusterStatus(input), verb, subject),
    )
    .map(({ subject }) =>
      createFinding('interruption', {
        object: subject,
        message: `this stops the services of ticket ${subject} at the site that has it`,
      }),
    );
