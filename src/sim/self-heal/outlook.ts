/** The services that a cleanup would start. Uses the scheduler without `self-heal`, and nothing of the healing itself. */

import type { Instant } from '../../core/base/time.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { NO_INJECTIONS } from '../../core/injection/inject.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { editOnPaper } from '../../core/rehearsal/paper-edit.ts';
import { executeWithFailures } from '../../core/rehearsal/paper-transition.ts';
import { type SettledCluster, settle } from '../../core/rehearsal/settle.ts';
import { injectChanges } from '../../core/rehearsal/simulate.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { attribute, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { endsUnasked, isCovered } from '../checkers/coverage.ts';
import { type Failure, listFailures, listPrimitives } from '../checkers/failures.ts';

export interface Gain {
  readonly text: string;
  readonly cleared: readonly Failure[];
  /** Or promoted. */
  readonly started: readonly string[];
  /** It would clear or start a resource that `self-heal` does not cover. */
  readonly needsPerson: boolean;
  /** The cleanup would also stop, move or demote a service. */
  readonly interrupts: boolean;
}

/** The cluster must achieve it by itself. */
export const isDue = ({ interrupts, needsPerson }: Gain): boolean => !interrupts && !needsPerson;

export const removeElements = (xml: XmlElement, isRemoved: (xml: XmlElement) => boolean): XmlElement =>
  withChildren(
    xml,
    xml.children.filter(child => !isRemoved(child)).map(child => removeElements(child, isRemoved)),
  );

/** A promotion counts like a further copy. */
const countCopies = (status: ClusterStatus): number =>
  listPrimitives(status).reduce(
    (sum, { activeOn, role }) => sum + activeOn.length + Number(role === 'Promoted'),
    0,
  );

export const removeSwitch = (cib: XmlElement): XmlElement =>
  removeElements(cib, xml => attribute(xml, 'name') === 'self-heal');

const hasInterruption = ({ resourceById }: ClusterStatus, effects: SettledCluster['effects']): boolean =>
  effects.some(
    ({ kind, subject }) =>
      kind !== 'Start' && kind !== 'Promote' && !resourceById.get(subject)?.flags.fenceDevice,
  );

export function hasRoomForCopy(original: XmlElement, status: ClusterStatus, place: Failure): boolean {
  const { now } = status;
  const { cib } = injectChanges(status, {
    cib: editOnPaper(removeSwitch(original), { kind: 'clear-failures', ...place }),
    injections: { ...NO_INJECTIONS, operations: [`${place.resource}_start_0@${place.node}=0`] },
    currentTime: now,
    hasParameters: true,
  });
  return !hasInterruption(status, settle({ cib, now }).effects);
}

/** Nobody can know beforehand whether a start fails again, or whether the agent of a replica sets a promotion score like its peers. */
function listOtherOutcomes(
  { transitions: [first], status }: SettledCluster,
  cleared: readonly Failure[],
): readonly XmlElement[] {
  if (first === undefined || cleared.length === 0) return [];
  const scored = new CibDraft(status.cib);
  for (const { resource, node } of cleared) {
    const name = `master-${resource}`;
    const scores = status.nodes.flatMap(({ attributes }) => attributes.get(name) ?? []).map(Number);
    if (scores.length > 0 && !status.nodeByName.get(node)?.attributes.has(name))
      scored.setTransientAttribute(node, name, String(Math.min(...scores)));
  }
  // With one cleared node, a failure only restores the present state.
  if (cleared.length === 1) return [scored.toCib()];
  const failed = executeWithFailures(
    first,
    ({ operation, resource }) =>
      operation === 'start' && cleared.some(failure => failure.resource === resource?.id),
  );
  return [scored.toCib(), failed];
}

/** Clears all failures on paper, then none, each one, and those of each node. */
export function listGains(original: XmlElement, status: ClusterStatus, now: Instant): readonly Gain[] {
  const plain = removeSwitch(original);
  const findGain = (cleared: readonly Failure[]): readonly Gain[] => {
    const cib = cleared.reduce(
      (edited, failure) => editOnPaper(edited, { kind: 'clear-failures', ...failure }),
      plain,
    );
    const settled = settle({ cib, now });
    const { effects, status: after } = settled;
    if (countCopies(after) <= countCopies(status)) return [];
    const interrupts =
      hasInterruption(status, effects) ||
      listOtherOutcomes(settled, cleared).some(other =>
        hasInterruption(
          status,
          settle({ cib: other, now }).effects.filter(
            ({ subject }) => status.resourceById.get(subject)?.activeOn.length,
          ),
        ),
      );
    const started = effects.flatMap(({ kind, subject }) =>
      kind === 'Start' || kind === 'Promote' ? stripInstanceNumber(subject) : [],
    );
    const names = cleared.map(({ resource, node }) => `${resource} on ${node}`).join(', ') || 'nothing';
    return [
      {
        text: `after a cleanup of ${names}: ${effects.map(({ text }) => text).join(', ')}`,
        cleared,
        started,
        needsPerson:
          cleared.length > 0 &&
          !(
            started.every(id => isCovered(status, id)) &&
            cleared.every(failure => endsUnasked(status, failure))
          ),
        interrupts,
      },
    ];
  };
  const failures = listFailures(status);
  const ofAll = findGain(failures);
  if (ofAll.every(isDue)) return ofAll;
  const byNode = [...Map.groupBy(failures, ({ node }) => node).values()].filter(({ length }) => length > 1);
  return [...ofAll, ...[[], ...failures.map(failure => [failure]), ...byNode].flatMap(findGain)];
}
