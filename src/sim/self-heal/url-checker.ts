/**
 * The promises of the URL check. At all times:
 *
 * 1. "Not serving" follows three bad outcomes in a row.
 * 2. The check fails a monitor only with `check-restart`, after a good outcome since the last stop, and after that long a silence.
 * 3. The verdict for `check-attribute` turns to "yes" only after two good outcomes in a row, and by outcomes to "no" only after three bad ones.
 *
 * In a settled cluster, which also writes nothing (`run.ts`):
 *
 * 4. Each monitored copy is shown as serving, unless its node has Pacemaker's daemon. Its attribute is 1, and that of a node without a copy is not.
 * 5. A copy that errs or freezes is reported in time and loses its attribute, or its monitor fails if rule 2 allows that.
 */
import type { Random } from '../../core/base/random.ts';
import { createOverview } from '../../core/health/overview.ts';
import { type CheckedCopy, listCheckedCopies } from '../../core/health/serving.ts';
import type { ExecutorListing, ExecutorReply, ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { type CheckVerdict, MAX_BAD_OUTCOMES, type UrlAnswer } from '../../core/model/url-check.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { isFailedByCheck } from '../checkers/operations.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import { OwnDaemon } from '../world/remote/own-daemon.ts';
import type { World } from '../world/world.ts';
import { formatAttributeName } from './configuration.ts';

/** The longest `check-timeout`, and the run of the monitor before the request. */
const ROUND_MS = 12_000;
/** The rounds that the dampening of an attribute can take. */
const DAMPENING_ROUNDS = 3;

interface Outcome {
  /** `late` is the end of a request that was overdue. */
  readonly kind: UrlAnswer['kind'] | 'late';
  readonly time: number;
}

const isSilence = ({ kind }: Outcome): boolean => kind === 'silent' || kind === 'overdue';

export class UrlChecker extends Checker {
  readonly #world: World;
  /** By `SERVICE NODE`, since the last stop. */
  readonly #outcomes = new Map<string, Outcome[]>();
  /** The places whose monitor the check has failed, or on which another action has run. */
  readonly #failed = new Set<string>();
  readonly #changed = new Set<string>();
  /** The last verdict of each place, and the places whose last note is `not-serving`. */
  readonly #verdicts = new Map<string, boolean>();
  readonly #notServing = new Set<string>();

  constructor(world: World) {
    super();
    this.#world = world;
  }

  #fail(text: string): never {
    return this.#world.fail('url-check', text);
  }

  #findRestartTime(service: string): number | undefined {
    return this.#world.settings.selfHeal?.checks?.[stripInstanceNumber(service)]?.restartAfterMs;
  }

  override actionStarted({ service, node, action }: AgentRun): void {
    if (action === 'stop') this.#outcomes.delete(`${service} ${node}`);
    if (action !== 'monitor') this.#changed.add(`${service} ${node}`);
  }

  override urlAnswered(service: string, node: NodeName, { kind }: UrlAnswer, isLate: boolean): void {
    if (isLate && kind === 'silent') return;
    const outcomes = this.#outcomes.get(`${service} ${node}`) ?? [];
    outcomes.push({ kind: isLate ? 'late' : kind, time: this.#world.now });
    this.#outcomes.set(`${service} ${node}`, outcomes);
  }

  override executorReplied(sender: NodeName, reply: ExecutorReply): void {
    if (reply.kind === 'result' && isFailedByCheck(reply.result)) this.#judgeRestart(sender, reply.result);
    if (reply.kind === 'listed') this.#adoptListing(sender, reply);
    if (reply.kind !== 'check') return;

    const [service, node] = [this.#world.serviceOf(reply.resource), nodeName(reply.node ?? sender)];
    const place = `${service} ${node}`;
    if (reply.verdict !== undefined) this.#judgeVerdict(place, reply.verdict);

    const isNew = reply.note?.state === 'not-serving' && !this.#notServing.has(place);
    if (reply.note?.state === 'not-serving') this.#notServing.add(place);
    else this.#notServing.delete(place);
    if (!isNew) return;

    const badCount = this.#countLast(place, MAX_BAD_OUTCOMES, { isGood: false });
    if (badCount < MAX_BAD_OUTCOMES)
      this.#fail(`${place} is reported as not serving after ${badCount} bad outcomes`);
    this.#world.verdicts.judge('url-check');
  }

  /** An executor sends no changes while `pacemakerd` is absent. */
  #adoptListing(sender: NodeName, listing: ExecutorListing): void {
    for (const { node, verdicts = [], checks = [] } of [
      { ...listing, node: sender },
      ...listing.connections,
    ]) {
      const formatPlace = (resource: string): string => `${this.#world.serviceOf(resource)} ${node}`;
      for (const [resource, { serves }] of verdicts) this.#verdicts.set(formatPlace(resource), serves);
      for (const [resource, { state }] of checks)
        if (state === 'not-serving') this.#notServing.add(formatPlace(resource));
    }
  }

  /** Counts the good or the bad ones among the last outcomes. */
  #countLast(place: string, count: number, { isGood }: { readonly isGood: boolean }): number {
    const outcomes = this.#outcomes.get(place)?.filter(({ kind }) => kind !== 'late') ?? [];
    return outcomes.slice(-count).filter(({ kind }) => (kind === 'serves') === isGood).length;
  }

  /** Rule 3. A verdict without a dampening is that of an action or a monitor, or is restored. */
  #judgeVerdict(place: string, { serves, dampeningMs }: CheckVerdict): void {
    const last = this.#verdicts.get(place);
    this.#verdicts.set(place, serves);
    const isChange = last !== undefined && last !== serves;
    if (!isChange || dampeningMs === 0) return;

    const needed = serves ? 2 : MAX_BAD_OUTCOMES;
    const count = this.#countLast(place, needed, { isGood: serves });
    if (count < needed) this.#fail(`the verdict of ${place} is ${serves} after ${count} such outcomes`);
    this.#world.verdicts.judge('url-check');
  }

  /** Rule 4. The attributes are dampened, so the cluster has not settled before they are right. */
  findWrongAttributes(cib: XmlElement): readonly string[] {
    const checks = Object.entries(this.#world.settings.selfHeal?.checks ?? {});
    const names = checks.flatMap(([id, { hasAttribute }]) => (hasAttribute ? formatAttributeName(id) : []));
    const now = findDc(this.#world)?.clock();
    if (names.length === 0 || now === undefined) return [];

    const status = readClusterStatus({ cib, now });
    const copies = listCheckedCopies(status);
    const nodes = status.nodes.filter(({ online }) => online);
    return names.flatMap(name =>
      nodes.flatMap(node => {
        const own = copies.filter(
          copy => copy.node === node && copy.resource.meta.get('check-attribute') === name,
        );
        const value = node.attributes.get(name);
        const isWrong = value === '1' ? own.length === 0 : own.some(({ note }) => note !== undefined);
        return isWrong ? `${name} is ${value} on ${node.name}, which has ${own.length} copies` : [];
      }),
    );
  }

  #judgeRestart(sender: NodeName, { action }: ExecutorResult): void {
    const service = this.#world.serviceOf(action.resource);
    const place = `${service} ${action.node ?? sender}`;
    const outcomes = this.#outcomes.get(place) ?? [];
    // The last outcome can be on its way from a remote node.
    const lastSilence = outcomes.findLastIndex(isSilence);
    if (lastSilence < Math.max(0, outcomes.length - 2)) this.#fail(`the check fails ${place}, which answers`);
    const answer = outcomes.slice(0, lastSilence).findLast(outcome => !isSilence(outcome));
    const hasServed = outcomes.some(({ kind }) => kind === 'serves');
    if (answer === undefined || !hasServed) this.#fail(`the check fails ${place}, which has never served`);
    const silenceMs = this.#world.now - answer.time;
    if (silenceMs < (this.#findRestartTime(service) ?? Number.POSITIVE_INFINITY))
      this.#fail(`the check fails ${place} after a silence of ${silenceMs} ms`);
    this.#failed.add(place);
    this.#world.verdicts.judge('url-check');
  }

  #readStatus(): ClusterStatus {
    const [cib, now] = [readCibOfDc(this.#world), findDc(this.#world)?.clock()];
    return cib && now ? readClusterStatus({ cib, now }) : this.#fail('the settled cluster has no DC');
  }

  /** Rule 4. Returns the copies that serve. */
  judgeSettledCluster(): readonly CheckedCopy[] {
    return listCheckedCopies(this.#readStatus()).filter(({ id, node, note, calls }) => {
      const host = this.#world.findRemoteHost(node.name);
      const isChecked = calls.length > 0 && (host === undefined || host.daemon instanceof OwnDaemon);
      if (note?.state !== (isChecked ? 'serves' : undefined))
        this.#fail(`the check of ${id} on ${node.name} has the state ${note?.state} in a settled cluster`);
      this.#world.verdicts.judge('url-check');
      return isChecked;
    });
  }

  /** Rule 5. Returns when the ailment has ended. */
  afflictAndJudge({ id, resource, node: { name } }: CheckedCopy, random: Random): void {
    const world = this.#world;
    const [service, node] = [world.serviceOf(resource.historyId ?? resource.id), nodeName(name)];
    const place = `${service} ${node}`;
    const symptom = random.pick(['frozen', 'erring'] as const);
    const restartMs =
      symptom === 'frozen' && resource.flags.managed ? this.#findRestartTime(service) : undefined;
    const roundMs = Math.max(...resource.operations.map(({ interval }) => interval)) + ROUND_MS;
    const durationMs = restartMs === undefined ? (4 + DAMPENING_ROUNDS) * roundMs : restartMs + 3 * roundMs;
    this.#failed.clear();
    this.#changed.clear();
    world.programs.afflict({ service, node, symptom, durationMs });
    world.queue.runFor(durationMs - 1);
    // The expiry of an old failure can move the service.
    if (this.#failed.has(place) || this.#changed.has(place)) return;
    if (restartMs !== undefined)
      this.#fail(`${place} is frozen for ${durationMs} ms, and its monitor succeeds`);
    const status = this.#readStatus();
    const attribute = resource.meta.get('check-attribute');
    if (
      attribute !== undefined &&
      status.nodes.find(other => other.name === name)?.attributes.get(attribute) !== '0'
    )
      this.#fail(`${place} is ${symptom} for ${durationMs} ms, and its attribute is not 0`);
    const { problems } = createOverview(status);
    if (!problems.some(({ kind, subject }) => kind === 'not-serving' && subject === id))
      this.#fail(`${place} is ${symptom} for ${durationMs} ms, and the health does not show that`);
    world.verdicts.judge('url-check');
  }
}
