import { stripInstanceNumber } from '../../core/model/names.ts';
import type { NodeStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { Families } from '../../core/transition/families.ts';
import { childrenNamed } from '../../core/xml/element.ts';
import { isCovered } from '../checkers/coverage.ts';
import { findPrimitive, listFailures, listFinalFailures, listPrimitives } from '../checkers/failures.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { readCibOfDc } from '../world/dc.ts';
import { GUEST_BUNDLE } from '../world/remote/settings.ts';
import type { World } from '../world/world.ts';
import { findOrigin, type Rest, type Rests } from './rests.ts';

const INTERRUPTIONS = ['stop', 'demote', 'migrate_to'];

const isProbe = ({ action, parameters }: AgentRun): boolean =>
  action === 'monitor' && Number(parameters.CRM_meta_interval ?? 0) === 0;

/**
 * Judges the actions of a cluster at rest (`rests.ts`).
 *
 * 1. `healing-stop`: it stops, demotes or migrates no service that was running, and fences no node. An address does not run a
 *    service while the application of its group, which has its own setting, is down.
 * 2. `retry-probe`: it starts a failed service only after new probes on all nodes that do not run it.
 * 3. `forbidden-retry`: it does not touch a service that a person has stopped or unmanaged, and starts none whose failure is final,
 *    or that `self-heal` does not cover.
 */
export class RetryChecker extends Checker {
  readonly #world: World;
  readonly #rests: Rests;
  /** The time of the probe by `SERVICE NODE`. */
  readonly #probedAt = new Map<string, number>();

  constructor(world: World, rests: Rests) {
    super();
    this.#world = world;
    this.#rests = rests;
  }

  override actionEnded(run: AgentRun): void {
    if (isProbe(run)) this.#probedAt.set(`${run.service} ${run.node}`, this.#world.now);
  }

  override powerSwitchedOff(target: string): void {
    if (this.#rests.last !== undefined)
      this.#world.fail('healing-stop', `${target} is fenced, without a fault or a request`);
  }

  override actionStarted(run: AgentRun): void {
    const { service, node, action } = run;
    const rest = this.#rests.last;
    if (rest === undefined) return;
    if (action === 'start' || action === 'promote' || isProbe(run)) this.#checkPermission(run, rest);
    const origin = findOrigin(rest, service);
    if (action === 'start' && origin !== undefined) this.#checkProbes(run, origin);
    if (!INTERRUPTIONS.includes(action)) return;
    const world = this.#world;
    const isRunning =
      rest.copies.has(`${service} ${node}`) && world.truth.roleOn(service, node) !== undefined;
    if (!isRunning || rest.unusedAddresses.has(service)) world.verdicts.judge('healing-stop');
    else if (this.#isPrimaryOutscored(service, rest)) world.verdicts.excuse('outscored-primary');
    else
      world.fail(
        'healing-stop',
        `${action} of the running ${service} on ${node}, without a fault or a request`,
      );
  }

  /** In the family of the service, an agent has given a replica its first promotion score, and that is above the primary's. */
  #isPrimaryOutscored(service: string, { status }: Rest): boolean {
    const { nodes } = readClusterStatus({ cib: readCibOfDc(this.#world) ?? status.cib, now: status.now });
    const families = new Families(childrenNamed(status.cib, 'configuration'));
    return listPrimitives(status).some(({ id, role, activeOn: [primary] }) => {
      if (role !== 'Promoted' || families.of(id) !== families.of(service)) return false;
      const key = `master-${stripInstanceNumber(id)}`;
      return nodes.some(
        ({ name, attributes }) =>
          !status.nodeByName.get(name)?.attributes.has(key) &&
          Number(attributes.get(key)) > Number(primary?.attributes.get(key)),
      );
    });
  }

  #checkPermission({ service, node, action }: AgentRun, { status }: Rest): void {
    const primitive = findPrimitive(status, service);
    if (primitive?.meta.get('target-role') === 'Stopped' || primitive?.meta.get('is-managed') === 'false')
      this.#world.fail(
        'forbidden-retry',
        `${action} of ${service} on ${node}, which a person has stopped or unmanaged`,
      );
    const isFinal = listFinalFailures(status).some(
      failure =>
        failure.resource === stripInstanceNumber(service) &&
        (failure.node === node || (primitive?.nextRole === 'Stopped' && primitive.id === service)),
    );
    if (isFinal && action === 'start')
      this.#world.fail(
        'forbidden-retry',
        `${service} is started on ${node} after a failure that only a person may clear`,
      );
    if (action !== 'monitor' && !isCovered(status, service))
      this.#world.fail(
        'forbidden-retry',
        `${action} of ${service} on ${node}, which self-heal does not cover`,
      );
    this.#world.verdicts.judge('forbidden-retry');
  }

  #checkProbes({ service, node }: AgentRun, { status, since, copies }: Rest): void {
    const hasFailed = listFailures(status).some(
      failure => failure.resource === stripInstanceNumber(service) && failure.node === node,
    );
    if (!hasFailed) return;
    const primitive = findPrimitive(status, service);
    // The service of a bundle exists only in its containers. A machine runs only on members, and the scheduler probes no other guest.
    const isMachine = primitive?.launched.length !== 0;
    const canRun = ({ kind, name }: NodeStatus): boolean => {
      if (service === GUEST_BUNDLE.resource) return name === node;
      return kind === 'cluster' || (kind === 'remote' && !isMachine);
    };
    const unprobed = status.nodes
      .filter(other => other.online && canRun(other))
      .map(({ name }) => name)
      .filter(
        name => !copies.has(`${service} ${name}`) && (this.#probedAt.get(`${service} ${name}`) ?? 0) < since,
      );
    if (unprobed.length > 0)
      this.#world.fail(
        'retry-probe',
        `${service} is tried on ${node} without a new probe on ${unprobed.join(', ')}`,
      );
    this.#world.verdicts.judge('retry-probe');
  }
}
