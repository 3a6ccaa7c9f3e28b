/**
 * The promises of `check-url` and `check-restart`. At all times:
 *
 * 1. "Not serving" follows three bad outcomes in a row.
 * 2. The check fails a monitor only with `check-restart`, after an answer since the last stop, and after that long a silence.
 *
 * In a settled cluster, which also writes nothing (`run.ts`):
 *
 * 3. Each monitored copy is shown as serving, unless its node has Pacemaker's daemon.
 * 4. A copy that errs or freezes is reported in time, or its monitor fails if rule 2 allows that.
 */
import type { Random } from '../../core/base/random.ts';
import { createOverview } from '../../core/health/overview.ts';
import { type CheckedCopy, listCheckedCopies } from '../../core/health/serving.ts';
import type { ExecutorReply, ExecutorResult } from '../../core/messages/executor.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../../core/model/names.ts';
import type { UrlAnswer } from '../../core/model/url-check.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { isFailedByCheck } from '../checkers/operations.ts';
import type { AgentRun } from '../world/agents.ts';
import { Checker } from '../world/checker.ts';
import { findDc, readCibOfDc } from '../world/dc.ts';
import { OwnDaemon } from '../world/remote/own-daemon.ts';
import type { World } from '../world/world.ts';

/** Of a request, and of the monitor before it. */
const ROUND_MS = 12_000;

interface Outcome {
  readonly kind: UrlAnswer['kind'];
  readonly time: number;
}

export class UrlChecker extends Checker {
  readonly #world: World;
  /** By `SERVICE NODE`, since the last stop. */
  readonly #outcomes = new Map<string, Outcome[]>();
  /** The places whose monitor the check has failed, or on which another action has run. */
  readonly #failed = new Set<string>();
  readonly #changed = new Set<string>();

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

  override urlAnswered(service: string, node: NodeName, { kind }: UrlAnswer): void {
    const outcomes = this.#outcomes.get(`${service} ${node}`) ?? [];
    outcomes.push({ kind, time: this.#world.now });
    this.#outcomes.set(`${service} ${node}`, outcomes);
  }

  override executorReplied(sender: NodeName, reply: ExecutorReply): void {
    if (reply.kind === 'result' && isFailedByCheck(reply.result)) this.#judgeRestart(sender, reply.result);
    if (reply.kind !== 'check' || reply.note?.state !== 'not-serving') return;
    const place = `${this.#world.serviceOf(reply.resource)} ${reply.node ?? sender}`;
    const bad = (this.#outcomes.get(place) ?? []).slice(-3).filter(({ kind }) => kind !== 'serves');
    if (bad.length < 3) this.#fail(`${place} is reported as not serving after ${bad.length} bad outcomes`);
    this.#world.verdicts.judge('url-check');
  }

  #judgeRestart(sender: NodeName, { action }: ExecutorResult): void {
    const service = this.#world.serviceOf(action.resource);
    const place = `${service} ${action.node ?? sender}`;
    const outcomes = this.#outcomes.get(place) ?? [];
    // The last outcome can be on its way from a remote node.
    const lastSilence = outcomes.findLastIndex(({ kind }) => kind === 'silent');
    if (lastSilence < Math.max(0, outcomes.length - 2)) this.#fail(`the check fails ${place}, which answers`);
    const answer = outcomes.slice(0, lastSilence).findLast(({ kind }) => kind !== 'silent');
    if (answer === undefined) this.#fail(`the check fails ${place}, which has never answered`);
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

  /** Rule 3. Returns the copies that serve. */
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

  /** Rule 4. Returns when the ailment has ended. */
  afflictAndJudge({ id, resource, node: { name } }: CheckedCopy, random: Random): void {
    const world = this.#world;
    const [service, node] = [world.serviceOf(resource.historyId ?? resource.id), nodeName(name)];
    const place = `${service} ${node}`;
    const symptom = random.pick(['frozen', 'erring'] as const);
    const restartMs =
      symptom === 'frozen' && resource.flags.managed ? this.#findRestartTime(service) : undefined;
    const roundMs = Math.max(...resource.operations.map(({ interval }) => interval)) + ROUND_MS;
    const durationMs = restartMs === undefined ? 4 * roundMs : restartMs + 3 * roundMs;
    this.#failed.clear();
    this.#changed.clear();
    world.programs.afflict({ service, node, symptom, durationMs });
    world.queue.runFor(durationMs - 1);
    // The expiry of an old failure can move the service.
    if (this.#failed.has(place) || this.#changed.has(place)) return;
    if (restartMs !== undefined)
      this.#fail(`${place} is frozen for ${durationMs} ms, and its monitor succeeds`);
    const { problems } = createOverview(this.#readStatus());
    if (!problems.some(({ kind, subject }) => kind === 'not-serving' && subject === id))
      this.#fail(`${place} is ${symptom} for ${durationMs} ms, and the health does not show that`);
    world.verdicts.judge('url-check');
  }
}
