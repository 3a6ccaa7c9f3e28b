/** After a failure or an interruption, each procedure ends a standby that keeps a service down, and reports its remaining changes. */
import { mayOutlastStop } from '../../core/health/copies.ts';
import { areOptionalMembers } from '../../core/health/expectations.ts';
import {
  awaitsProbe,
  hasPendingChange,
  judgeServices,
  listSupplies,
} from '../../core/health/service-states.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { formatNames } from '../base/names.ts';
import { createWrite } from '../change.ts';
import { type Census, listOutages, type Outage } from './census.ts';
import { findService } from './copies.ts';
import { act, type Decision, done, type Past, waitAtMost } from './decision.ts';
import { replaceLocations } from './holds.ts';
import { describeActivity, listNewFailures, lookAhead } from './outlook.ts';
import { setStandby } from './stage.ts';

export interface Write {
  readonly kind: 'write';
  /** It applies only to the configuration from which it was computed. */
  readonly request: ClientRequest | undefined;
}

/** Nothing if the configuration is the same. */
export function writeChange(
  { cib }: ScheduleInput,
  changed: XmlElement,
  text?: string,
): Decision<Write> | undefined {
  const request = createWrite(cib, changed);
  return request && act({ kind: 'write', request }, text);
}

interface Expectation {
  /** The census from the begin of the procedure. */
  readonly census: Census;
  readonly mayStop?: readonly string[] | undefined;
}

/** Without those that the administrator has accepted. */
export function listUnwantedOutages(
  status: ClusterStatus,
  { census, mayStop = [] }: Expectation,
): readonly Outage[] {
  const accepted = mayStop.map(id => findService(status, id)?.id);
  return listOutages(status, census).filter(({ id }) => !accepted.includes(id));
}

interface Aftermath extends Expectation {
  /** The node that the procedure has worked on. */
  readonly node?: string | undefined;
  /** The standby of that node is the procedure's own, and its host is fit for services. */
  readonly mayEndStandby?: boolean;
  /** Constraints that are added if the standby ends. */
  readonly bans?: readonly XmlElement[];
  /** From the begin of the procedure. A service with another failure is watched once more. */
  readonly knownFailures?: readonly string[];
  readonly timeoutMs: number;
  /** The last lines. */
  readonly advice?: readonly string[];
}

const MIN_PATIENCE_MS = 15_000;
const MAX_PATIENCE_MS = 300_000;

/** How long a procedure that has stopped waits to bring a service back. */
export const getPatience = (timeoutMs: number): number =>
  Math.min(Math.max(timeoutMs, MIN_PATIENCE_MS), MAX_PATIENCE_MS);

export function decideAftermath(
  input: ScheduleInput,
  aftermath: Aftermath,
  past: Past<unknown>,
): Decision<Write> {
  const { node: name = '', mayEndStandby, census, timeoutMs, advice = [] } = aftermath;
  const present = schedule(input);
  const { status } = present;
  const node = status.nodeByName.get(name);
  const canHelp = mayEndStandby && node?.standby;
  const help = canHelp ? endStandby(input, name, aftermath) : undefined;
  if (help !== undefined) return help;
  const activity = describeActivity(present);
  // The start on the next node can fail, too.
  const wait = waitAtMost(past, 'the cluster to settle', canHelp ? getPatience(timeoutMs) : MIN_PATIENCE_MS);
  if (activity !== undefined && wait !== undefined) return wait;
  return (
    awaitSecondFailure(status, aftermath, past) ??
    done(
      ...listDownServices(status, census).map(
        ({ id, text }) => `${text}; "crm_resource --why -r ${id}" has the reasons`,
      ),
      ...(activity === undefined ? [] : [`the cluster is still busy: ${activity}`]),
      ...(status.options.maintenanceMode
        ? ['the cluster is in maintenance mode until "crm maintenance off"']
        : []),
      ...(node?.online === false ? [`${name} is offline`] : []),
      ...(node?.standby ? [`${name} stays in standby until "crm node online ${name}"`] : []),
      ...advice,
    )
  );
}

function runsWhereItFailed(status: ClusterStatus, id: string): boolean {
  const { kind, copies = [] } = findService(status, id) ?? {};
  const failures = status.failures.filter(({ resource }) => findService(status, resource)?.id === id);
  return copies
    .filter(({ isPromoted }) => isPromoted || kind !== 'primary')
    .every(copy => failures.some(({ node }) => node.name === copy.node));
}

/** With those that are started at this moment, but serve nobody. */
export function listDownServices(status: ClusterStatus, census: Census): readonly Outage[] {
  const states = judgeServices(status);
  const outages = listOutages(status, census).flatMap(({ id, text }) => {
    if (mayOutlastStop(status, id)) return { id, text };
    const state = states.get(id)?.state;
    if (state === 'unknown') return { id, text: `${id} may be down` };
    // A pending stop or a missing probe proves no end, so only the state counts.
    const isUnproven = listSupplies(status).some(
      supply =>
        supply.top.id === id &&
        (hasPendingChange(supply) || (state !== 'down' && awaitsProbe(status, supply))),
    );
    return isUnproven ? [] : { id, text };
  });
  const others = [...states.values()]
    .filter(({ id }) => Object.hasOwn(census, id) && !outages.some(outage => outage.id === id))
    .flatMap(({ id, state, parts }) => {
      // The state outlasts a move to a good host by a minute.
      if (state === 'unstable' && runsWhereItFailed(status, id))
        return { id, text: `${id} is down again and again: it fails soon after its start` };
      if (state !== 'down') return [];
      const isServed = areOptionalMembers(status, parts);
      return { id, text: isServed ? `${id} runs without ${formatNames(parts)}` : `${id} is down` };
    });
  return [...outages, ...others];
}

/** After its first crash, a service counts as running again. Only the next seconds show whether its restart has helped. */
function awaitSecondFailure(
  status: ClusterStatus,
  { knownFailures }: Aftermath,
  past: Past<unknown>,
): Decision<never> | undefined {
  const states = judgeServices(status);
  const isRestarted = (knownFailures ? listNewFailures(status, knownFailures) : []).some(
    ({ resource, node }) => {
      const service = findService(status, resource);
      return service?.node === node.name && states.get(service.id)?.state === 'running';
    },
  );
  return isRestarted ? waitAtMost(past, 'the result of the restart', MIN_PATIENCE_MS) : undefined;
}

/** Nothing if that brings no service back. */
function endStandby(input: ScheduleInput, node: string, expectation: Aftermath): Decision<Write> | undefined {
  const listDown = (cib: XmlElement): readonly string[] =>
    listUnwantedOutages(lookAhead(input, cib).status, expectation).map(({ id }) => id);
  const online = replaceLocations(setStandby(input.cib, node, undefined), () => false, expectation.bans);
  const stillDown = listDown(online);
  const helped = listDown(input.cib).filter(id => !stillDown.includes(id));
  if (helped.length === 0) return undefined;
  return writeChange(
    input,
    online,
    `end the standby of ${node}: no other node can run ${formatNames(helped)}`,
  );
}
