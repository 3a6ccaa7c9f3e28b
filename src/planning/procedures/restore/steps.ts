import { addDeletionRequest, withoutDeletionRequests } from '../../../core/cib/deletion-request.ts';
import { PROMOTION_SCORE_PREFIX } from '../../../core/scheduler/model/node.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { attribute, element, withAttribute, type XmlElement } from '../../../core/xml/element.ts';
import { planStops, selectActive } from '../../base/deletion-stops.ts';
import { formatNames } from '../../base/names.ts';
import { createWrite } from '../../change.ts';
import { createPlan } from '../../plan.ts';
import { decideAftermath, type Write } from '../aftermath.ts';
import { type Census, listOutages } from '../census.ts';
import { listServices, type Service } from '../copies.ts';
import { act, type Decision, done, type Past, stop, waitFor } from '../decision.ts';
import { findRequest, refuseStop, withdrawStops } from '../deletion.ts';
import { describeActivity, findTrouble, listFailureKeys } from '../outlook.ts';
import { hasResources, type Restored, restoreConfiguration } from './restore.ts';

export interface RestoreGoal {
  readonly saved: XmlElement;
  readonly census: Census;
  /** The cluster whose plan the administrator has confirmed. Absent for new hosts. */
  readonly confirmed: ScheduleInput | undefined;
  /** The nodes whose secrets differ from the backup. */
  readonly outdatedNodes: readonly string[];
  /** The nodes whose secrets could not be read. */
  readonly unreadNodes: readonly string[];
  readonly timeoutMs: number;
}

export type RestoreAction =
  | Write
  | { readonly kind: 'secrets'; readonly node: string }
  | { readonly kind: 'stop-newer' | 'restore'; readonly request: Write['request'] };

type Next = Decision<RestoreAction>;

const REQUEST_KEY = 'restore';

/** Agents elect a primary in their monitors, so an idle cluster can still make progress. */
const MAX_IDLE_MS = 120_000;

/** The schema of an empty cluster is that of the backup afterwards. */
export function createRestoredCib(present: XmlElement, saved: XmlElement): Restored {
  const schema = attribute(hasResources(present) ? present : saved, 'validate-with');
  return restoreConfiguration(withAttribute(present, 'validate-with', schema), saved);
}

/** The change that a restore would make. The notes of agents are no part of it. */
function formatDifferences(input: ScheduleInput, saved: XmlElement): string {
  const cib = withoutDeletionRequests(input.cib);
  const { differences } = createPlan({ ...input, cib }, restoreConfiguration(cib, saved).cib, {
    isQuick: true,
  });
  return differences.map(difference => JSON.stringify(difference)).join();
}

export function decideRestore(input: ScheduleInput, goal: RestoreGoal, past: Past<RestoreAction>): Next {
  const { saved, confirmed, outdatedNodes } = goal;
  const actions = past.attempts.map(({ action }) => action);
  const present = schedule(input);
  if (actions.some(({ kind }) => kind === 'restore')) return awaitServices(present, goal, past);
  const isChanged = confirmed
    ? formatDifferences(input, saved) !== formatDifferences(confirmed, saved)
    : hasResources(input.cib);
  if (isChanged)
    return stop('the configuration has changed since the plan; repeat the command to see the new one');
  const node = outdatedNodes[actions.filter(({ kind }) => kind === 'secrets').length];
  if (node !== undefined) return act({ kind: 'secrets', node }, `write the secrets on ${node}`);
  const schema = attribute(createRestoredCib(input.cib, saved).cib, 'validate-with');
  if (schema !== attribute(input.cib, 'validate-with'))
    return act({
      kind: 'write',
      request: { kind: 'cib', operation: 'modify', input: element('cib', { 'validate-with': schema }) },
    });
  const { cib } = restoreConfiguration(withoutDeletionRequests(input.cib), saved);
  const request = createWrite(input.cib, cib);
  const restore = act({ kind: 'restore', request } as const, 'restore the configuration');
  const newer = planStops(input, cib);
  if (actions.some(({ kind }) => kind === 'stop-newer')) {
    // `newer` lacks a resource that its failed stop has blocked.
    const due = [findRequest(input.cib, REQUEST_KEY), newer].flatMap(stops => stops?.stopped ?? []);
    const active = selectActive(present.status, due);
    if (active.length === 0) return restore;
    const activity = describeActivity(present);
    return activity === undefined ? refuseStop(active) : waitFor(activity);
  }
  if (newer === undefined) return restore;
  const stops = createWrite(input.cib, addDeletionRequest(input.cib, { ...newer, key: REQUEST_KEY }));
  return act({ kind: 'stop-newer', request: stops }, `stop ${formatNames(newer.stopped)}`);
}

function awaitServices(present: Schedule, goal: RestoreGoal, { waitedMs }: Past<RestoreAction>): Next {
  const { status } = present;
  const activity = describeActivity(present);
  if (activity !== undefined) return waitFor(activity);
  const down = formatNames(listOutages(status, goal.census).map(({ id }) => id));
  if (down !== '') {
    const trouble = findTrouble(
      status,
      goal.confirmed ? listFailureKeys(readClusterStatus(goal.confirmed)) : [],
    );
    if (trouble === undefined && (waitedMs.get(down) ?? 0) < MAX_IDLE_MS) return waitFor(down);
    return stop(`the backup is restored, but not all services run: ${down}`, ...(trouble ? [trouble] : []));
  }
  const unread = formatNames(goal.unreadNodes.filter(name => status.nodeByName.get(name)?.online));
  return unread === ''
    ? done('The backup is restored, and all services that ran at its time run.')
    : stop(`${unread} can get services, but may lack their secrets; "cibsecret sync" copies them`);
}

export const RESTORE_ADVICE = 'the restore is unfinished; the same command continues it';

export function giveRestoreBack(input: ScheduleInput, goal: RestoreGoal, past: Past<RestoreAction>): Next {
  const status = readClusterStatus(input);
  const down = listOutages(status, goal.census).map(({ id }) => id);
  const isWritten = past.attempts.some(
    ({ action, result }) => action.kind === 'restore' && action.request !== undefined && result.kind === 'ok',
  );
  const absent = formatNames(Object.keys(goal.census).filter(id => !status.resourceById.has(id)));
  const advice = [
    ...(absent === '' ? [] : [`the configuration still lacks ${absent}`]),
    ...listServices(status).flatMap(service =>
      down.includes(service.id) ? adviseOnPrimary(service, { ...input, cib: goal.saved }) : [],
    ),
    ...status.nodes
      .filter(({ kind, online, unclean }) => kind === 'cluster' && (!online || unclean))
      .map(({ name }) => `${name} is offline; "crm cluster start ${name}" lets it join`),
    ...(isWritten && goal.confirmed
      ? ['"crm configure undo" brings the configuration from before back']
      : []),
    RESTORE_ADVICE,
  ];
  return withdrawStops(input, REQUEST_KEY, past) ?? decideAftermath(input, { ...goal, advice }, past);
}

/** Some agents promote nothing without a score. The one in the backup may be older than the data, so a person must choose. */
function adviseOnPrimary({ id, kind, copies }: Service, backup: ScheduleInput): readonly string[] {
  if (kind !== 'primary' || copies.some(({ score = 0 }) => score > 0)) return [];
  const names = copies.map(({ resource }) => `${PROMOTION_SCORE_PREFIX}${resource}`);
  const [best] = readClusterStatus(backup)
    .nodes.flatMap(node =>
      names.map(name => ({ node: node.name, name, score: Number(node.attributes.get(name)) })),
    )
    .filter(({ score }) => score > 0)
    .sort((left, right) => right.score - left.score);
  if (best === undefined) return [];
  return [
    `the agent of ${id} has chosen no primary. At the time of the backup, its choice was ${best.node}`,
    `after a failover or switchover since then, ${best.node} can lack confirmed changes: choose the node that was the primary last`,
    `if ${best.node} still has the newest data, "crm node attribute ${best.node} set ${best.name} 1" has it promoted`,
  ];
}
