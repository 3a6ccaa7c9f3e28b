/** The answers of the agents to the settings of PostgreSQL in the CIB. */
import type { ProcedureClient } from '../../client/procedure.ts';
import { readReport } from '../../client/standby-trial.ts';
import { listPostgresqlDatabases } from '../../core/health/databases.ts';
import { findRefusal, readClusterSettings } from '../../core/postgresql/cluster-settings.ts';
import type { SettingsReport } from '../../core/replication/settings-report.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { identifySettings } from '../../postgresql/cluster-file.ts';

/** Several monitors of each copy. */
const ANSWER_MS = 30_000;
const POLL_MS = 500;

/** `undefined` deletes a setting. */
export type Values = ReadonlyMap<string, string | undefined>;

export interface Change {
  readonly id: string;
  readonly server: string;
  readonly values: Values;
  /** The former values of the changed settings. */
  readonly former: Values;
}

export interface Answer {
  readonly node: string;
  /** Absent if the copy does not run, or has not answered. */
  readonly report?: SettingsReport | undefined;
  /** Why there is no report, unless the copy has no settings. */
  readonly absence?: 'stopped' | 'silent';
  readonly text: string;
}

export const findDatabase = (status: ClusterStatus, name: string) =>
  listPostgresqlDatabases(status).find(({ id, server }) => name === id || name === server);

function describeEffect(report: SettingsReport, { values }: Change): string {
  const refusal = findRefusal(report);
  if (refusal !== undefined) return `refused: ${refusal}`;

  const { awaitsRestart = [], lowered = [], overridden = {}, untried = [] } = report.effect ?? {};
  const exceptions = [
    ...untried.map(name => `${name} is untried`),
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
      const text = `${online ? 'runs no copy' : 'offline'}, and gets it at its start`;
      answers.push({ node, absence: 'stopped', text });
      continue;
    }

    const { settings: report, settingsError } = await readReport(client, change.server, node);
    const isAnswer = report?.digest === digest && (report.refusal ?? report.effect) !== undefined;
    // A copy that has had no setting since its start has no report.
    if (report === undefined && Object.keys(settings).length === 0) answers.push({ node, text: 'in effect' });
    else if (!isAnswer)
      answers.push({ node, absence: 'silent', text: 'no answer; see "crm cluster health"' });
    else if (settingsError === undefined)
      answers.push({ node, report, text: describeEffect(report, change) });
    else answers.push({ node, report, text: `no effect before the error in ${settingsError} is corrected` });
  }
  return answers;
}

export async function awaitAnswers(
  client: ProcedureClient,
  change: Change,
  isFinal: (answer: Answer) => boolean = () => true,
): Promise<readonly Answer[]> {
  for (const end = client.elapsedMs() + ANSWER_MS; ; await client.sleep(POLL_MS)) {
    const answers = await readAnswers(client, change);
    const isComplete = answers.every(answer => answer.absence !== 'silent' && isFinal(answer));
    if (isComplete || client.isInterrupted() || client.elapsedMs() > end) return answers;
  }
}

export const formatAnswers = (answers: readonly Answer[]): string =>
  [...Map.groupBy(answers, ({ text }) => text)]
    .map(([text, group]) => `${group.map(({ node }) => node).join(', ')}: ${text}`)
    .join('\n');
