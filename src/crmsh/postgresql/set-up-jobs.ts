/** The jobs for the steps of `planning/procedures/databases/prepare-copies.ts`. */
import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { expectDefined, unreachable } from '../../core/base/assert.ts';
import { type Failure, isExpectedFailure } from '../../core/base/failure.ts';
import type { CopyStep } from '../../planning/procedures/databases/prepare-copies.ts';
import type { SetupJob } from '../../postgresql/setup-messages.ts';
import type { DatabaseAccess } from '../databases/procedure.ts';
import type { Host, Request } from '../databases/request.ts';
import { runSetup } from '../hosts/postgresql-jobs.ts';
import type { Session } from '../session/session.ts';
import { type Copy, type Database, recordPrimary, updateDatabase, type Values } from './database.ts';
import { selectReplaced } from './obstacles.ts';

export async function inspectCopy(
  session: Session,
  { hosts, parameters }: Request,
  host: Host,
  places: Values,
): Promise<Copy | Failure> {
  const copies = await runSetup(session, [host], () => ({
    ...places,
    audits: true,
    checksOptions: parameters === undefined,
    routesTo: hosts.filter(({ name }) => name !== host.name).map(({ address }) => address),
  }));
  return isExpectedFailure(copies) ? copies : expectDefined(copies[0], 'the copy of a host');
}

const findCopy = (copies: readonly Copy[], node: string): Copy =>
  expectDefined(
    copies.find(({ name }) => name === node),
    'the observed copy of an action',
  );

const listAddresses = (copy: Copy): readonly string[] => [
  ...(isIP(copy.address) !== 0 ? [copy.address] : []),
  ...copy.sources,
];

interface Situation {
  readonly database: Database;
  readonly source: Copy;
  readonly copies: readonly Copy[];
  /** For a database that has none yet. */
  readonly newPassword: string;
}

function findPassword({ database, source, copies, newPassword }: Situation): string {
  // If the primary has lost its file, the standbys still have the valid password.
  const holders = database.parameters === undefined ? [source] : [source, ...copies];
  return holders.find(({ password }) => password !== undefined)?.password ?? newPassword;
}

function createJob(situation: Situation, step: CopyStep, copy: Copy): SetupJob {
  const { database, source, copies } = situation;
  const giveUp = { givesUp: 'data', deletesOld: !database.keepsOld } as const;
  switch (step) {
    case 'admit': {
      const peers = [...new Set(copies.flatMap(listAddresses))];
      return { access: { password: findPassword(situation), address: copy.address, peers } };
    }
    case 'hand-over':
      if (selectReplaced(database, source, copies).includes(copy)) return { stopsServer: true, ...giveUp };
      // Later, a timeline that the agent has not begun is a person's work.
      return { stopsServer: true, seeksFreeTimeline: copy === source, accepts: copy.hasData };
    case 'stop':
      return { stopsServer: true };
    case 'give-up':
      return giveUp;
    default:
      return unreachable(step);
  }
}

export function createCopyAccess(
  session: Session,
  planned: Database,
  { name: sourceName, pgdata, bindir }: Copy,
): DatabaseAccess<Copy, CopyStep> {
  const places = { ...planned.parameters, pgdata, bindir };
  const newPassword = randomBytes(24).toString('hex');
  return {
    script: 'postgresql',
    inspect: (request, host) => inspectCopy(session, request, host, places),
    runStep: ({ request, servers: copies }, step, hosts) => {
      const database = updateDatabase(planned, request);
      const situation = { database, source: findCopy(copies, sourceName), copies, newPassword };
      return runSetup(session, hosts, ({ name }) => ({
        ...places,
        ...createJob(situation, step, findCopy(copies, name)),
      }));
    },
    record: ({ request, servers }, node) =>
      recordPrimary(session, updateDatabase(planned, request), findCopy(servers, node)),
  };
}
