/**
 * The decisions of a restore of PostgreSQL to a point in time. `begin` stops all copies, a person restores one, and `finish` makes
 * that one the primary. The only trace of the procedure is its ban, so a repetition finds in the facts what is left to do.
 *
 * 1. No copy is given up before the restored one has ended its recovery.
 * 2. The restored copy is accepted last. If the ban is deleted earlier, the agent finds a conflict, and overwrites nothing.
 * 3. A loss that the plan has not shown ends the run. The plan of its repetition shows that loss.
 */
import { assert } from '../../core/base/assert.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { MINUS_INFINITY } from '../../core/model/score.ts';
import {
  createRestoreBan,
  findRestoredNode,
  formatFinish,
  formatScript,
  nameRestoreBan,
} from '../../core/postgresql/restore-ban.ts';
import { holds } from '../../core/replication/position.ts';
import { listRecordedNodes } from '../../core/replication/record.ts';
import { findLocationScores } from '../../core/report/simulation/location-scores.ts';
import { getActiveNodes, hasPart } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createWrite } from '../change.ts';
import type { Write } from './aftermath.ts';
import {
  type Copy,
  describeOldData,
  describeShortfall,
  describeUnarchived,
  describeUnusableCopy,
  describeWayBack,
  type RestoreFacts,
  type RestoreGoal,
} from './database-copies.ts';
import { act, type Decision, done, type Past, stop, waitFor } from './decision.ts';
import { replaceLocations } from './holds.ts';
import { findTrouble } from './outlook.ts';
import { findScope } from './scope.ts';

export type RestoreAction =
  | { readonly kind: 'ban' | 'release'; readonly request: Write['request'] }
  | {
      readonly kind: 'archive' | 'recover' | 'stop' | 'record' | 'give-up' | 'accept';
      readonly node: string;
    };

interface Situation extends RestoreFacts, RestoreGoal {
  readonly clone: ResourceStatus;
  readonly target: Copy;
  readonly hasTried: (kind: RestoreAction['kind'], node?: string) => boolean;
}

export function decideRestore(
  goal: RestoreGoal,
  facts: RestoreFacts,
  { attempts }: Past<RestoreAction>,
): Decision<RestoreAction> {
  const { id, node, step } = goal;
  const { status, copies } = facts;
  const trouble = findTrouble(status, goal.knownFailures, findScope(status, [id]));
  if (trouble !== undefined) return stop(trouble);
  if (status.dc === undefined) return waitFor('the election of a DC');
  const clone = status.resourceById.get(id);
  if (clone === undefined || hasPart(clone, ({ flags }) => !flags.managed))
    return stop(`the cluster does not manage ${id} now: end the maintenance first`);
  const target = copies.find(({ name }) => name === node);
  const member = status.nodeByName.get(node);
  if (target === undefined || member?.standby || member?.maintenance)
    return stop(`${node} cannot start a service now`);
  const ban = findBan(goal, status);
  if (ban !== undefined) return stop(`the constraint ${ban} keeps the primary away from ${node}`);
  const hasTried: Situation['hasTried'] = (kind, name) =>
    attempts.some(
      ({ action }) =>
        action.kind === kind && (name === undefined || ('node' in action && action.node === name)),
    );
  const situation = { ...goal, ...facts, clone, target, hasTried };
  const restored = findRestoredNode(status.cib, id);
  if (restored === undefined) {
    if (hasTried('release')) return awaitPrimary(situation);
    if (attempts.some(({ action }) => action.kind !== 'archive'))
      return stop('another command has cancelled the restore');
    return stopCopies(situation);
  }
  if (restored !== node) return stop(`a restore of ${restored} is unfinished: see "crm cluster health"`);
  if (getActiveNodes(clone).length > 0) return waitFor(`the stop of ${id}`);
  const rival = copies.find(copy => copy !== target && copy.role !== 'stopped');
  if (rival !== undefined) return stop(`PostgreSQL runs outside of the cluster on ${rival.name}: stop it`);
  return step === 'begin'
    ? done(...describeNextSteps(situation))
    : (endRecovery(situation) ?? handOver(situation));
}

/** Such as that of a node for reports. The other copies would be given up for one that is never promoted. */
const findBan = ({ id, node }: RestoreGoal, status: ClusterStatus): string | undefined =>
  findLocationScores(status)
    .filter(location => !location.id.startsWith(nameRestoreBan(id, '')))
    .find(
      location =>
        location.resource === id && location.node.name === node && location.score === MINUS_INFINITY,
    )?.id;

function writeBans({ status, id, node }: Situation, bans: readonly XmlElement[]): Write['request'] {
  const changed = replaceLocations(status.cib, other => other === nameRestoreBan(id, node), bans);
  return createWrite(status.cib, changed);
}

const isPrimary = ({ clone, node, target }: Situation): boolean =>
  target.role === 'primary' &&
  clone.children.some(({ role, activeOn }) => role === 'Promoted' && activeOn[0]?.name === node);

function stopCopies(situation: Situation): Decision<RestoreAction> {
  const { id, node, step, target, copies, hasTried } = situation;
  // A person can also have restored or promoted the copy without this procedure.
  if (step === 'finish' && !target.isManual) {
    if (isPrimary(situation)) return done(`${node} is the primary of ${id}, and no restore is unfinished.`);
    return stop(
      `${node} has no restored data; "${formatScript('postgresql-restore', id, `primary=${node}`)}" begins a restore`,
    );
  }
  const primary = copies.find(({ role }) => role === 'primary');
  // A broken database is the usual reason for a restore, so this step may fail.
  if (primary !== undefined && !hasTried('archive'))
    return {
      ...act({ kind: 'archive', node: primary.name } as const, `archive the last WAL of ${primary.name}`),
      mayFail: true,
    };
  return act(
    { kind: 'ban', request: writeBans(situation, [createRestoreBan(id, node)]) },
    `stop ${id} on all nodes`,
  );
}

function describeNextSteps(situation: Situation): readonly string[] {
  const { id, node, target } = situation;
  return [
    `${id} is stopped. ${describeOldData(situation, situation)}`,
    ...describeUnarchived(situation, situation),
    `Restore ${target.pgdata} on ${node} now. Then run: ${formatFinish(id, node)}`,
    `To cancel before that: crm configure delete ${nameRestoreBan(id, node)}`,
  ];
}

/** Nothing when the restored server is stopped, and has no recovery left. */
function endRecovery({ node, target, hasTried }: Situation): Decision<RestoreAction> | undefined {
  switch (target.role) {
    case 'primary':
      if (hasTried('stop')) return stop(`PostgreSQL has started again on ${node}`);
      return act({ kind: 'stop', node }, `stop the restored server on ${node}`);
    case 'standby':
      // A server that a person has started can pause at its target. A stop there would lose that target.
      if (!hasTried('recover'))
        return stop(
          `PostgreSQL on ${node} is still in its recovery: wait for its end, or promote it if it has paused at its target`,
        );
      // The WAL of a large database can take hours.
      return { kind: 'wait', activity: `the recovery on ${node}`, limitMs: Number.POSITIVE_INFINITY };
    case 'stopped':
      if (!target.needsRecovery) return refuseFalseHistory(target);
      if (hasTried('recover')) return stop(`the recovery on ${node} has failed: ${target.recoveryError}`);
      return act({ kind: 'recover', node }, `recover ${node} up to its target`);
  }
}

/** A node that returns would take these data for a continuation of its own. */
function refuseFalseHistory({ name, recoveryEnd }: Copy): Decision<never> | undefined {
  const timeline = recoveryEnd?.strayTimeline;
  if (timeline === undefined) return undefined;
  return stop(
    `the archive names a later timeline than ${timeline}, but has given no WAL of it, so the history of the recovered data is wrong`,
    `restore ${name} again in the same way, with the target timeline ${timeline}`,
  );
}

function handOver(situation: Situation): Decision<RestoreAction> {
  const { id, node, target, copies, record, hasTried } = situation;
  assert(target.role === 'stopped' && !target.needsRecovery, 'the restored copy has ended its recovery');
  const { position, mark, problems } = target;
  if (position === undefined || problems.length > 0) return stop(...describeUnusableCopy(target));
  const others = copies.filter(copy => copy !== target);
  const isRecorded = record?.system === position.system && listRecordedNodes(record).join() === node;
  // A snapshot has no timeline of its own, but it is behind a mark.
  const isRestored = target.isManual || !holds(position, mark);
  const mistaken = others.find(({ isManual }) => isManual);
  if (!target.isManual && mistaken !== undefined)
    return stop(`${mistaken.name} has been restored, and not ${node}`);
  if (!isRecorded && !isRestored && others.every(copy => holds(position, copy.mark)))
    return stop(`${node} still has the present data: restore it first`);
  // A recovery can take hours, and a primary that returns meanwhile has more commits than the archive.
  const returned = others.find(({ name }) => !situation.plannedNodes.includes(name));
  if (returned !== undefined)
    return stop(
      `${returned.name} has come online, and the plan did not replace its data`,
      ...describeWayBack(situation, situation),
    );
  // The plan of this run is older than the recovery.
  const shortfall = hasTried('recover') ? describeShortfall(situation, situation) : [];
  if (shortfall.length > 0)
    return stop(
      ...shortfall,
      ...describeWayBack(situation, situation),
      'To accept the loss, repeat this command.',
    );
  if (!isRecorded) return act({ kind: 'record', node }, `record ${node} as the primary`);
  const kept = others.find(({ name }) => !hasTried('give-up', name));
  if (kept !== undefined)
    return act({ kind: 'give-up', node: kept.name }, `set the data of ${kept.name} aside`);
  if (!hasTried('accept')) return act({ kind: 'accept', node }, `accept the data of ${node}`);
  return act({ kind: 'release', request: writeBans(situation, []) }, `start ${id}`);
}

function awaitPrimary(situation: Situation): Decision<RestoreAction> {
  const { id, node, clone } = situation;
  if (isStoppedOnPurpose(clone))
    return done(
      `${id} stays stopped, as it was; "crm resource start ${id}" promotes ${node}, and copies the others.`,
    );
  return isPrimary(situation)
    ? done(`${node} is the primary of ${id}.`)
    : waitFor(`the promotion of ${node}`);
}

/** The ban stays after a failure: a start would serve the data that the person wants to get rid of. */
export const describeUnfinishedRestore = ({ id, node }: RestoreGoal): string =>
  `${id} stays stopped while the constraint ${nameRestoreBan(id, node)} exists; the same command continues, and "crm cluster health" shows the state`;
