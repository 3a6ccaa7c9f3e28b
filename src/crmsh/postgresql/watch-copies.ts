/** The end of each script: it succeeds only if each copy streams, or makes progress. */

import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { parseState } from '../../core/cib/copy-attributes.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { nameAttributes } from '../../core/postgresql/attributes.ts';
import { findRestoredNode, formatScript } from '../../core/postgresql/restore-ban.ts';
import { readCopyState } from '../../core/replication/states.ts';
import { attribute } from '../../core/xml/element.ts';
import { withRunContext } from '../cib/client.ts';
import { clearFailedStarts } from '../databases/replicated.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import type { Copy, Database } from './database.ts';
import { describeRefusedLogin } from './obstacles.ts';

const WATCH_SECONDS = 180;
/** A new primary creates the role for the replication within this time. */
const CHECK_SECONDS = 20;
const LOGIN_CHECK_SECONDS = 5;
/** Longer than the checkpoint with which a copy begins. */
const PROGRESS_SECONDS = 60;

/** The states by the name of the node. */
type States = Map<string, string>;

const findPrimary = (states: States): string | undefined =>
  [...states].find(([, state]) => parseState(state).condition === 'primary')?.[0];

async function updateStates(session: Session, { server }: Database, states: States): Promise<void> {
  const name = nameAttributes(server).state;
  const reply = await session.request({ kind: 'attribute', operation: 'query', name, node: 'all' });
  for (const entry of (reply.ok && reply.output?.children) || []) {
    const node = attribute(entry, 'host') ?? '';
    const state = attribute(entry, 'value') ?? 'stopped';
    if ((states.get(node) ?? state) === state) continue;
    states.set(node, state);
    session.writeLine(`${node}: ${state}`);
  }
}

function lookReady(states: States): boolean {
  const ready = states.size === 1 ? /^primary/ : /^(?:primary|(?:synchronous )?standby)$/;
  return findPrimary(states) !== undefined && [...states.values()].every(state => ready.test(state));
}

/** A copy that does not stream yet. */
interface Straggler {
  readonly name: string;
  readonly refusal: string | undefined;
  readonly lacksPassword: boolean;
  /** Absent in a state that is no work towards streaming. */
  readonly progress: string | undefined;
}

function readProgress(copy: Copy, state: string, primary: Copy): string | undefined {
  const { condition } = parseState(state);
  if (condition === 'repairing') return `${state} ${primary.progress}`;
  return /starting|standby/.test(condition) ? copy.progress : undefined;
}

/** Asks the hosts, because a state can be from before the script has given up the data. */
async function listStragglers(
  session: Session,
  { hosts, parameters }: Database,
  states: States,
): Promise<readonly Straggler[] | Failure> {
  const { leading = [], following = [] } = Object.groupBy(
    hosts.filter(({ name }) => states.has(name)),
    ({ name }) => (name === findPrimary(states) ? 'leading' : 'following'),
  );
  const primaries = await runSetup(session, leading, () => ({ ...parameters }));
  if (isExpectedFailure(primaries)) return primaries;
  const [primary] = primaries;
  if (primary?.role !== 'primary')
    return failWith('there is no primary; "crm cluster health" has the reasons');
  const connectsTo = primary.port === undefined ? undefined : { host: primary.address, port: primary.port };
  const copies = await runSetup(session, following, () => ({ ...parameters, connectsTo }));
  if (isExpectedFailure(copies)) return copies;
  return copies.flatMap(copy => {
    const state = states.get(copy.name) ?? '';
    if (copy.isStreaming && readCopyState(state).isStandby) return [];
    const refusal = copy.refusal && `${copy.name} cannot connect to ${primary.name}: ${copy.refusal}`;
    const lacksPassword = copy.password === undefined;
    return { name: copy.name, refusal, lacksPassword, progress: readProgress(copy, state, primary) };
  });
}

/** The login rules of a server that was stopped show only after its start by the cluster. No waiting corrects them. */
async function checkLogins(
  session: Session,
  { hosts, parameters }: Database,
  states: States,
): Promise<Failure | undefined> {
  const hindered = hosts.filter(({ name }) => parseState(states.get(name) ?? '').condition === 'hindered');
  const copies = await runSetup(session, hindered, () => ({ ...parameters }));
  const refusals = isExpectedFailure(copies) ? [] : copies.flatMap(describeRefusedLogin);
  if (refusals.length === 0) return undefined;

  return failWith([...refusals, 'the agent then continues by itself: see "crm cluster health"'].join('\n'));
}

type Checks = readonly (readonly Straggler[])[];

/** One refusal can be that of a primary that has just started. */
const listLastingRefusals = (checks: Checks): readonly string[] =>
  (checks.at(-1) ?? []).flatMap(({ name, refusal }) =>
    refusal && checks.at(-2)?.some(earlier => earlier.name === name && earlier.refusal) ? refusal : [],
  );

/** New servers have no password, and only the set-up stores one. */
function refuseMissingPasswords({ id }: Database, stragglers: readonly Straggler[]): Failure | undefined {
  const names = stragglers.filter(({ lacksPassword }) => lacksPassword).map(({ name }) => name);
  if (names.length === 0) return undefined;

  const script = formatScript('postgresql', id, '').trim();
  return failWith(
    `the primary runs, but the password for the replication is missing on ${names.join(', ')}: run "${script}"`,
  );
}

/** A repair that fails and begins again changes its state, too, but is no progress. */
function makesProgress(checks: Checks, name: string): boolean {
  const recent = checks.slice(-1 - PROGRESS_SECONDS / CHECK_SECONDS).flat();
  const signs = new Set(recent.filter(copy => copy.name === name).map(({ progress }) => progress));
  return signs.size > 1 && !signs.has(undefined);
}

/** Fails for each copy that has made no progress, at the end of the watch. */
function judgeProgress(session: Session, checks: Checks, states: States): true | Failure {
  const failure = failWithAny(
    (checks.at(-1) ?? [])
      .filter(({ name }) => !makesProgress(checks, name))
      .map(
        ({ name }) =>
          `${name} does not stream, and makes no progress (${states.get(name)}): see "crm cluster health"`,
      ),
  );
  if (failure === undefined)
    session.writeLine('The standbys continue to catch up: see "crm cluster health".');
  return failure ?? true;
}

async function watch(
  session: Session,
  database: Database,
  skipped: readonly string[],
  context: RunContext,
): Promise<true | Failure> {
  const serving = database.status.nodes.filter(
    ({ name, kind, online, standby }) => kind === 'cluster' && online && !standby && !skipped.includes(name),
  );
  const states: States = new Map(serving.map(({ name }) => [name, 'stopped']));
  const checks: (readonly Straggler[])[] = [];
  for (let second = 1; second <= WATCH_SECONDS; second += 1) {
    if (second > 1) await context.sleep(1000);
    if (context.isInterrupted())
      return failWith(`interrupted; the cluster continues with ${database.id}: see "crm cluster health"`);
    await updateStates(session, database, states);

    const refusedLogin = second % LOGIN_CHECK_SECONDS === 0 && (await checkLogins(session, database, states));
    if (refusedLogin) return refusedLogin;

    const isDue = second % CHECK_SECONDS === 0;
    if (!isDue && !lookReady(states)) continue;
    const stragglers = await listStragglers(session, database, states);
    if (isExpectedFailure(stragglers)) {
      if (second === WATCH_SECONDS) return stragglers;
      continue;
    }
    if (stragglers.length === 0 && lookReady(states)) return true;
    const missingPasswords = refuseMissingPasswords(database, stragglers);
    if (missingPasswords !== undefined) return missingPasswords;

    if (isDue) checks.push(stragglers);
    const refusals = listLastingRefusals(checks);
    if (refusals.length > 0)
      return failWith(
        [...refusals, 'check the firewall, listen_addresses and pg_hba.conf; the agent keeps trying'].join(
          '\n',
        ),
      );
  }
  return judgeProgress(session, checks, states);
}

/** Prints the states of the copies until all are ready. A long copy continues after the command. */
export async function watchCopies(
  session: Session,
  database: Database,
  skipped: readonly string[] = [],
): Promise<true | Failure> {
  const { id, status } = database;
  await clearFailedStarts(session, database);
  const clone = status.resourceById.get(id);
  const isStopped = (clone && isStoppedOnPurpose(clone)) || findRestoredNode(status.cib, id) !== undefined;
  if (!isStopped) return withRunContext(session, context => watch(session, database, skipped, context));
  session.writeLine(`${id} stays stopped, as it was. The change takes effect at its start.`);
  return true;
}
