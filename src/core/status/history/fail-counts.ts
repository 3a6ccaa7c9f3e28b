import { parseInteger } from '../../base/integer.ts';
import { memoize } from '../../base/memoize.ts';
import { equalsIgnoringCase } from '../../base/text.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { addScores, parseScore, type Score, ZERO } from '../../model/score.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';
import { attribute } from '../../xml/element.ts';
import type { ConfiguredOperation, NodeStatus, ResourceFlags } from '../cluster-status.ts';

/** The parts of a resource that its fail counts depend on. */
export interface FailingResource {
  readonly id: string;
  readonly historyId?: string | undefined;
  readonly flags: Pick<ResourceFlags, 'unique' | 'bundled'>;
  readonly failureTimeout: number;
  readonly operations: readonly ConfiguredOperation[];
  readonly launched: readonly FailingResource[];
}

interface FailCount {
  readonly count: number;
  /** In seconds since 1970; 0 if there is none. */
  readonly lastFailure: number;
}

interface Failures {
  count: Score;
  last: number;
}

/** Failures of all operations on a node, by resource id. */
interface RecordedFailures {
  readonly byId: ReadonlyMap<string, Failures>;
  /** Without instance numbers: the sums over all instances of a clone. */
  readonly byPlainId: ReadonlyMap<string, Failures>;
}

/** Cached: the attributes of a node that was read completely never change. */
const readFailures = memoize((attributes: ReadonlyMap<string, string>): RecordedFailures => {
  const byId = new Map<string, Failures>();
  attributes.forEach((value, name) => {
    if (name.startsWith('fail-count-') || name.startsWith('last-failure-')) addAttribute(byId, name, value);
  });
  const byPlainId = byId.size === 0 ? byId : new Map<string, Failures>();
  for (const [id, failures] of byId) addFailures(byPlainId, stripInstanceNumber(id), failures);
  return { byId, byPlainId };
});

const FAILURE_ATTRIBUTE = /^(fail-count|last-failure)-(.+?)#.+_\d+$/;

function addAttribute(byId: Map<string, Failures>, name: string, value: string): void {
  const match = FAILURE_ATTRIBUTE.exec(name);
  if (match === null) return;
  const [, kind, id = ''] = match;
  if (kind === 'fail-count') addFailures(byId, id, { count: parseScore(value) ?? ZERO, last: 0 });
  else addFailures(byId, id, { count: ZERO, last: parseInteger(value) ?? 0 });
}

function addFailures(byId: Map<string, Failures>, id: string, { count, last }: Readonly<Failures>): void {
  const failures = byId.get(id);
  if (failures === undefined) {
    byId.set(id, { count, last: Math.max(last, 0) });
  } else {
    failures.count = addScores(failures.count, count);
    failures.last = Math.max(failures.last, last);
  }
}

/** Whether the node has a fail count of any resource. */
export const hasFailures = (node: Pick<NodeStatus, 'attributes'>): boolean =>
  readFailures(node.attributes).byId.size > 0;

interface FailCountQuery {
  readonly now: number;
  /** Expired failures do not count. */
  readonly effective: boolean;
  /** Failures of the resources that run in this one count, too. */
  readonly includeLaunched?: boolean;
}

const NO_FAILURES: FailCount = { count: 0, lastFailure: 0 };

function findFailures(resource: FailingResource, node: Pick<NodeStatus, 'attributes'>): Failures | undefined {
  const { byId, byPlainId } = readFailures(node.attributes);
  const id = resource.historyId ?? resource.id;
  return resource.flags.unique ? byId.get(id) : byPlainId.get(stripInstanceNumber(id));
}

/** In seconds since 1970, by the clock of the DC; 0 if there is none. An ignored failure has this time, but no count. */
export const getLastFailureTime = (resource: FailingResource, node: Pick<NodeStatus, 'attributes'>): number =>
  findFailures(resource, node)?.last ?? 0;

/** Returns how often a resource has failed on a node. */
export function getFailCount(
  resource: FailingResource,
  node: Pick<NodeStatus, 'attributes'>,
  query: FailCountQuery,
): FailCount {
  if (!hasFailures(node)) return NO_FAILURES;
  const failures = findFailures(resource, node);
  let count: number = failures?.count ?? 0;
  let last = failures?.last ?? 0;
  const timeout = resource.failureTimeout;
  if (query.effective && count > 0 && last > 0 && timeout > 0) {
    if (query.now > last + Math.round(timeout / 1000)) count = 0;
  }
  if (query.includeLaunched === true && !resource.flags.bundled) {
    for (const launched of resource.launched) {
      const launchedFailures = getFailCount(launched, node, query);
      count += launchedFailures.count;
      last = Math.max(last, launchedFailures.lastFailure);
    }
  }
  return { count, lastFailure: count > 0 && last > 0 ? last : 0 };
}

/** Whether one of the records is a failure with `on-fail=block`. Such failures never expire. */
export function blocksOnFailure(
  resource: Pick<FailingResource, 'id' | 'operations'>,
  records: readonly OperationRecord[],
): boolean {
  return resource.operations.some(
    operation =>
      attribute(operation.xml, 'on-fail') === 'block' &&
      records.some(record => isFailureOf(record, resource, operation)),
  );
}

function isFailureOf(
  record: OperationRecord,
  resource: Pick<FailingResource, 'id'>,
  { name, interval }: ConfiguredOperation,
): boolean {
  if (record.interval !== interval || !equalsIgnoringCase(record.operation, name)) return false;
  const id = stripInstanceNumber(resource.id);
  if (equalsIgnoringCase(record.id, `${id}_last_failure_0`)) return true;
  return (
    equalsIgnoringCase(record.id, `${id}_${name}_${interval}`) &&
    record.exitStatus !== record.expectedExitStatus
  );
}
