/** Observes and acts for the decisions of `planning/procedures/databases`, for all databases. */
import { type ProcedureClient, performWrite } from '../../client/procedure.ts';
import { createMarkDeletion } from '../../client/procedure-mark.ts';
import { runSteps, type Steps } from '../../client/procedure-runner.ts';
import { expectDefined, unreachable } from '../../core/base/assert.ts';
import { type Failure, isExpectedFailure } from '../../core/base/failure.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { describeContinuation } from '../../planning/procedures/databases/creation.ts';
import type {
  DatabaseAction,
  DatabaseDecision,
  DatabaseFacts,
  DatabasePast,
  Host,
  Request,
  Silence,
} from '../../planning/procedures/databases/facts.ts';
import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import { markProcedure, reportResult, withClient } from '../cib/client.ts';
import type { Session } from '../session/session.ts';
import { configure } from './configure.ts';
import { updateRequest } from './request.ts';

/** The jobs of one database on its hosts. */
export interface DatabaseAccess<Server, Step> {
  /** The name of the script. */
  readonly script: string;
  readonly inspect: (request: Request, host: Host) => Promise<Server | Failure>;
  readonly runStep: (
    facts: DatabaseFacts<Server>,
    step: Step,
    hosts: readonly Host[],
  ) => Promise<readonly unknown[] | Failure>;
  readonly record: (facts: DatabaseFacts<Server>, node: string) => Promise<true | Failure>;
}

type Decide<Server, Step> = (
  facts: DatabaseFacts<Server>,
  past: DatabasePast<Step>,
) => DatabaseDecision<Step>;

/** All functions are pure. `Steps` describes the last three fields. */
export interface DatabaseProcedure<Server, Step> {
  /** The hosts that the next observation inspects. */
  readonly selectHosts: (request: Request, past: DatabasePast<Step>) => readonly Host[];
  readonly decide: Decide<Server, Step>;
  readonly giveBack?: Decide<Server, Step>;
  readonly advice: string;
}

interface Subject<Server, Step> {
  readonly access: DatabaseAccess<Server, Step>;
  readonly request: Request;
}

export async function observeHosts<Server, Step>(
  { access, request }: Subject<Server, Step>,
  hosts: readonly Host[],
): Promise<DatabaseFacts<Server>> {
  const answers = await Promise.all(
    hosts.map(async host => ({ name: host.name, answer: await access.inspect(request, host) })),
  );

  const servers: Server[] = [];
  const silences: Silence[] = [];
  for (const { name, answer } of answers) {
    if (isExpectedFailure(answer)) silences.push({ name, message: answer.message });
    else servers.push(answer as Server);
  }
  return { request, servers, silences };
}

/** A job whose connection is lost can still run. */
const toResult = (outcome: unknown): ActionResult =>
  isExpectedFailure(outcome) ? { kind: 'unknown', lines: outcome.parts ?? [outcome.message] } : OK;

function createSteps<Server, Step>(
  session: Session,
  client: ProcedureClient,
  { access, request }: Subject<Server, Step>,
  procedure: DatabaseProcedure<Server, Step>,
): Steps<DatabaseFacts<Server>, DatabaseAction<Step>> {
  let lastFacts: DatabaseFacts<Server> | undefined;

  const observe = async (past: DatabasePast<Step>): Promise<DatabaseFacts<Server>> => {
    const present = updateRequest(request, readClusterStatus(await client.readInput()));
    lastFacts = await observeHosts({ access, request: present }, procedure.selectHosts(present, past));
    return lastFacts;
  };

  const perform = async (action: DatabaseAction<Step>): Promise<ActionResult> => {
    const facts = expectDefined(lastFacts, 'the facts of an action');
    switch (action.kind) {
      case 'step': {
        const hosts = request.hosts.filter(({ name }) => action.nodes.includes(name));
        return toResult(await access.runStep(facts, action.step, hosts));
      }
      case 'write':
        return performWrite(client, action);
      case 'record':
        return toResult(await access.record(facts, action.node));
      case 'create':
        // The commit prints its own errors.
        return (await configure(session, action.text, { commits: true }))
          ? OK
          : { kind: 'unknown', lines: [] };
      default:
        return unreachable(action);
    }
  };

  return { ...procedure, observe, perform };
}

/** The values of the command can have a password, so its mark has only the id. */
const formatCommand = (script: string, { id }: Request): string =>
  `crm script run ${script}${id === script ? '' : ` id=${id}`}`;

/** Runs the procedure with the mark of its script, and prints its last lines. */
export const runDatabaseSteps = <Server, Step>(
  session: Session,
  subject: Subject<Server, Step>,
  procedure: DatabaseProcedure<Server, Step>,
): Promise<boolean> =>
  withClient(session, async client => {
    const command = formatCommand(subject.access.script, subject.request);
    const result = await markProcedure(session, client, command, marked =>
      runSteps(marked, createSteps(session, marked, subject, procedure)),
    );
    return reportResult(session, result);
  });

/** A run that was killed after its last action has left its mark. Its repetition has no step, and still finishes it. */
export const deleteMark = (session: Session, script: string, request: Request): Promise<unknown> =>
  session.requestUnjudged(createMarkDeletion(formatCommand(script, request)));

/** Waits for the cluster after the last change. The wait has no mark: a kill leaves nothing unfinished, and a mark suspends `self-heal`. */
export const watchDatabase = <Server, Step>(
  session: Session,
  subject: Subject<Server, Step>,
  procedure: Pick<DatabaseProcedure<Server, Step>, 'selectHosts' | 'decide'>,
): Promise<boolean> =>
  withClient(session, async client => {
    const advice = describeContinuation(subject.request.id);
    const result = await runSteps(client, createSteps(session, client, subject, { ...procedure, advice }));
    if (result.outcome === 'done') return reportResult(session, result);

    const outcome = result.outcome === 'refused' ? 'failed' : result.outcome;
    return reportResult(session, { outcome, lines: [...result.lines, advice] });
  });
