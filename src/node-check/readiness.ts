/** Whether a host has what one service needs for a start. */
import { isIP } from 'node:net';
import { unreachable } from '../core/base/assert.ts';
import {
  type HostFact,
  type HostFinding,
  MISSING,
  PASSED,
  type ServiceCheck,
} from '../core/cib/node-checks.ts';
import { describeObstacle } from '../core/health/host-facts.ts';
import { pathsOf } from '../core/model/node-paths.ts';
import { HIDDEN_VALUE, hideInText, SECRET_MARK } from '../core/model/secrets.ts';
import { examineAgent, testAgent } from './agent-programs.ts';
import { type EarlierServices, providesNeed, qualifyLack, readEarlierServices } from './earlier-services.ts';
import type { Inquiry } from './inquiry.ts';
import { listAgentNeeds, type Need, type Needs, type OwnTest } from './needs.ts';
import { parseDiskTag, type Service } from './services.ts';
import { listUnitNeeds } from './unit-needs.ts';
import { readUnit } from './unit-properties.ts';
import { listUnits } from './units.ts';

export type Readiness = Pick<ServiceCheck, 'findings' | 'facts'>;

/** No cluster mounts these folders. */
const SYSTEM_PATH = /^(?!\/)|^\/(?:etc|s?bin|lib|usr\/(?:local\/)?(?:s?bin|lib\w*))\//;
/** A running service changes these. */
const CHANGING_PATH = /^\/(?:var|tmp|dev)\/|\.(?:pid|log|lock|sock|state|db|sqlite3?)$/;
const MAX_PATHS = 20;
const MIN_FREE_BYTES = 64 * 1024 * 1024;

export async function examineReadiness(inquiry: Inquiry, service: Service): Promise<Readiness> {
  const { id, agent, storage } = service;
  const state = await examineAgent(inquiry, agent);
  if (!service.mayRunHere) {
    if (state.kind !== 'broken' || agent.standard === 'stonith') return { findings: [], facts: [] };
    return {
      findings: [{ level: 'warning', text: `the next probe of ${id} fails, because ${state.reason}` }],
      facts: [],
    };
  }
  if ('reason' in state) return { findings: [describeObstacle(id, state.reason)], facts: [] };
  const needs = await listNeeds(inquiry, service, state.kind === 'unknown');
  const paths = [...new Set(needs.paths)]
    .filter(path => isVisible(service, path) && hideInPath(path) === path)
    .slice(0, MAX_PATHS);
  const programs = needs.required.flatMap(need => (need.kind === 'program' ? need.paths : []));
  const secrets = listSecretFiles(service);
  const [reasons, fullDisks, facts] = await Promise.all([
    Promise.all([
      ...needs.required.map(async need => {
        const reason = await findLack(inquiry, service, need);
        return qualifyLack('path' in need ? hideInPath(reason) : reason, need, needs.earlier);
      }),
      ...secrets.map(async ([name, path]) =>
        (await inquiry.ask('secret', path)).replace(/.+/, word => `the secret ${name} is ${word}`),
      ),
    ]),
    Promise.all(
      paths.flatMap(path =>
        SYSTEM_PATH.test(path) || path.startsWith('/dev/') || programs.includes(path)
          ? []
          : examineRoom(inquiry, id, path, needs),
      ),
    ),
    Promise.all([
      // The agent of a site can load a file of its service at each call.
      storage === 'present' || agent.provider === 'heartbeat' ? testAgent(inquiry, agent, state) : [],
      storage === 'present' && needs.test !== undefined ? runOwnTest(inquiry, needs.test) : [],
      readOwnerFact(inquiry, service, needs),
      ...paths.filter(path => !CHANGING_PATH.test(path)).map(path => testReading(inquiry, path, needs)),
      ...[...paths.filter(path => !CHANGING_PATH.test(path)), ...secrets.map(([, path]) => path)].map(path =>
        readFileFact(inquiry, path, needs),
      ),
    ]),
  ]);
  const obstacles = [...new Set(reasons)].filter(Boolean).map(reason => describeObstacle(id, reason));
  return { findings: [...obstacles, ...fullDisks.flat().slice(0, 1)], facts: facts.flat() };
}

const isVisible = ({ storage }: Service, path: string): boolean =>
  storage !== 'unknown' || SYSTEM_PATH.test(path);

async function listNeeds(
  inquiry: Inquiry,
  service: Service,
  mayBeUnit: boolean,
): Promise<Needs & { readonly earlier: EarlierServices }> {
  const [name] = mayBeUnit && /^(?:systemd|service)$/.test(service.agent.standard) ? listUnits(service) : [];
  const unit = name === undefined ? undefined : await readUnit(inquiry, name);
  const earlier = await readEarlierServices(inquiry, service, unit);
  const { required, ...rest } = unit ? await listUnitNeeds(inquiry, unit, earlier) : listAgentNeeds(service);
  // `units.ts` finds the missing units of the class `systemd`.
  const ownUnit: readonly Need[] =
    name !== undefined && service.agent.standard === 'service' ? [{ kind: 'unit', name }] : [];
  return {
    ...rest,
    earlier,
    required: [...ownUnit, ...required.filter(need => !providesNeed(earlier, need))],
  };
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

const nameIfMissing = async (name: string, answer: Promise<string>): Promise<string> =>
  (await answer) === MISSING ? `${name} is missing` : '';

/** Empty if the host has it, or if that cannot be known before the start. */
async function findLack(inquiry: Inquiry, service: Service, need: Need): Promise<string> {
  switch (need.kind) {
    case 'program':
      return findProgramFault(inquiry, service, need);
    case 'file':
    case 'folder':
      return isVisible(service, need.path) ? inquiry.ask('form', need.path, need.kind) : '';
    case 'output':
      return isVisible(service, need.path) ? inquiry.ask('output', need.path) : '';
    case 'entry':
      return isVisible(service, need.path) ? inquiry.ask('enter', need.path, ...need.account) : '';
    case 'absence':
      return isVisible(service, need.path) && (await inquiry.ask('locate', need.path)).startsWith('/')
        ? `${need.path} forbids its start`
        : '';
    case 'path':
      return isVisible(service, need.path) ? nameIfMissing(need.path, inquiry.ask('locate', need.path)) : '';
    case 'account':
    case 'group':
      return nameIfMissing(
        `the ${need.kind} ${need.name}`,
        inquiry.ask('entry', need.kind === 'group' ? 'group' : 'passwd', need.name),
      );
    case 'unit': {
      const [state] = (await readUnit(inquiry, need.name))('LoadState');
      if (state === 'masked') return `${need.name} is masked`;
      return state === 'not-found' && service.storage === 'present' ? `${need.name} is not installed` : '';
    }
    case 'source':
      // Any other resource before the mount may provide its disk.
      return service.listRequiredAgents().every(({ type }) => /^(?:IPaddr2?|Dummy|Filesystem)$/.test(type))
        ? findMissingSource(inquiry, need)
        : '';
    default:
      return unreachable(need);
  }
}

async function findProgramFault(
  inquiry: Inquiry,
  service: Service,
  { paths, account = ['', ''], search }: Extract<Need, { kind: 'program' }>,
): Promise<string> {
  // Unknown storage can bring any folder of the search path.
  const isFinal = search?.isFinal && service.storage !== 'unknown';
  const words = search ? [search.path, search.variableFiles.join(' '), isFinal ? 'final' : ''] : [];
  const answers = await Promise.all(
    paths.map(path => (isVisible(service, path) ? inquiry.ask('program', path, ...account, ...words) : '')),
  );
  return answers.includes('') ? '' : (answers[0] ?? '');
}

async function findMissingSource(
  inquiry: Inquiry,
  { device, type }: Extract<Need, { kind: 'source' }>,
): Promise<string> {
  const tag = parseDiskTag(device);
  if (tag !== undefined)
    return nameIfMissing(`the disk ${tag.text}`, inquiry.ask('disk', tag.link, tag.text));
  if (/^\/[^/]/.test(device)) return nameIfMissing(device, inquiry.ask('locate', device));
  const [, server] = /^(?:\/\/)?([\w.-]+):?\//.exec(device) ?? [];
  if (server === undefined || !/^(?:nfs4?|cifs)$/.test(type)) return '';
  if (isIP(server) === 0 && (await inquiry.ask('entry', 'ahosts', server)) === MISSING)
    return `the name ${server} does not resolve`;
  return type === 'cifs' ? '' : inquiry.ask('program', `mount.${type}`);
}

/** A large disk has room with less than 1 %, and a small one with a few megabytes. Some file systems count no inodes. */
async function examineRoom(
  inquiry: Inquiry,
  id: string,
  path: string,
  { ownFolders }: Needs,
): Promise<readonly HostFinding[]> {
  if (ownFolders?.includes(path) && (await inquiry.ask('read_only', path)) === 'yes')
    return [{ level: 'warning', text: `the disk of ${path} is read-only, which ${id} uses` }];
  const [size = 0, blocks = 0, free = 0, inodes = 0, freeInodes] = (await inquiry.ask('room', path))
    .split(' ')
    .map(Number);
  const isFull = (free * 100 < blocks && free * size < MIN_FREE_BYTES) || (inodes > 0 && freeInodes === 0);
  return isFull ? [{ level: 'warning', text: `the disk of ${path} is full, which ${id} uses` }] : [];
}

const TEST_NAMES = { nginx: 'nginx -t', haproxy: 'haproxy -c', apache: 'apachectl -t' };

/** The message of a test can quote a password, so only its first path leaves the host. */
async function runOwnTest(
  inquiry: Inquiry,
  { kind, programs, words }: OwnTest,
): Promise<readonly HostFact[]> {
  const program = await inquiry.ask('locate', ...programs);
  const [outcome, path = ''] = program.startsWith('/')
    ? (await inquiry.ask(kind, program, ...words)).split(' ')
    : [];
  // That file can exist at the time of the start.
  if (!outcome || inquiry.isOnStorage(path) || /^(?:\/var)?\/run\//.test(path)) return [];
  const value = outcome === PASSED ? PASSED : `"${TEST_NAMES[kind]}" fails${path && ` at ${path}`}`;
  return [{ kind: 'test', name: kind, value }];
}

async function testReading(inquiry: Inquiry, path: string, { inputs }: Needs): Promise<readonly HostFact[]> {
  if (!inputs?.paths.includes(path)) return [];
  const answer = await inquiry.ask('readable', path, ...inputs.account);
  const value = answer === PASSED ? PASSED : `the account ${inputs.account[0]} may not read ${path}`;
  return answer === '' ? [] : [{ kind: 'test', name: path, value }];
}

/** The files on a disk that moves between the hosts belong to a number. */
async function readOwnerFact(
  inquiry: Inquiry,
  { storage }: Service,
  { user }: Needs,
): Promise<readonly HostFact[]> {
  if (user === undefined || storage === 'present') return [];
  const value = await inquiry.ask('uid', user);
  return value === '' ? [] : [{ kind: 'owner', name: user, value }];
}

async function readFileFact(
  inquiry: Inquiry,
  name: string,
  { optional }: Needs,
): Promise<readonly HostFact[]> {
  const [state, changed, digest = ''] = (await inquiry.ask('file', name)).split(' ');
  if (state === MISSING)
    return [{ kind: 'file', name, value: MISSING, ...(optional?.includes(name) && { isOptional: true }) }];
  return Number(changed) >= 0 ? [{ kind: 'file', name, value: digest, changed: Number(changed) }] : [];
}
