/** Finds the change for "To change this". Each candidate is rehearsed until the cluster has nothing more to do. */

import { explainUnsafeMaintenanceEnd } from '../daemons/cib-manager/writes/maintenance.ts';
import { type DataRisk, findDataRisk, isRemovalOfProtection } from '../scheduler/explain/data-risks.ts';
import type { Edit } from '../scheduler/explain/edit.ts';
import { collectChanges, type Explanation } from '../scheduler/explain/explain.ts';
import {
  findResource,
  getPlacements,
  getPlannedActions,
  getPrimitives,
  type Placement,
} from '../scheduler/explain/plan-queries.ts';
import type { Advice, Outcome, Remedy } from '../scheduler/explain/remedy.ts';
import { isFencing, listAwaited } from '../scheduler/explain/waits.ts';
import type { Cluster } from '../scheduler/model/cluster.ts';
import { getXmlId } from '../scheduler/model/tree.ts';
import { type Schedule, type ScheduleInput, schedule } from '../scheduler/schedule.ts';
import { findBoothCommand } from '../status/booth.ts';
import { setsInterleave } from './advisable-edits.ts';
import { editOnPaper } from './paper-edit.ts';
import { type Candidate, listCandidates, listConfirmations } from './remedy-candidates.ts';
import { type SettledCluster, settle } from './settle.ts';
import { listSideHarm } from './side-harm.ts';
import { listUndecidedPrimaries } from './undecided-primaries.ts';

/** A run of the scheduler takes a time in proportion to the primitives times the nodes. This is the sum for a whole search. */
const MAX_WORK = 150_000;
const MIN_RUNS = 8;
const MAX_RUNS = 240;

/** The answers to one question share their rehearsals, and a limit on the runs of the scheduler. */
export class RemedySearch {
  readonly #input: ScheduleInput;
  readonly #present: Schedule;
  readonly #rehearsals = new Map<string, SettledCluster>();
  #runsLeft: number;

  /** `present` is the schedule of the input. */
  constructor(input: ScheduleInput, present = schedule(input)) {
    this.#input = { ...input, previousHistories: present.status.nodeHistories };
    this.#present = present;
    const { resources, nodes } = present.cluster;
    const work = resources.flatMap(getPrimitives).length * nodes.length;
    this.#runsLeft = Math.min(Math.max(MAX_WORK / work, MIN_RUNS), MAX_RUNS);
  }

  /** The first candidate that achieves the goal of the explanation. */
  advise(explanation: Explanation, isAllowed: (edit: Edit) => boolean = () => true): Advice {
    const { cluster } = this.#present;
    const before = this.#rehearse([], explanation).outcome;
    let remedy: Remedy | undefined;
    for (const changes of listCandidates(cluster, explanation, isAllowed)) {
      if (this.#isRefused(changes)) continue;
      if (this.#runsLeft <= 0 && !this.#rehearsals.has(JSON.stringify(changes)))
        return { remedies: [], protections: [], isCutShort: true };
      const tried = this.#rehearse(changes, explanation);
      if (!achievesGoal(explanation, before, tried.outcome)) continue;
      remedy = tried;
      break;
    }
    const confirmations = listConfirmations(cluster, explanation).filter(isAllowed);
    const remedies = [remedy ?? [], this.#confirmFencing(confirmations, explanation, remedy) ?? []].flat();
    const isSought = remedies.length === 0 && explanation.goal !== 'different-plan';
    const risks = isSought ? listRisks(cluster, collectChanges(explanation.reasons)) : [];
    return { remedies, protections: risks.filter(isRemovalOfProtection), isCutShort: false };
  }

  /** The CIB manager keeps the maintenance mode while a service may still run on a node that was stopped in it. */
  #isRefused(changes: Candidate): boolean {
    if (!changes.some(({ kind }) => kind === 'set-option')) return false;
    const { cib: before, now } = this.#input;
    return (
      explainUnsafeMaintenanceEnd({ before, after: changes.reduce(editOnPaper, before), now }) !== undefined
    );
  }

  /** The CIB does not show whether a fence device works, or whether a lost node can return. So this remedy stands beside another. */
  #confirmFencing(confirmations: Candidate, explanation: Explanation, other?: Remedy): Remedy | undefined {
    const { decision, goal, node } = explanation;
    if (confirmations.length === 0 || decision.kind !== 'resource') return undefined;
    if (decision.activeNodes.length > 0 && decision.uncleanNode === undefined) return undefined;
    const isReplaced = (edit: Edit): boolean =>
      confirmations.some(confirmation => replaces(confirmation, edit));
    const kept = other?.changes.some(isReplaced) ? other.changes.filter(edit => !isReplaced(edit)) : [];
    const remedy = this.#rehearse([...kept, ...confirmations], explanation);
    const placements = remedy.outcome.kind === 'placements' ? remedy.outcome.placements : [];
    return (goal === 'runs-on-node' ? countOn(placements, node) : placements.length) > 0 ? remedy : undefined;
  }

  #settle(changes: Candidate): SettledCluster {
    const key = JSON.stringify(changes);
    let settled = this.#rehearsals.get(key);
    if (settled === undefined) {
      const cib = changes.reduce(editOnPaper, this.#input.cib);
      const first = cib === this.#input.cib ? this.#present : schedule({ ...this.#input, cib });
      settled = settle(this.#input, { begun: [first] });
      this.#rehearsals.set(key, settled);
      this.#runsLeft -= new Set([...settled.transitions, settled.scheduleEnd()]).size;
    }
    return settled;
  }

  #rehearse(changes: Candidate, explanation: Explanation): Remedy {
    const settled = this.#settle(changes);
    const harm = changes.length === 0 ? [] : listSideHarm({ changed: settled, unchanged: this.#settle([]) });
    const risks = [...listRisks(this.#present.cluster, changes), ...harm];
    return {
      changes: changes.map(edit => addTicketFacts(this.#present, edit)),
      outcome: readOutcome(settled, changes, explanation),
      risks,
    };
  }
}

/** A node that is confirmed to be off need not return. */
function replaces(confirmation: Edit, edit: Edit): boolean {
  if (confirmation.kind === 'end-quorum-wait')
    return edit.kind === 'node-online' || edit.kind === 'gain-quorum';
  return edit.kind === 'node-online' && 'node' in confirmation && confirmation.node === edit.node;
}

function addTicketFacts({ status }: Schedule, edit: Edit): Edit {
  if (edit.kind !== 'grant-ticket') return edit;
  const booth = findBoothCommand(status, 'grant', edit.ticket);
  const ticket = status.tickets.find(({ id }) => id === edit.ticket);
  return {
    ...edit,
    ...(booth && { boothCommand: booth.join(' ') }),
    ...(ticket?.standby && { standby: ticket.granted ? 'granted' : 'revoked' }),
  };
}

const listRisks = (cluster: Cluster, changes: Candidate) =>
  changes.flatMap(change => findDataRisk(cluster, change) ?? findGuess(cluster, change) ?? []);

/** A remedy deletes an order only in a loop. The deletion of any of them ends the loop on paper. */
const findGuess = ({ status }: Cluster, edit: Edit): DataRisk | undefined =>
  edit.kind === 'delete-constraint' && status.rules.ids?.get(edit.constraint)?.name === 'rsc_order'
    ? { kind: 'guessed-order', order: edit.constraint }
    : undefined;

function readOutcome(
  settled: SettledCluster,
  changes: Candidate,
  { subject, node, decision }: Explanation,
): Outcome {
  const [{ cluster }] = settled.transitions;
  if (decision.kind === 'resource') {
    const last = settled.scheduleEnd().cluster;
    return {
      kind: 'placements',
      resource: subject,
      placements: getPlacements(last, subject).filter(placement => isReached(last, placement)),
      isBlocked: findResource(last, subject)?.flags.blocked === true,
      ...(decision.restarts &&
        changes.some(setsInterleave) &&
        !isStopping(cluster, subject) && { avoidsRestart: true }),
      fencedNodes: listFencedNodes(cluster, subject),
      undecidedPrimaries: listUndecidedPrimaries(settled, changes, subject),
    };
  }
  const isPlanned = getPlannedActions(cluster).some(
    action => action.key === subject && (node === undefined || action.node?.name === node),
  );
  return { kind: 'action', action: subject, isPlanned };
}

const isStopping = (cluster: Cluster, id: string): boolean =>
  getPlannedActions(cluster).some(({ task, resource }) => task === 'stop' && resource?.id === id);

/** A start that is still planned at the end of the rehearsal never begins, for example after a fencing without a device. A failed instance stays failed, and one on an absent node may be dead. */
const isReached = ({ resources }: Cluster, { resource, node }: Placement): boolean =>
  resources
    .flatMap(getPrimitives)
    .some(
      part =>
        getXmlId(part) === resource &&
        !part.flags.failed &&
        part.activeOn.some(({ name, online }) => online && name === node),
    );

function listFencedNodes(cluster: Cluster, id: string): readonly string[] {
  const resource = findResource(cluster, id);
  return resource === undefined
    ? []
    : listAwaited(resource)
        .filter(isFencing)
        .flatMap(({ node }) => node?.name ?? []);
}

function achievesGoal({ goal, node }: Explanation, before: Outcome, after: Outcome): boolean {
  if (before.kind === 'action') return after.kind === 'action' && before.isPlanned !== after.isPlanned;
  if (after.kind === 'action') return false;
  switch (goal) {
    case 'runs':
      return after.placements.length > before.placements.length;
    case 'runs-on-node':
      return countOn(after.placements, node) > countOn(before.placements, node);
    case 'unblocked':
      return !after.isBlocked;
    case 'different-plan':
      return after.avoidsRestart || JSON.stringify(after.placements) !== JSON.stringify(before.placements);
  }
}

const countOn = (placements: readonly Placement[], node: string | undefined): number =>
  placements.filter(placement => placement.node === node).length;
