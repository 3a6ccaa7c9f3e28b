/**
 * The steps after a change of the settings of PostgreSQL. The reports of the copies decide on a trial, and not the change of this
 * command: an earlier one may have been interrupted, or another tool may have written the value.
 */
import type { ProcedureClient } from '../../client/procedure.ts';
import { checkReportedSettings, runTrial } from '../../client/standby-trial.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { listRestartRequests } from '../../core/cib/restart-request.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { listPostgresqlDatabases } from '../../core/health/databases.ts';
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import { nodeName, resourceId, stripInstanceNumber } from '../../core/model/names.ts';
import { formatAgentWords } from '../../core/model/operation-status-text.ts';
import {
  findRefusal,
  listDifferentNames,
  readClusterSettings,
  SETTING_PREFIX,
} from '../../core/postgresql/cluster-settings.ts';
import { isChanging, listPlannedActions } from '../../core/rehearsal/timeline.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, FailedOperation } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import { withClient } from '../cib/client.ts';
import { changeConfiguration } from '../cib/commit.ts';
import type { Session } from '../session/session.ts';
import {
  type Answer,
  awaitAnswers,
  type Change,
  findDatabase,
  formatAnswers,
  type Values,
} from './settings-answers.ts';

/** Longer than the timeouts of a stop and a start together. */
const START_MS = 240_000;
const POLL_MS = 500;

export const writeValues = (cib: XmlElement, server: string, values: Values): XmlElement =>
  [...values].reduce(
    (changed, [name, value]) =>
      setAttributeValue(
        changed,
        { kind: 'primitive', object: server, set: 'meta_attributes', name: `${SETTING_PREFIX}${name}` },
        value,
      ),
    cib,
  );

/** A value that a colleague has set meanwhile stays. */
async function takeBack(
  session: Session,
  { id, server, values, former }: Change,
  reason: string,
): Promise<void> {
  session.error(reason);
  if (former.size === 0) return;

  const isTakenBack = await changeConfiguration(
    session,
    cib => {
      const primitive = findDatabase(readClusterStatus({ cib, ...hostTime() }), id)?.primitive;
      const present = primitive === undefined ? {} : readClusterSettings(primitive.xml);
      const own = [...former].filter(([name]) => present[name] === values.get(name));
      return { cib: writeValues(cib, server, new Map(own)) };
    },
    { isConfirmed: true, triesSettings: true },
  );
  session.error(
    isTakenBack ? 'the change is taken back' : 'the change stays; "crm configure undo" takes it back',
  );
}

const listFailedStarts = ({ failures }: ClusterStatus, { server }: Change): readonly FailedOperation[] =>
  failures.filter(
    ({ resource, node, record }) =>
      stripInstanceNumber(resource) === server && record.operation === 'start' && node.online,
  );

/** The copies start again, with the present settings. Returns their failures. */
async function clearFailedStarts(
  client: ProcedureClient,
  change: Change,
): Promise<readonly FailedOperation[]> {
  const failures = listFailedStarts(readClusterStatus(await client.readInput()), change);
  for (const { node } of failures)
    await client.request({
      kind: 'controller',
      operation: 'refresh',
      failuresOnly: true,
      resource: resourceId(change.server),
      node: nodeName(node.name),
    });
  return failures;
}

function isRestarting(input: ScheduleInput, { id, server }: Change): boolean {
  const present = schedule(input);
  const { instances = [] } = findDatabase(present.status, id) ?? {};
  return (
    listRestartRequests(input.cib).some(({ resource }) => resource === id) ||
    instances.some(({ pendingAction = 'monitor' }) => pendingAction !== 'monitor') ||
    listPlannedActions(present).some(
      action => isChanging(action) && stripInstanceNumber(action.resource) === server,
    )
  );
}

/** Waits until the cluster has deleted these failures, and no copy is about to stop or start. Returns a further failed start. */
async function awaitStarts(
  client: ProcedureClient,
  change: Change,
  cleared: readonly FailedOperation[] = [],
): Promise<Failure | undefined> {
  const keys = cleared.map(({ record }) => record.transitionKey);
  for (const end = client.elapsedMs() + START_MS; ; await client.sleep(POLL_MS)) {
    const input = await client.readInput();
    const failures = listFailedStarts(readClusterStatus(input), change);
    const isBusy =
      failures.some(({ record }) => keys.includes(record.transitionKey)) || isRestarting(input, change);
    if (isBusy && !client.isInterrupted() && client.elapsedMs() < end) continue;

    const [failure] = failures;
    const words = failure && (formatAgentWords(failure.record) || 'see the log of PostgreSQL');
    return failure && failWith(`the start of ${change.id} on ${failure.node.name} has failed: ${words}`);
  }
}

/** Returns why there is no trial, or its result. */
async function tryOnStandby(client: ProcedureClient, change: Change): Promise<string | true | Failure> {
  // The trial of a killed command can still run, or its standby can have failed with a value that is corrected now.
  if ((await awaitStarts(client, change)) !== undefined && !client.isInterrupted())
    return (await awaitStarts(client, change, await clearFailedStarts(client, change))) ?? true;
  if (listUntried(await awaitAnswers(client, change), change).length === 0) return true;
  if (client.isInterrupted()) return failWith('interrupted');

  const [database] = listRunningDatabases(readClusterStatus(await client.readInput()), [change.id]);
  if (database === undefined) return 'it has no primary';
  if ((await checkReportedSettings(client, database)) !== undefined)
    return `the settings on ${database.primary} have an error`;
  return runTrial(client, database);
}

/** If no agent reports them, the changed and the pending ones count. */
function listUntried(answers: readonly Answer[], { former }: Pick<Change, 'former'>): readonly string[] {
  const effects = answers.flatMap(({ report }) => report?.effect ?? []);
  const names = effects.some(({ untried }) => untried !== undefined)
    ? effects.flatMap(({ untried = [] }) => untried)
    : effects.flatMap(({ awaitsRestart }) => [...awaitsRestart, ...former.keys()]);
  return [...new Set(names)];
}

/** Adds the untried values of earlier commands, so that the settings return to those with which a server has started. */
async function widenChange(
  client: ProcedureClient,
  change: Change,
  answers: readonly Answer[],
): Promise<Change> {
  const primitive = findDatabase(readClusterStatus(await client.readInput()), change.id)?.primitive;
  const present = primitive === undefined ? {} : readClusterSettings(primitive.xml);
  const tried = answers.flatMap(({ report }) => Object.entries(report?.effect?.lastTried ?? {}));
  return {
    ...change,
    values: new Map([...tried.map(([name]) => [name, present[name]] as const), ...change.values]),
    former: new Map([...change.former, ...tried.map(([name, value]) => [name, value ?? undefined] as const)]),
  };
}

/** Returns the answers, or nothing after a failure, which it prints. */
async function trySettings(
  session: Session,
  client: ProcedureClient,
  change: Change,
): Promise<readonly Answer[] | undefined> {
  const answers = await awaitAnswers(client, change);
  const refusals = answers.filter(({ report }) => report && findRefusal(report) !== undefined);
  if (refusals.length > 0) {
    await takeBack(session, change, formatAnswers(refusals));
    // Otherwise a repetition of the command could read this refusal again.
    await awaitAnswers(client, change);
    return undefined;
  }

  const untried = listUntried(answers, change);
  if (untried.length === 0) {
    const isUnused = change.former.size > 0 && answers.every(({ absence }) => absence === 'stopped');
    if (isUnused) session.warn(`the settings of ${change.id} are untried until a server starts with them`);
    return answers;
  }

  const widened = await widenChange(client, change, answers);
  const result = await tryOnStandby(client, change);
  if (isExpectedFailure(result)) {
    await takeBack(session, widened, result.message.split('\n')[0] ?? '');
    await clearFailedStarts(client, change);
    return undefined;
  }
  if (result === true) return awaitAnswers(client, change, ({ report }) => !report?.effect?.untried?.length);

  session.warn(
    `${untried.join(', ')} of ${change.id}: untried, because ${result}. A wrong value would prevent the next start of all copies`,
  );
  return answers;
}

const requireAllAnswers = (session: Session, answers: readonly Answer[]): boolean =>
  answers.every(({ absence }) => absence !== 'silent') ||
  session.error('the change stays, but not each copy has confirmed it');

/** Prints the effect on each node. */
export async function followChange(
  session: Session,
  client: ProcedureClient,
  change: Change,
): Promise<boolean> {
  const answers = await trySettings(session, client, change);
  if (answers === undefined) return false;

  session.writeLine(formatAnswers(answers));
  if (answers.some(({ report }) => report?.effect?.awaitsRestart.length))
    session.writeLine(`"crm resource restart ${change.id}" restarts all copies.`);
  return requireAllAnswers(session, answers);
}

/** For `apply`, after its write to the cluster `before`. `text` is its file. Stdout can have JSON, so this prints nothing there. */
export async function tryDeclaredSettings(
  session: Session,
  before: ScheduleInput,
  text: string,
): Promise<boolean> {
  const words = text.split(/\s+/);
  const declared = listPostgresqlDatabases(readClusterStatus(before)).filter(({ server }) =>
    words.includes(server),
  );
  if (declared.length === 0 || session.usesCibFile || session.options.plan) return true;

  return withClient(session, async quiet => {
    const client = { ...quiet, report: (line: string) => session.info(line) };
    for (const { id, server, primitive } of declared) {
      const present = findDatabase(readClusterStatus(await client.readInput()), id)?.primitive;
      if (present === undefined) continue;

      const [old, settings] = [readClusterSettings(primitive.xml), readClusterSettings(present.xml)];
      const names = listDifferentNames(old, settings);
      const select = (source: typeof old): Values => new Map(names.map(name => [name, source[name]]));
      const answers = await trySettings(session, client, {
        id,
        server,
        values: select(settings),
        former: select(old),
      });
      if (answers === undefined || (names.length > 0 && !requireAllAnswers(session, answers))) return false;

      if (answers.some(({ report }) => report?.effect?.untried?.length)) session.warn(formatAnswers(answers));
    }
    return true;
  });
}
