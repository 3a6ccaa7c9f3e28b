import {
  DEFAULT_PRIVATE_PARAMETERS,
  digestOfParameterMap,
  isDigestedParameter,
} from '../../cib/operation-digests.ts';
import { matchesDigest } from '../../model/secrets.ts';
import type { OperationRecord } from '../../operation-history/operation-record.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import type { DigestCache } from '../cluster-status.ts';
import { getOperationDefinition, type OperationDefinition } from '../configuration/operation-definitions.ts';
import type { OperatedResource, OperationContext } from '../operations.ts';

/**
 * Comparison of the recorded parameters of an operation with the current ones. `restart`: the resource must restart to
 * use the current ones. `unknown`: the record has no digest.
 */
type DigestVerdict = 'match' | 'unknown' | 'mismatch' | 'restart';

interface CachedComparison {
  /** The first record that was compared. */
  readonly record: OperationRecord;
  readonly definition: OperationDefinition;
  readonly parameters: () => ReadonlyMap<string, string>;
  /** The first record has a digest of the parameters whose change requires a restart. */
  readonly hasRestartDigest: boolean;
  verdict: DigestVerdict;
}

interface DigestContext extends OperationContext {
  readonly cib: XmlElement;
  readonly sanitized: boolean;
  readonly expiredRecords: ReadonlySet<OperationRecord>;
  /** Results of `compareDigests` for this status. */
  readonly digestCache: DigestCache;
}

interface DigestNode {
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
}

interface DigestQuery {
  readonly record: OperationRecord;
  /** Parameters of the resource on the node. */
  readonly parameters: () => ReadonlyMap<string, string>;
}

/** Compares the digests of a recorded operation with those of its parameters now. */
export function compareDigests(
  context: DigestContext,
  resource: OperatedResource,
  node: DigestNode,
  query: DigestQuery,
): DigestVerdict {
  const { record } = query;
  const comparison = getComparison(context, resource, node, query);
  const { definition, hasRestartDigest } = comparison;
  // An expired failure must run again, so its digest never matches.
  const restartDigest = context.expiredRecords.has(record) ? 'expired' : record.restartDigest;
  if (
    hasRestartDigest &&
    restartDigest !== undefined &&
    !matchesDigest(restartDigest, definition.restartDigest)
  ) {
    comparison.verdict = 'restart';
  } else if (record.digest === undefined) {
    comparison.verdict = 'unknown';
  } else if (matchesDigest(record.digest, definition.digest)) {
    comparison.verdict = 'match';
  } else if (record.interval !== 0 || comparison.verdict !== 'restart') {
    comparison.verdict = 'mismatch';
  }
  return comparison.verdict;
}

const formatCacheKey = ({ id }: OperatedResource, { operation = '', interval }: OperationRecord): string =>
  `${id}_${operation}_${interval}`;

function getComparison(
  context: DigestContext,
  resource: OperatedResource,
  node: DigestNode,
  query: DigestQuery,
): CachedComparison {
  const key = formatCacheKey(resource, query.record);
  let nodeCache = context.digestCache.get(node.name) as Map<string, CachedComparison> | undefined;
  if (nodeCache === undefined) {
    nodeCache = new Map();
    context.digestCache.set(node.name, nodeCache);
  }
  const cached = nodeCache.get(key);
  if (cached !== undefined) return cached;
  const comparison = createComparison(context, resource, node, query);
  nodeCache.set(key, comparison);
  return comparison;
}

function createComparison(
  context: DigestContext,
  resource: OperatedResource,
  node: DigestNode,
  { record, parameters }: DigestQuery,
): CachedComparison {
  const definition = getOperationDefinition(context, resource, {
    name: record.operation ?? '',
    interval: record.interval,
    parameters,
    nodeAttributes: node.attributes,
    restartParameters: record.restartParameters,
  });
  const hasRestartDigest = context.expiredRecords.has(record) || record.restartDigest !== undefined;
  const verdict = record.interval === 0 && definition.hasOwnParameters ? 'restart' : 'match';
  return { record, definition, parameters, hasRestartDigest, verdict };
}

/**
 * Whether a recorded operation, compared before, differs only in private parameters. In a sanitized CIB these are
 * missing, so such a difference does not count.
 */
export function differsOnlyInPrivateParameters(
  context: DigestContext,
  resource: OperatedResource,
  node: DigestNode,
  record: OperationRecord,
): boolean {
  if (!context.sanitized || record.secureDigest === undefined) return false;
  const nodeCache = context.digestCache.get(node.name) as Map<string, CachedComparison> | undefined;
  const comparison = nodeCache?.get(formatCacheKey(resource, record));
  return (
    comparison !== undefined &&
    comparison.verdict !== 'match' &&
    calculateNonprivateDigest(context, resource, comparison) === record.secureDigest
  );
}

/** Older versions leave out `DEVICE_PARAMETER`s and parameters of the operation from digests without private parameters. */
const OLD_DIGESTS_UNTIL = [3, 16, 0] as const;

const DEVICE_PARAMETER =
  /^(?:provides|stonith-timeout|pcmk_(?:action_limit|delay_base|delay_max|host_argument|host_check|host_list|host_map)|pcmk_[^_]*_(?:action|timeout|retries))$/;

/**
 * The digest of the current parameters without the private ones. Like Pacemaker's, it never includes the timeout, which
 * the recorded digest of a recurring operation does. So a simulation schedules such an operation again.
 */
function calculateNonprivateDigest(
  context: DigestContext,
  resource: OperatedResource,
  { record, definition, parameters }: CachedComparison,
): string {
  const privateNames = (record.privateParameters ?? '').split(' ');
  const isOld = hasOldDigests(
    attribute(record.xml, 'crm_feature_set') ?? attribute(context.cib, 'crm_feature_set'),
  );
  const isOldDevice = isOld && resource.agent?.standard.toLowerCase() === 'stonith';
  const nonprivate = new Map<string, string>();
  for (const [name, value] of isOld ? parameters() : definition.parameters) {
    if (privateNames.includes(name) || (isOldDevice && DEVICE_PARAMETER.test(name))) continue;
    if (isDigestedParameter(name)) nonprivate.set(name, value);
  }
  return digestOfParameterMap(nonprivate);
}

function hasOldDigests(featureSet: string | undefined): boolean {
  if (featureSet === undefined) return false;
  const parts = featureSet.split('.').map(Number);
  for (const [index, number] of OLD_DIGESTS_UNTIL.entries()) {
    if ((parts[index] ?? 0) !== number) return (parts[index] ?? 0) < number;
  }
  return false;
}

/** Calculates the digests of a fence device's parameters that are recorded when the device unfences a node. */
export function calculateUnfencingDigests(
  { cib }: Pick<DigestContext, 'cib'>,
  parameters: () => ReadonlyMap<string, string>,
): { readonly all: string; readonly nonprivate: string } {
  const isOld = hasOldDigests(attribute(cib, 'crm_feature_set'));
  const all = new Map<string, string>();
  const nonprivate = new Map<string, string>();
  for (const [name, value] of parameters()) {
    if (!isDigestedParameter(name)) continue;
    all.set(name, value);
    const isExcluded = DEFAULT_PRIVATE_PARAMETERS.includes(name) || (isOld && DEVICE_PARAMETER.test(name));
    if (!isExcluded) nonprivate.set(name, value);
  }
  return { all: digestOfParameterMap(all), nonprivate: digestOfParameterMap(nonprivate) };
}
