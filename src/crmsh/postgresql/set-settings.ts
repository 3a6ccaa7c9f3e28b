/** `crm service set`: writes settings of PostgreSQL to the CIB, and waits for the answers of the agents. */
import type { ProcedureClient } from '../../client/procedure.ts';
import { readReport, runTrial } from '../../client/standby-trial.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { listDatabases } from '../../core/health/postgresql.ts';
import { listRunningDatabases } from '../../core/health/running-databases.ts';
import { nodeName, resourceId, stripInstanceNumber } from '../../core/model/names.ts';
import {
  findNameProblem,
  readClusterSettings,
  SETTING_PREFIX,
  type SettingsReport,
} from '../../core/postgresql/cluster-settings.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { identifySettings } from '../../postgresql/cluster-file.ts';
import { hostTime } from '../../system/clock.ts';
import { withClient } from '../cib/client.ts';
import { changeConfiguration } from '../cib/commit.ts';
import type { Session } from '../session/session.ts';

/** Several monitors of each copy. */
const ANSWER_MS = 30_000;
const POLL_MS = 500;

/** `undefined` deletes a setting. */
type Values = ReadonlyMap<string, string | undefined>;

interface Change {
  readonly id: string;
  readonly server: string;
  readonly values: Values;
  /** The former values of those that differ. */
  readonly former: Values;
}

interface Answer {
  readonly node: string;
  /** Absent if the copy does not run, or has not answered. */
  readonly report?: SettingsReport | undefined;
  readonly text: string;
}

function parseValues(words: readonly string[]): Values | Failure {
  const values = new Map<string, string | undefined>();
  for (const word of words) {
    const [, given, value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? [];
    if (given === undefined) return failWith('usage: set SERVICE NAME=VALUE …');

    const name = given.toLowerCase();
    // A wrong name that another tool has written can be deleted.
    const problem = value === '' ? undefined : findNameProblem(name);
    if (problem !== undefined) return failWith(problem);
    values.set(name, value === '' ? undefined : value);
  }
  return values;
}

const findDatabase = (status: ClusterStatus, name: string) =>
  listDatabases(status).find(({ id, server }) => name === id || name === server);

const writeValues = (cib: XmlElement, server: string, values: Values): XmlElement =>
  [...values].reduce(
    (changed, [name, value]) =>
      setAttributeValue(
        changed,
        { kind: 'primitive', object: server, set: 'meta_attributes', name: `${SETTING_PREFIX}${name}` },
        value,
      ),
    cib,
  );

function describeEffect({ refusal, effect }: SettingsReport, { values }: Change): string {
  if (refusal !== undefined) return `refused: ${refusal}`;

  const { awaitsRestart = [], lowered = [], overridden = {} } = effect ?? {};
  const exceptions = [
    ...awaitsRestart.map(name => `${name} awaits a restart`),
    ...lowered.map(name => `the lower ${name} awaits a restart by hand; see "crm cluster health"`),
    ...Object.entries(overridden)
      .filter(([name]) => values.has(name))
      .map(
        ([name, file]) =>
          `${file.endsWith('/postgresql.auto.conf') ? 'ALTER SYSTEM' : file} overrides ${name}`,
      ),
  ];
  return exceptions.join('; ') || 'in effect';
}

const SILENT = 'no answer; see "crm cluster health"';

async function readAnswers(client: ProcedureClient, change: Change): Promise<readonly Answer[]> {
  const status = readClusterStatus(await client.readInput());
  const database = findDatabase(status, change.id);
  if (database === undefined) return [];

  const settings = readClusterSettings(database.primitive.xml);
  const digest = identifySettings(settings);
  const active = database.instances.flatMap(({ activeOn }) => activeOn.map(({ name }) => name));
  const answers: Answer[] = [];
  for (const { name: node, online } of status.nodes.filter(({ kind }) => kind === 'cluster')) {
    if (!online || !active.includes(node)) {
      answers.push({ node, text: `${online ? 'runs no copy' : 'offline'}, and gets it at its start` });
      continue;
    }

    const { settings: report, settingsError } = await readReport(client, change.server, node);
    const isAnswer = report?.digest === digest && (report.refusal ?? report.effect) !== undefined;
    // A copy that has had no setting since its start has no report.
    if (report === undefined && Object.keys(settings).length === 0) answers.push({ node, text: 'in effect' });
    else if (!isAnswer) answers.push({ node, text: SILENT });
    else if (settingsError === undefined)
      answers.push({ node, report, text: describeEffect(report, change) });
    else answers.push({ node, report, text: `no effect before the error in ${settingsError} is corrected` });
  }
  return answers;
}

async function awaitAnswers(client: ProcedureClient, change: Change): Promise<readonly Answer[]> {
  for (const end = client.elapsedMs() + ANSWER_MS; ; await client.sleep(POLL_MS)) {
    const answers = await readAnswers(client, change);
    const isComplete = answers.every(({ text }) => text !== SILENT);
    if (isComplete || client.isInterrupted() || client.elapsedMs() > end) return answers;
  }
}

const formatAnswers = (answers: readonly Answer[]): string =>
  [...Map.groupBy(answers, ({ text }) => text)]
    .map(([text, group]) => `${group.map(({ node }) => node).join(', ')}: ${text}`)
    .join('\n');

/** A value that a colleague has set meanwhile stays. */
async function takeBack(
  session: Session,
  { id, server, values, former }: Change,
  reason: string,
): Promise<void> {
  session.error(reason);
  const isTakenBack = await changeConfiguration(
    session,
    cib => {
      const primitive = findDatabase(readClusterStatus({ cib, ...hostTime() }), id)?.primitive;
      const present = primitive === undefined ? {} : readClusterSettings(primitive.xml);
      const own = [...former].filter(([name]) => present[name] === values.get(name));
      return { cib: writeValues(cib, server, new Map(own)) };
    },
    { isConfirmed: true },
  );
  session.error(
    isTakenBack ? 'the change is taken back' : 'the change stays; "crm configure undo" takes it back',
  );
}

/** The standby starts again with the former settings. */
async function clearFailedStarts(client: ProcedureClient, { server }: Change): Promise<void> {
  const { failures } = readClusterStatus(await client.readInput());
  for (const { resource, node, record } of failures)
    if (stripInstanceNumber(resource) === server && record.operation === 'start')
      await client.request({
        kind: 'controller',
        operation: 'refresh',
        failuresOnly: true,
        resource: resourceId(server),
        node: nodeName(node.name),
      });
}

/** Otherwise the next start would find a wrong value, perhaps of all copies after a power loss. Returns whether the value stays. */
async function tryOnStandby(session: Session, client: ProcedureClient, change: Change): Promise<boolean> {
  const [database] = listRunningDatabases(readClusterStatus(await client.readInput()), [change.id]);
  const result = database === undefined ? 'it has no primary' : await runTrial(client, database);
  if (typeof result === 'string')
    session.warn(`no standby has tried a start with these settings, because ${result}`);
  if (!isExpectedFailure(result)) return true;

  await takeBack(session, change, result.message.split('\n')[0] ?? '');
  await clearFailedStarts(client, change);
  return false;
}

async function followChange(session: Session, client: ProcedureClient, change: Change): Promise<boolean> {
  let answers = await awaitAnswers(client, change);
  const refusals = answers.filter(({ report }) => report?.refusal !== undefined);
  if (refusals.length > 0) {
    if (change.former.size === 0) return session.error(formatAnswers(refusals));

    await takeBack(session, change, formatAnswers(refusals));
    // Otherwise a repetition of the command could read this refusal again.
    await awaitAnswers(client, change);
    return false;
  }

  const listPending = () => answers.flatMap(({ report }) => report?.effect?.awaitsRestart ?? []);
  if (listPending().some(name => change.former.has(name.toLowerCase()))) {
    if (!(await tryOnStandby(session, client, change))) return false;
    answers = await awaitAnswers(client, change);
  }

  session.writeLine(formatAnswers(answers));
  if (listPending().length > 0) session.writeLine(`"crm resource restart ${change.id}" restarts all copies.`);
  return (
    answers.every(({ text }) => text !== SILENT) ||
    session.error('the change stays, but not each copy has confirmed it')
  );
}

export async function setSettings(
  session: Session,
  [name = '', ...words]: readonly string[],
): Promise<boolean> {
  if (words.length === 0) return session.error('usage: set SERVICE NAME=VALUE …');
  const values = session.accept(parseValues(words));
  if (values === undefined) return false;

  let change: Change | undefined;
  const isWritten = await changeConfiguration(session, cib => {
    const database = findDatabase(readClusterStatus({ cib, ...hostTime() }), name);
    if (database === undefined)
      return failWith(`${name} is no replicated PostgreSQL, and no other service has such settings`);

    const { id, server, primitive } = database;
    const present = readClusterSettings(primitive.xml);
    const changed = [...values].filter(([key, value]) => present[key] !== value);
    change = { id, server, values, former: new Map(changed.map(([key]) => [key, present[key]])) };
    return { cib: writeValues(cib, server, values) };
  });

  const written = change;
  if (!isWritten || written === undefined || session.options.plan || session.usesCibFile) return isWritten;
  return withClient(session, client => followChange(session, client, written));
}
