/** Whether a host meets the requirements of one service, and the facts that only the active node can judge. */
import { type HostFact, type HostFinding, PASSED, type ServiceCheck } from '../core/cib/node-checks.ts';
import { describeObstacle, listSameFiles } from '../core/health/host-facts.ts';
import { pathsOf } from '../core/model/node-paths.ts';
import { HIDDEN_VALUE, hideInText, SECRET_MARK } from '../core/model/secrets.ts';
import { type AgentState, examineAgent, mayRequestMetadata, testAgent } from './agent-programs.ts';
import { type Comparison, readFileFacts } from './file-facts.ts';
import { locate, readEntry, readUnit } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import { examineRoom, findLack, isVisible } from './lacks.ts';
import { listAgentNeeds, type NamedPath, type Needs } from './needs.ts';
import { type Account, hasRight } from './programs.ts';
import { listSettingsFolders, testServer } from './servers.ts';
import type { Service } from './services.ts';
import { listUnitNeeds } from './unit-needs.ts';
import { listUnits } from './units.ts';

export type Readiness = Pick<ServiceCheck, 'findings' | 'facts' | 'notes' | 'folders'>;

/** A running service creates and changes these. */
const CHANGING_PATH =
  /^\/(?:var\/(?!www\/|opt\/|lib\/)|tmp\/|dev\/)|\.(?:pid|log|lock|sock|state|db|sqlite3?)$/;
export const MAX_PATHS = 50;

export async function examineReadiness(
  inquiry: Inquiry,
  service: Service,
  comparison: Comparison,
): Promise<Readiness> {
  const { id, agent } = service;
  const state = await examineAgent(inquiry, agent);
  if (!service.mayRunHere) {
    if (state.kind !== 'broken' || agent.standard === 'stonith') return { findings: [], facts: [] };
    return {
      findings: [{ level: 'warning', text: `the next probe of ${id} fails, because ${state.reason}` }],
      facts: [],
    };
  }
  if ('reason' in state) return { findings: [describeObstacle(id, state.reason)], facts: [] };
  const needs = await listNeeds(inquiry, service, state);
  const all = listPaths(service, needs);
  const paths = all.slice(0, MAX_PATHS);
  const compared = paths.filter(named => isCompared(named, needs));
  const [findings, tests, files] = await Promise.all([
    listFindings(inquiry, service, { ...needs, paths }),
    runTests(inquiry, service, { ...needs, paths: compared }, state),
    Promise.all(compared.map(named => readFileFacts(inquiry, named, comparison))),
  ]);
  const notes = [
    ...tests.filter(outcome => typeof outcome === 'string'),
    ...files.flatMap(({ note }) => note ?? []),
    ...(all.length > MAX_PATHS ? [`only ${MAX_PATHS} of its paths are compared`] : []),
  ];
  return {
    findings,
    facts: [
      ...tests.filter(outcome => typeof outcome !== 'string'),
      ...files.flatMap(({ fact }) => fact ?? []),
    ],
    ...(notes.length > 0 && { notes }),
    folders: new Map(files.flatMap(({ fact, entries }) => (fact && entries ? [[fact.name, entries]] : []))),
  };
}

async function listNeeds(inquiry: Inquiry, service: Service, state: AgentState): Promise<Needs> {
  const { standard } = service.agent;
  const [name] = state.kind === 'unknown' && /^(?:systemd|service)$/.test(standard) ? listUnits(service) : [];
  if (name === undefined) return listAgentNeeds(service);
  const needs = await listUnitNeeds(inquiry, await readUnit(inquiry, name), service.parameters);
  // `units.ts` finds the missing units of the class `systemd`.
  return standard === 'service' ? { ...needs, required: [{ kind: 'unit', name }, ...needs.required] } : needs;
}

/** Each one once, the most important first. The administrator has declared that all nodes have those of `same-files`. */
function listPaths(service: Service, { paths, server }: Needs): readonly NamedPath[] {
  const declared: readonly NamedPath[] = listSameFiles(service.resource).map(path => ({
    path,
    need: 'declared' as const,
  }));
  const named: readonly NamedPath[] = [
    ...(server ? listSettingsFolders(server) : []).map(path => ({
      path,
      need: 'optional' as const,
      hasSettings: true,
    })),
    ...listSecretFiles(service).map(([, path]) => ({ path, need: 'secret' as const })),
    ...paths.filter(({ isGuess }) => !isGuess),
    ...paths.filter(({ isGuess }) => isGuess),
  ];
  const usable = named.filter(
    ({ path }) => /^\/[^*?[$\p{C}]*$/u.test(path) && isVisible(service, path) && hideInPath(path) === path,
  );
  return [...Map.groupBy([...declared, ...usable], ({ path }) => path).values()].map(same =>
    Object.assign({}, ...same.toReversed(), { isGuess: same[0]?.isGuess }),
  );
}

function isCompared({ path, need }: NamedPath, { ownFolders = [] }: Needs): boolean {
  if (need === 'declared' || need === 'secret') return true;
  if (CHANGING_PATH.test(path) || ownFolders.includes(path)) return false;
  // /var/lib has the data of services, but also some of their scripts.
  return need === 'word' || !path.startsWith('/var/lib/');
}

/** systemd takes all of `EnvironmentFile=/etc/shop PASSWORD=x` for one path. */
const hideInPath = (text: string): string => hideInText(text.replace(/(?<=\s[\w.-]+=)\S+/g, HIDDEN_VALUE));

/** The instances of a unique clone can have their own. */
const listSecretFiles = ({
  id,
  parameters,
  resource,
}: Service): readonly (readonly [name: string, path: string])[] =>
  resource.flags.unique && resource.id !== id
    ? []
    : [...parameters].flatMap(([name, value]) =>
        value === SECRET_MARK ? [[name, `${pathsOf(undefined).secretFolder}/${id}/${name}`] as const] : [],
      );

async function listFindings(
  inquiry: Inquiry,
  service: Service,
  needs: Needs,
): Promise<readonly HostFinding[]> {
  const [reasons, fullDisks] = await Promise.all([
    Promise.all([
      ...needs.required.map(async need => {
        const reason = await findLack(inquiry, service, need);
        return 'path' in need ? hideInPath(reason) : reason;
      }),
      ...listSecretFiles(service).map(async ([name, path]) =>
        (await inquiry.ask('secret', path)).replace(/.+/, word => `the secret ${name} is ${word}`),
      ),
    ]),
    examineRoom(inquiry, service, needs),
  ]);
  return [
    ...[...new Set(reasons)].filter(Boolean).map(reason => describeObstacle(service.id, reason)),
    ...fullDisks,
  ];
}

/** A text says why a test was skipped. */
async function runTests(
  inquiry: Inquiry,
  service: Service,
  { server, forbidden = [], reader, paths, user }: Needs,
  state: AgentState,
): Promise<readonly (HostFact | string)[]> {
  const { agent, storage } = service;
  const isInput = ({ path }: NamedPath): boolean => reader?.paths.includes(path) === true;
  const outcomes = await Promise.all([
    mayRequestMetadata(service) ? testAgent(inquiry, agent, state) : [],
    server
      ? testServer(inquiry, storage === 'present' ? server : { ...server, skipReason: 'its storage moves' })
      : [],
    // The files on a disk that moves between the hosts belong to a number.
    user !== undefined && storage !== 'present' ? readOwnerFact(inquiry, user) : [],
    ...forbidden.filter(path => isVisible(service, path)).map(path => testAbsence(inquiry, path)),
    ...paths.filter(isInput).map(({ path }) => (reader ? testReading(inquiry, path, reader.account) : [])),
  ]);
  return outcomes.flat();
}

async function testAbsence(inquiry: Inquiry, path: string): Promise<readonly HostFact[]> {
  const location = await locate(inquiry, path);
  const value = location?.kind === 'missing' ? PASSED : `${path} forbids its start`;
  return location === undefined ? [] : [{ kind: 'test', name: `!${path}`, value }];
}

async function testReading(inquiry: Inquiry, path: string, account: Account): Promise<readonly HostFact[]> {
  const mayRead =
    (await locate(inquiry, path))?.kind === 'file' ? await hasRight(inquiry, account, `r${path}`) : undefined;
  const value = mayRead ? PASSED : `the account ${account[0]} may not read ${path}`;
  return mayRead === undefined ? [] : [{ kind: 'test', name: path, value }];
}

async function readOwnerFact(inquiry: Inquiry, user: string): Promise<readonly HostFact[]> {
  const value = (await readEntry(inquiry, 'passwd', user))?.[2];
  return value === undefined ? [] : [{ kind: 'owner', name: user, value }];
}
