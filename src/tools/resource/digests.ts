/** `--digests`: the parameter digests by which the scheduler detects a changed configuration of a running resource. */
import { milliseconds } from '../../core/base/time.ts';
import { digestOfParameters, parametersForDigest } from '../../core/cib/operation-digests.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { findResourceHistory } from '../../core/operation-history/node-history.ts';
import {
  isLastFailure,
  isRecurring,
  type OperationRecord,
  readOperationRecords,
} from '../../core/operation-history/operation-record.ts';
import type { NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { findOperation, readOperationMeta } from '../../core/status/operations.ts';
import { element } from '../../core/xml/element.ts';
import { operationError, ToolError } from '../shared/tool.ts';
import { type CommandContext, getConfiguredId, getSelectedNode, getSelectedResource } from './context.ts';

type Parameters = Readonly<Record<string, string>>;

export function printDigests(context: CommandContext, overrides: Parameters): ExitCode {
  const resource = getSelectedResource(context);
  const node = getSelectedNode(context);
  if (node === undefined) throw new ToolError('usage', 'Must supply a node name with -N');
  if (resource.kind !== 'primitive') throw operationError('unimplemented', 'Operation not supported');
  const record = findBestRecord(context, resource, node);
  const task = record?.operation ?? 'start';
  const interval = milliseconds(Number(overrides.CRM_meta_interval ?? record?.interval ?? 0) || 0);
  const settings = { task, interval, record, overrides };
  const sets = getParameterSets(context, resource, node, settings);
  printDigestSets(context, getConfiguredId(resource), node, { ...settings, sets });
  return 'ok';
}

interface OperationSettings {
  readonly task: string;
  readonly interval: ReturnType<typeof milliseconds>;
  readonly record: OperationRecord | undefined;
  readonly overrides: Parameters;
}

interface ParameterSets {
  readonly all: Parameters;
  readonly nonprivate: Parameters;
  /** Only if the agent can reload some parameters without a restart. */
  readonly nonreloadable: Parameters | undefined;
}

/** The history records which parameters are private and which require a restart, according to the agent's metadata. */
function getParameterSets(
  context: CommandContext,
  resource: ResourceStatus,
  node: NodeStatus,
  { task, interval, record, overrides }: OperationSettings,
): ParameterSets {
  const { status } = context;
  const parameters = readParameters(status, resource, node);
  const config = findOperation(resource, task, interval, { includeDisabled: true })?.xml;
  const meta = readOperationMeta(status, resource, {
    name: task,
    interval,
    config,
    parameters: () => parameters,
  });
  const timeout = overrides.CRM_meta_timeout ?? meta.get('timeout');
  const parseNames = (text: string | undefined) => text?.split(' ').filter(name => name !== '');
  const privateNames = parseNames(record?.privateParameters);
  const restartNames = parseNames(record?.restartParameters);
  const sets = parametersForDigest({
    parameters: { ...Object.fromEntries(parameters), ...overrides },
    interval,
    ...(timeout === undefined ? {} : { timeout }),
    ...(privateNames === undefined ? {} : { privateNames }),
    ...(restartNames === undefined ? {} : { restartNames }),
  });
  const { CRM_meta_timeout: _, ...nonprivate } = sets.nonprivate;
  const nonreloadable = record?.restartDigest === undefined ? undefined : sets.nonreloadable;
  return { all: sets.all, nonprivate, nonreloadable };
}

const STARTING_OPERATIONS: ReadonlySet<string> = new Set(['monitor', 'start', 'promote', 'migrate_from']);

/**
 * Finds the record whose digests the scheduler compares: the latest one, but a start or probe is not replaced by another
 * operation, a recurring operation by a single one, a success by a failure, or a record with a restart digest by one
 * without.
 */
function findBestRecord(
  { status }: CommandContext,
  resource: ResourceStatus,
  node: NodeStatus,
): OperationRecord | undefined {
  const history = findResourceHistory(status.nodeHistories.get(node.name), resource.historyId ?? resource.id);
  const records = history === undefined ? [] : readOperationRecords(history.xml);
  return records.reduce<OperationRecord | undefined>(
    (best, record) => (best === undefined || isBetter(record, best) ? record : best),
    undefined,
  );
}

const isStartOrProbe = (record: OperationRecord): boolean =>
  !isRecurring(record) && STARTING_OPERATIONS.has(record.operation ?? '');

function isBetter(record: OperationRecord, best: OperationRecord): boolean {
  if (isStartOrProbe(best) && !isStartOrProbe(record)) return false;
  if (isRecurring(best) && !isStartOrProbe(record) && !isRecurring(record)) return false;
  if (!isLastFailure(best) && isLastFailure(record)) return false;
  if (best.restartDigest !== undefined && record.restartDigest === undefined) return false;
  return record.call > best.call;
}

function printDigestSets(
  { report }: CommandContext,
  id: string,
  node: NodeStatus,
  { task, interval, sets }: OperationSettings & { readonly sets: ParameterSets },
): void {
  const digests = [
    { type: 'all', label: 'all parameters', parameters: sets.all },
    { type: 'nonprivate', label: 'non-private parameters', parameters: sets.nonprivate },
    { type: 'nonreloadable', label: 'non-reloadable parameters', parameters: sets.nonreloadable },
  ].flatMap(({ type, label, parameters }) =>
    parameters === undefined ? [] : [{ type, label, parameters, hash: digestOfParameters(parameters) }],
  );
  for (const { label, hash } of digests) report.line(`${hash} (${label})`);
  report.xml(
    element(
      'digests',
      { resource: id, node: node.name, task, interval: `${interval}ms` },
      digests.map(({ type, hash, parameters }) =>
        element('digest', { type, hash }, [element('parameters', parameters)]),
      ),
    ),
  );
}
