/** Cluster options that the controller uses. */
import { type Duration, instant, milliseconds, seconds } from '../../base/time.ts';
import { unpackNvpairs } from '../../cib/nvpairs.ts';
import type { RuleContext } from '../../cib/rules/context.ts';
import { sectionOf } from '../../cib/sections.ts';
import { parseBoolean } from '../../model/boolean.ts';
import { parseInterval } from '../../model/interval.ts';
import { type ClusterOptionName, readClusterOption } from '../../model/options/registry.ts';
import type { XmlElement } from '../../xml/element.ts';

export interface Options {
  readonly dcDeadtime: Duration;
  readonly electionTimeout: Duration;
  /** How long a member may be without a confirmed join before it is fenced. */
  readonly joinLimit: Duration;
  readonly recheckInterval: Duration;
  readonly shutdownEscalation: Duration;
  readonly shutdownLock: boolean;
  /** Delay between a change of the CIB and the scheduler run for it. */
  readonly transitionDelay: Duration;
  readonly fencingEnabled: boolean;
  /** Configured nodes that were never members are fenced before any resource starts. */
  readonly startupFencing: boolean;
  /** `no-quorum-policy=ignore`. */
  readonly ignoresQuorum: boolean;
  /** `no-quorum-policy=fence`. */
  readonly fencesWithoutQuorum: boolean;
  /** Reaction to the report that this node was fenced. */
  readonly fencingReaction: 'stop' | 'panic';
  /** A failed start sets the fail count to INFINITY, so that the resource does not start there again. */
  readonly startFailureIsFatal: boolean;
  readonly maxFencingAttempts: number;
  /** Parallel actions on one node; 0: depends on its processors. */
  readonly nodeActionLimit: number;
  /** Load of all processors above which nodes get fewer actions; 1: 100 %. */
  readonly loadThreshold: number;
}

/** Shorter than the default of `join-integration-timeout`, because the services of the node are not recovered meanwhile. */
const JOIN_LIMIT = seconds(60);

export function readOptions(cib: XmlElement | undefined, context: RuleContext): Options {
  const section = cib === undefined ? undefined : sectionOf(cib, 'crm_config');
  const { values } = unpackNvpairs(section, {
    setName: 'cluster_property_set',
    context,
    firstSetId: 'cib-bootstrap-options',
  });
  const duration = (name: ClusterOptionName): Duration =>
    parseInterval(readClusterOption(name, values) ?? '') ?? milliseconds(0);
  const count = (name: ClusterOptionName): number =>
    Math.max(0, Number.parseInt(readClusterOption(name, values) ?? '0', 10) || 0);
  const quorumPolicy = readClusterOption('no-quorum-policy', values);
  return {
    dcDeadtime: duration('dc-deadtime'),
    electionTimeout: duration('election-timeout'),
    joinLimit: values.has('join-integration-timeout') ? duration('join-integration-timeout') : JOIN_LIMIT,
    recheckInterval: duration('cluster-recheck-interval'),
    shutdownEscalation: duration('shutdown-escalation'),
    shutdownLock: parseBoolean(readClusterOption('shutdown-lock', values)) === true,
    transitionDelay: duration('transition-delay'),
    fencingEnabled: parseBoolean(readClusterOption('fencing-enabled', values)) !== false,
    startupFencing: parseBoolean(readClusterOption('startup-fencing', values)) !== false,
    ignoresQuorum: quorumPolicy === 'ignore',
    fencesWithoutQuorum: quorumPolicy === 'fence' || quorumPolicy === 'suicide',
    fencingReaction: readClusterOption('fencing-reaction', values) === 'panic' ? 'panic' : 'stop',
    startFailureIsFatal: parseBoolean(readClusterOption('start-failure-is-fatal', values)) !== false,
    maxFencingAttempts: count('fencing-max-attempts'),
    nodeActionLimit: count('node-action-limit'),
    loadThreshold: Number.parseFloat(readClusterOption('load-threshold', values) ?? '0') / 100,
  };
}

export const DEFAULT_OPTIONS = readOptions(undefined, { now: instant(0) });
