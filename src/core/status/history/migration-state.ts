/** The state of a live migration whose `migrate_to` has a result. `migrations.ts` reads the facts from the histories. */
import type { MigrationState } from '../migration.ts';

export interface MigrationFacts {
  /** `instance`: of an anonymous clone, which has another instance for the history of the target. */
  readonly kind: 'resource' | 'connection' | 'instance';
  /** The state of `migrate_to`. It is `open` after a failure, until the source is stopped. */
  readonly departure: 'succeeded' | 'failed' | 'open';
  /** The state of `migrate_from`. It is `awaited` if the pending record belongs to this `migrate_to`. */
  readonly arrival: 'none' | 'pending' | 'awaited' | 'succeeded' | 'failed';
  readonly isSourceUp: boolean;
  readonly isSourceHolder: boolean;
  /** A later operation shows the state on that node. */
  readonly hasSourceChanged: boolean;
  readonly hasTargetChanged: boolean;
  /** `unheld`: a remote node that may run services, and has no connection. */
  readonly target: 'up' | 'unheld' | 'down';
  /** A remote node is up before the record of its connection makes it online. */
  readonly isTargetOnline: boolean;
  /** No operation of the resource has ended there. */
  readonly isTargetUnknown: boolean;
  /** A probe or a stop has replaced the record of the target. */
  readonly isTargetResolved: boolean;
}

export interface MigrationVerdict {
  readonly state: MigrationState;
  /** The role on the source. Absent: the other records decide. */
  readonly role?: 'Started' | 'Stopped';
  readonly onSource?: 'stop' | 'restart' | undefined;
  readonly onTarget?: 'active' | 'failed' | undefined;
}

const ARRIVED: MigrationVerdict = { state: 'arrived', role: 'Stopped', onSource: 'stop' };
const GONE: MigrationVerdict = { state: 'ended', role: 'Stopped' };
const STAYED: MigrationVerdict = { state: 'ended', role: 'Started' };
const BROKEN: MigrationVerdict = { ...STAYED, onSource: 'restart' };

export function judgeMigration(facts: MigrationFacts): MigrationVerdict {
  if (facts.departure !== 'succeeded') return judgeFailedDeparture(facts);
  if (facts.kind === 'connection') return judgeConnection(facts);
  return facts.kind === 'instance' ? judgeInstance(facts) : judgeResource(facts);
}

function judgeResource(facts: MigrationFacts): MigrationVerdict {
  const { arrival, hasSourceChanged, hasTargetChanged, target } = facts;
  // An earlier arrival on the source is still recorded, and the final stop may have no result yet.
  if (arrival === 'succeeded') return hasSourceChanged ? GONE : ARRIVED;
  if (hasSourceChanged && (arrival !== 'none' || facts.isTargetResolved || hasTargetChanged))
    return { state: 'ended' };
  if (arrival === 'failed')
    return target === 'down' || hasTargetChanged ? BROKEN : { ...STAYED, onTarget: 'failed' };
  return judgeMissingArrival(facts);
}

function judgeMissingArrival(facts: MigrationFacts): MigrationVerdict {
  const { hasSourceChanged, target } = facts;
  const awaitsProbe = target === 'up' || (target === 'unheld' && hasSourceChanged);
  if (awaitsProbe && facts.isTargetUnknown) return STAYED;
  if (target === 'down' || facts.hasTargetChanged) return hasSourceChanged ? STAYED : BROKEN;
  return { state: facts.isSourceUp ? 'arriving' : 'ended', role: 'Started', onTarget: 'active' };
}

/** The `migrate_to` of a connection ends only the monitors. The source keeps it until it has a successor. */
function judgeConnection({ arrival, isSourceHolder, hasSourceChanged }: MigrationFacts): MigrationVerdict {
  if (!isSourceHolder || arrival === 'succeeded') return hasSourceChanged ? GONE : ARRIVED;
  const isExpected = arrival === 'pending' || arrival === 'awaited';
  return isExpected && !hasSourceChanged ? { state: 'leaving', role: 'Started' } : STAYED;
}

/** The migration cannot continue. The source needs its stop in any case: as a healthy instance it could stay, or get a second `migrate_to`. */
function judgeInstance({ arrival, hasSourceChanged }: MigrationFacts): MigrationVerdict {
  if (hasSourceChanged) return STAYED;
  return arrival === 'succeeded' ? ARRIVED : BROKEN;
}

/** The resource may be active on both nodes. */
function judgeFailedDeparture(facts: MigrationFacts): MigrationVerdict {
  const { kind, departure, target, hasSourceChanged } = facts;
  const verdict: MigrationVerdict =
    departure === 'open' && target !== 'down' ? { state: 'uncertain', role: 'Started' } : STAYED;
  // The target keeps its pending record until it has a result from after the stop on the source.
  if (facts.arrival === 'awaited' || (departure === 'open' && kind !== 'instance'))
    return target === 'down' || kind === 'connection' ? verdict : { ...verdict, onTarget: 'active' };
  if (mayBeOnTarget(facts)) return facts.isTargetOnline ? { ...verdict, onTarget: 'active' } : verdict;
  return hasSourceChanged ? verdict : { ...verdict, onSource: 'stop' };
}

const mayBeOnTarget = (facts: MigrationFacts): boolean =>
  !facts.isTargetUnknown && !facts.hasTargetChanged && !(facts.hasSourceChanged && facts.isTargetResolved);
