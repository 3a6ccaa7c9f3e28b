/** The progress of a deployment, as a set of cluster properties for each service. Like that of a roll, it lacks the command. */

import {
  BOOLEAN,
  COUNT,
  list,
  oneOf,
  optional,
  record,
  TEXT,
  type TypeOf,
} from '../../../core/base/shape.ts';
import { formatDeployCommand } from '../../../core/cib/procedure-records.ts';
import { DEPLOY_PREFIX } from '../../../core/model/command-ids.ts';
import { FORMAT_VERSIONS } from '../../../core/model/formats.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { type ProgressSet, RUNNER, readProgressSet, writeProgressSet } from '../progress-set.ts';

const DEPLOYMENT = record(
  {
    format: oneOf(FORMAT_VERSIONS['deployment progress']),
    nodes: list(TEXT),
    /** On these hosts, a command has begun. All others still have the old release. */
    touched: list(TEXT),
    /** These hosts have the new release. */
    finished: list(TEXT),
    step: oneOf('choose', 'move', 'command', 'installed', 'start', 'watch'),
    /** The host of the step. */
    node: optional(TEXT),
    /** The new release has served clients, and has passed its watch. */
    isProven: BOOLEAN,
    /** The keys of the runs that a restart must end. */
    oldRuns: optional(list(TEXT)),
    /** The place in the record of events at which the deployment began. */
    firstEvent: COUNT,
    /** A short digest of the command. */
    work: TEXT,
    runner: optional(RUNNER),
    /** Why it has stopped. */
    trouble: optional(TEXT),
  },
  { isOpen: true },
);
export type Deployment = TypeOf<typeof DEPLOYMENT>;

const describeSet = (service: string): ProgressSet<Deployment> => ({
  id: `${DEPLOY_PREFIX}${service}`,
  prefix: 'deploy-',
  shape: DEPLOYMENT,
  command: formatDeployCommand(service),
});

/** Throws `UnreadableProgress`. */
export const readDeployment = (cib: XmlElement, service: string): Deployment | undefined =>
  readProgressSet(cib, describeSet(service));

export const writeDeployment = (
  cib: XmlElement,
  service: string,
  progress: Deployment | undefined,
): XmlElement => writeProgressSet(cib, describeSet(service), progress);

export const listUnfinished = ({ nodes, finished }: Deployment): readonly string[] =>
  nodes.filter(node => !finished.includes(node));

/** The hosts that may have half a release, or a bad one. */
export const listDoubted = ({ touched, finished }: Deployment): readonly string[] =>
  touched.filter(node => !finished.includes(node));

/** After a bad release, and for each repetition without `--continue`: the same command can have another input. */
export function beginAgain({ node, oldRuns, ...progress }: Deployment): Deployment {
  return { ...progress, finished: [], step: 'choose', isProven: false };
}
