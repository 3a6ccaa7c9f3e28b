/** The steps of a deployment in words, for `--plan`. */

import { formatSeconds } from '../../../core/base/duration-text.ts';
import type { ScheduleInput } from '../../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../core/status/read-cluster-status.ts';
import { findService, listHostsOf } from '../copies.ts';
import { findSpareHost, orderHosts } from './copies.ts';
import { hasOverlap } from './overlap-set.ts';
import { type Deployment, listUnfinished } from './progress.ts';
import { listHolders, type Subject } from './subject.ts';

interface PlanFacts {
  readonly subject: Subject;
  readonly command: string;
  readonly progress: Deployment;
  readonly withinMs: number;
  readonly watchMs: number;
}

const describeAnswer = ({ withinMs }: PlanFacts): string =>
  `wait up to ${formatSeconds(withinMs)} until it serves`;
const describeWatch = ({ watchMs }: PlanFacts): string => `watch it for ${formatSeconds(watchMs)}`;

export function listPlannedSteps(input: ScheduleInput, facts: PlanFacts): readonly string[] {
  const { subject, progress, command } = facts;
  const { id, kind } = subject;
  if (kind === 'copies') return listCopySteps(input, facts);

  const status = readClusterStatus(input);
  const holders = kind === 'stateless' ? listHolders(status, subject) : [findService(status, id)?.node];
  const answer = describeAnswer(facts);
  const describeHost = (node: string): string =>
    `${node}: run ${command}${kind === 'stateless' ? `, restart ${id}, and ${answer}` : ''}`;
  const describeMove = (node: string): string =>
    kind === 'stateless'
      ? `move the address off ${node}, if another host can take it`
      : `move ${id} off ${node} if another host can take it, ${answer}, and ${describeWatch(facts)}`;

  const unfinished = listUnfinished(progress);
  return [
    ...unfinished.filter(node => !holders.includes(node)).map(describeHost),
    ...unfinished
      .filter(node => holders.includes(node))
      .flatMap(node => [describeMove(node), describeHost(node)]),
  ];
}

function listCopySteps(input: ScheduleInput, facts: PlanFacts): readonly string[] {
  const { subject, progress, command } = facts;
  const status = readClusterStatus(input);
  const hosts = listHostsOf(status, subject.id);
  const unfinished = orderHosts(status, subject, progress);
  const first = progress.isProven ? undefined : unfinished.find(node => hosts.includes(node));
  const hasSpare = hasOverlap(input.cib, subject.id) || findSpareHost(input, subject) !== undefined;

  return unfinished.flatMap(node => {
    const installation = `${node}: run ${command}`;
    if (!hosts.includes(node)) return installation;

    const proof =
      node === first
        ? `${describeAnswer(facts)}, and ${describeWatch(facts)}`
        : `and ${describeAnswer(facts)}`;
    return hasSpare
      ? [
          `start a further copy of ${subject.id} on a spare host, ${proof}`,
          `stop ${subject.id} on ${node}`,
          installation,
        ]
      : `${installation}, restart ${subject.id}, ${proof}`;
  });
}
