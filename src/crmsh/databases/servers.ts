/** The servers of Redis or MariaDB on the hosts, and the differences between their set-ups. */
import { randomUUID } from 'node:crypto';
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { nameCopyAttributes } from '../../core/cib/copy-attributes.ts';
import type { TerminalRecipe } from '../../core/crm-language/recipes/definition.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { nodeName } from '../../core/model/names.ts';
import type { Job, ServerFacts, Step } from '../../databases/job.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import type { Choice } from '../../planning/procedures/databases/prepare-servers.ts';
import { runJobs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import { type DatabaseAccess, type DatabaseProcedure, runDatabaseSteps } from './procedure.ts';
import type { DatabaseAgents, Host, Request } from './request.ts';
import type { Rivalry } from './request-checks.ts';

export type Server<Facts extends ServerFacts = ServerFacts> = Host & Facts;

export type { Choice };

export interface DatabaseKind<Facts extends ServerFacts> extends Rivalry {
  /** Of the script. */
  readonly name: Job['program'];
  readonly agents: DatabaseAgents;
  readonly recipe: TerminalRecipe;
  /** The hosts that get a server, or the mistake in the values. */
  readonly selectHosts: (request: Request, values: Values) => readonly Host[] | Failure;
  /** Refuses unless the data of each host are served, or the user has given them up. It is repeated before each step, and must keep its leader. */
  readonly choose: (request: Request, servers: readonly Server<Facts>[], values: Values) => Choice | Failure;
  /** The reasons to refuse the leader that need a server, and are too costly for each observation. */
  readonly audit?: (
    session: Session,
    request: Request,
    leader: Server<Facts>,
  ) => Promise<Failure | undefined>;
  /** How the user undoes a set-up that has ended before its resources exist. */
  readonly describeWayBack?: (server: Server<Facts>) => string;
  /** The lines of the plan for one host, after the stop of its server. */
  readonly describeSteps: (server: Server<Facts>, choice: Choice) => readonly string[];
  /** A running leader must write its data to the disk in another form, before its stop. */
  readonly persistsLeader: boolean;
  /** Tells the agent which server to promote, if it does not find that on the hosts. */
  readonly recordLeader?: (session: Session, request: Request, leader: string) => Promise<true | Failure>;
  /** Otherwise the server of an unpromoted instance does not run. */
  readonly hasReplicas: boolean;
  /** The resources that must be active at the end, besides the clone. */
  readonly listFurtherResources: (request: Request) => readonly string[];
  /** Why the servers do not replicate, although the cluster has started them. */
  readonly listStragglers?: (facts: DatabaseFacts<Server<Facts>>, primary: string) => readonly string[];
  /** The values of the jobs that change a host. */
  readonly createJobValues?: (facts: DatabaseFacts<Server<Facts>>) => Job['values'];
  /** Replaces the wait for the start of all servers. */
  readonly watch?: (session: Session, request: Request) => Promise<boolean>;
  /** The run on an existing service. `false` follows printed errors. */
  readonly repeat: (
    session: Session,
    request: Request,
    values: Values,
    isPlan: boolean,
  ) => Promise<boolean | Failure>;
}

type Kind = Pick<DatabaseKind<ServerFacts>, 'name' | 'program'>;

/** The digests of passwords can be compared only within one command. */
const SALT = randomUUID();

const runStep = <Target extends Host>(
  session: Session,
  { kind, request, values }: { readonly kind: Kind; readonly request: Request } & Pick<Job, 'values'>,
  hosts: readonly Target[],
  selectStep: (host: Target) => Step,
): Promise<readonly string[] | Failure> =>
  runJobs(
    session,
    hosts,
    (host): Job => ({
      program: kind.name,
      step: selectStep(host),
      parameters: request.parameters,
      salt: SALT,
      nodes: request.hosts.map(({ name }) => name),
      values,
    }),
    { command: 'database-setup', purpose: `set up ${kind.program}` },
  );

/** A login script can print lines before the answer. */
export function parseAnswer(output: string): object | undefined {
  try {
    return JSON.parse(output.slice(output.lastIndexOf('\n') + 1));
  } catch {
    return undefined;
  }
}

export async function inspectServer<Facts extends ServerFacts>(
  session: Session,
  subject: { readonly kind: Kind; readonly request: Request },
  host: Host,
): Promise<Server<Facts> | Failure> {
  const outputs = await runStep(session, subject, [host], () => 'inspect');
  if (isExpectedFailure(outputs)) return outputs;

  const server = { ...(parseAnswer(outputs[0] ?? '') as Facts), ...host };
  // A missing answer must not look like a host without data.
  return typeof server.hasData === 'boolean' ? server : failWith(`${host.name} has not reported its data`);
}

export function createAccess<Facts extends ServerFacts>(
  session: Session,
  kind: DatabaseKind<Facts>,
): DatabaseAccess<Server<Facts>, Step> {
  return {
    script: kind.name,
    inspect: (request, host) => inspectServer<Facts>(session, { kind, request }, host),
    runStep: (facts, step, hosts) =>
      runStep(
        session,
        { kind, request: facts.request, values: kind.createJobValues?.(facts) },
        hosts,
        () => step,
      ),
    record: ({ request }, node) =>
      expectDefined(kind.recordLeader, 'the record of a leader')(session, request, node),
  };
}

/** Runs a procedure on the servers of a kind, with the mark of its script. Prints its last lines, and sets the exit status. */
export const runServerSteps = <Facts extends ServerFacts>(
  session: Session,
  { kind, request }: { readonly kind: DatabaseKind<Facts>; readonly request: Request },
  procedure: DatabaseProcedure<Server<Facts>, Step>,
): Promise<boolean> => runDatabaseSteps(session, { access: createAccess(session, kind), request }, procedure);

/** A resource that was deleted without its stop has left its scores, with which the scheduler would try another node first. */
export async function deleteScores(session: Session, request: Request): Promise<Failure | undefined> {
  for (const node of request.status.nodes.filter(({ online }) => online)) {
    const score = { name: nameCopyAttributes(request.server).score, node: nodeName(node.name) };
    const deleted = await session.request({ kind: 'attribute', operation: 'delete', ...score });
    if (!deleted.ok)
      return failWith(`cannot delete the promotion score of ${node.name} (${deleted.message})`);
  }
  return undefined;
}
