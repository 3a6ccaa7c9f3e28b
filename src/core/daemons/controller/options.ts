/** Cluster options that the controller uses. */

import { type Duration, instant } from '../../base/time.ts';
import { readClusterOptions } from '../../cib/cluster-options.ts';
import type { RuleContext } from '../../cib/rules/context.ts';
import type { ClusterOptionName } from '../../model/options/registry.ts';
import { parseScore } from '../../model/score.ts';
import type { XmlElement } from '../../xml/element.ts';

export interface Options {
  readonly dcDeadtime: Duration;
  readonly electionTimeout: Duration;
  /** How long a member may be without a confirmed join before it is fenced. */
  readonly joinLimit: Duration;
  /** How long a new member may be without a `pacemakerd` before it is fenced; 0: no limit. */
  readonly nodePendingTimeout: Duration;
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

export function readOptions(cib: XmlElement | undefined, context: RuleContext): Options {
  const { text, flag, duration, count } = readClusterOptions(cib, context);

  // In Pacemaker, a timer of 0 does not run. Here it would end at once, and get a healthy node fenced. So 0 selects the default.
  const limit = (name: ClusterOptionName): Duration =>
    duration(name) || readClusterOptions(undefined, context).duration(name);

  const quorumPolicy = text('no-quorum-policy');
  return {
    dcDeadtime: duration('dc-deadtime'),
    electionTimeout: limit('election-timeout'),
    joinLimit: limit('join-integration-timeout'),
    nodePendingTimeout: duration('node-pending-timeout'),
    recheckInterval: duration('cluster-recheck-interval'),
    shutdownEscalation: limit('shutdown-escalation'),
    shutdownLock: flag('shutdown-lock'),
    transitionDelay: duration('transition-delay'),
    fencingEnabled: flag('fencing-enabled'),
    startupFencing: flag('startup-fencing'),
    ignoresQuorum: quorumPolicy === 'ignore',
    // `suicide` is the earlier name of `fence`.
    fencesWithoutQuorum: quorumPolicy === 'fence' || quorumPolicy === 'suicide',
    fencingReaction: text('fencing-reaction') === 'panic' ? 'panic' : 'stop',
    startFailureIsFatal: flag('start-failure-is-fatal'),
    maxFencingAttempts: parseScore(text('fencing-max-attempts') ?? '') ?? 0,
    nodeActionLimit: count('node-action-limit'),
    loadThreshold: Number.parseFloat(text('load-threshold') ?? '0') / 100,
  };
}

export const DEFAULT_OPTIONS = readOptions(undefined, { now: instant(0) });
