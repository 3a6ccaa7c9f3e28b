/** `crm script run mariadb`: the parts of its first run that Redis and Galera do not have. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { MARIADB } from '../../core/crm-language/recipes/mariadb.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { AGENT } from '../../core/mariadb/attributes.ts';
import { BINARY_LOG } from '../../core/mariadb/server-options.ts';
import type { MariaDbFacts } from '../../databases/mariadb/set-up/steps.ts';
import { managesMariaDb } from '../databases/mariadb-hosts.ts';
import { deleteReports, writeRecord } from '../databases/replicated.ts';
import type { Request } from '../databases/request.ts';
import { type Choice, type DatabaseKind, deleteScores } from '../databases/servers.ts';
import { setUpServers } from '../databases/set-up.ts';
import type { Session } from '../session/session.ts';
import { auditData, type Copy, createJobValues, NAMES, NEW_SYSTEM, watchCopies } from './hosts.ts';
import { repeatSetUp } from './later-run.ts';
import { chooseSource, findRequestProblem } from './obstacles.ts';

/** A deleted resource has left its scores, and the marks of its database in the reports. */
async function recordSource(session: Session, request: Request, primary: string): Promise<true | Failure> {
  const online = request.status.nodes.filter(({ online }) => online).map(({ name }) => name);
  const deleted =
    (await deleteScores(session, request)) ?? (await deleteReports(session, request.server, online));
  return isExpectedFailure(deleted)
    ? deleted
    : writeRecord(session, request, { system: NEW_SYSTEM, primary });
}

function describeSteps(copy: Copy, { leader }: Choice): readonly string[] {
  const { name, dataFolder, keptFolder, addedFiles, hasData, hasBinaryLog, trustsCreators } = copy;
  const options = `store a password for the agent, and write ${addedFiles[0]}`;
  if (name !== leader)
    return [options, ...(hasData ? [] : [`copy ${leader}, and move the present files to ${keptFolder}`])];

  const logs = `${dataFolder}/${BINARY_LOG}.*`;
  return [
    options,
    hasBinaryLog
      ? `begin a new binary log in ${logs}; the former one stays, and its replicas need a new copy`
      : `switch the binary log on, in ${logs}`,
    trustsCreators
      ? 'set log_bin_trust_function_creators, so that applications can still create triggers and functions'
      : 'keep your log_bin_trust_function_creators; with OFF, only an administrator can create a trigger or a function',
  ];
}

const describeWayBack = ({ name, addedFiles }: Copy): string =>
  `to run MariaDB without the cluster instead, run on ${name}: "rm -f ${addedFiles.join(' ')} && systemctl enable --now mariadb"`;

const MARIADB_KIND: DatabaseKind<MariaDbFacts> = {
  ...NAMES,
  agents: [AGENT],
  recipe: MARIADB,
  managesServer: managesMariaDb,
  selectHosts: (request, values) => {
    const problem = findRequestProblem(request, values);
    return problem === undefined ? request.hosts : failWith(problem);
  },
  choose: chooseSource,
  audit: auditData,
  describeSteps,
  describeWayBack,
  persistsLeader: false,
  recordLeader: recordSource,
  hasReplicas: true,
  listFurtherResources: () => [],
  createJobValues,
  watch: watchCopies,
  repeat: repeatSetUp,
};

export const setUpMariaDb = (
  session: Session,
  values: Values,
  options: { readonly isPlan: boolean },
): Promise<boolean> => setUpServers(session, MARIADB_KIND, values, options);
