/** What the start of a systemd unit needs on its host. */

import { basename } from 'node:path';
import { type EarlierServices, hasJob, providesPath, selectLastingConditions } from './earlier-services.ts';
import type { Inquiry } from './inquiry.ts';
import {
  type Account,
  APACHE,
  listPaths,
  type Need,
  type Needs,
  NGINX_FILE,
  needName,
  needPath,
  needProgram,
  type OwnTest,
  type Search,
} from './needs.ts';
import { USUAL_PATH } from './question-scripts.ts';
import { listWrittenNeeds } from './unit-files.ts';
import {
  BINDS,
  CREATED_FOLDERS,
  listCommands,
  listServiceUnits,
  listWords,
  MORE_RIGHTS,
  OWN_ROOT,
  type Unit,
  type UnitCommand,
} from './unit-properties.ts';

const hasAny = (unit: Unit, properties: readonly string[]): boolean => properties.flatMap(unit).length > 0;
const toPath = (line: string): string => line.replace(/ \(ignore_errors=\w+\)$/, '');
const listOperands = ({ words }: UnitCommand, option: string): readonly string[] =>
  words.filter((_, i) => words[i - 1] === option);

/** A device or a socket, such as the /dev/log of HAProxy, is no file that the check looks for. */
const seesOtherFiles = (unit: Unit): boolean =>
  hasAny(unit, OWN_ROOT) ||
  BINDS.flatMap(property => listWords(unit, property)).some(bind => !/^-?\/dev\//.test(bind));

/** systemd needs an entry even for the number of a user. */
const listNamedNeeds = (unit: Unit): readonly Need[] => [
  ...listServiceUnits(unit, 'Requires').map(name => ({ kind: 'unit', name }) as const),
  ...(unit('DynamicUser').includes('yes')
    ? []
    : [
        ...unit('User').map(name => ({ kind: 'account', name }) as const),
        ...needName('group', unit('Group')[0]),
      ]),
  ...listWords(unit, 'SupplementaryGroups').flatMap(name => needName('group', name)),
];

function listFolderNeeds(unit: Unit, [first]: readonly UnitCommand[]): readonly Need[] {
  const [path = ''] = unit('WorkingDirectory');
  const account = first && findAccount(unit, first);
  // A privileged command runs outside the sandbox, and can create its folders.
  const ofSandbox = first?.flags.includes('privileged')
    ? []
    : ['ReadWritePaths', 'ReadOnlyPaths'].flatMap(name => listWords(unit, name));
  return [
    ...needPath(path, 'folder'),
    ...ofSandbox.flatMap(other => needPath(other)),
    ...(account && path.startsWith('/') ? [{ kind: 'entry', path, account } as const] : []),
  ];
}

export async function listUnitNeeds(inquiry: Inquiry, unit: Unit, earlier: EarlierServices): Promise<Needs> {
  const [device] = unit('What');
  if (device !== undefined)
    return { required: [{ kind: 'source', device, type: unit('Type').join() }], paths: [] };
  const files = [...unit('FragmentPath'), ...listWords(unit, 'DropInPaths')];
  const written = await listWrittenNeeds(inquiry, files);
  const conditions = selectLastingConditions(written.conditions, unit, earlier);
  const isPrepared = hasJob(earlier);
  const inside = seesOtherFiles(unit)
    ? { required: [], paths: [] }
    : await listInnerNeeds(inquiry, unit, isPrepared);
  const isCreated = (need: Need) =>
    hasAny(unit, Object.keys(CREATED_FOLDERS)) &&
    'path' in need &&
    need.kind !== 'output' &&
    /^\/(?:var|etc)\//.test(need.path);
  // The cluster reloads a changed unit before its start.
  const loaded = listCommands(unit, 'ExecStartEx').map(({ path }) => path);
  const isNew = (need: Need) =>
    need.kind !== 'program' || !(seesOtherFiles(unit) || loaded.includes(need.paths.join()));
  const required = [
    ...listNamedNeeds(unit),
    ...unit('EnvironmentFiles').flatMap(line =>
      line.endsWith('=no)') ? needPath(toPath(line), 'file') : [],
    ),
    ...[...conditions, ...written.required.filter(isNew), ...inside.required].filter(
      need => !isCreated(need),
    ),
  ];
  const variables = unit('EnvironmentFiles').map(toPath);
  const paths = [...files, ...variables, ...inside.paths, ...written.paths];
  if (isPrepared) return { required: required.filter(need => !('path' in need)), paths, optional: paths };
  // A command before the main one may write its configuration.
  const optional = hasAny(unit, ['ExecStartPreEx'])
    ? paths
    : [...variables, ...paths.filter(path => providesPath(earlier, path))];
  return { ...inside, required, paths, optional };
}

/** Those of the unit's own processes. */
async function listInnerNeeds(inquiry: Inquiry, unit: Unit, isPrepared: boolean): Promise<Needs> {
  const starts = listCommands(unit, 'ExecStartEx');
  const commands = [...listCommands(unit, 'ExecStartPreEx'), ...starts];
  const all = [
    ...listCommands(unit, 'ExecConditionEx'),
    ...commands,
    ...listCommands(unit, 'ExecStartPostEx'),
  ];
  // An earlier command that names a program may install it.
  const isInstalled = ({ path }: UnitCommand, i: number) =>
    all.slice(0, i).some(({ words }) => words.includes(path));
  // Any other program before a server may write its configuration.
  const [server] = commands.every(({ path }) => path === starts[0]?.path || basename(path) === 'rm')
    ? starts
    : [];
  const ownFolders = [
    ...listWords(unit, 'StateDirectory').map(name => `/var/lib/${name}`),
    ...listWords(unit, 'LogsDirectory').map(name => `/var/log/${name}`),
  ];
  return {
    required: [
      ...all.flatMap((command, i) =>
        isInstalled(command, i)
          ? []
          : listCommandNeeds(unit, command, command === starts[0], findSearch(unit, i === 0 && !isPrepared)),
      ),
      ...listFolderNeeds(unit, commands),
    ],
    paths: [
      ...starts.flatMap(({ path, words }) => listPaths('', [path, ...words].join(' '))),
      ...[...unit('WorkingDirectory'), ...listWords(unit, 'ReadWritePaths')].filter(path =>
        path.startsWith('/'),
      ),
      ...ownFolders,
    ],
    ownFolders,
    inputs: listInputs(unit, commands),
    user: findDataOwner(unit, commands),
    test: server && (await findOwnTest(inquiry, unit, server)),
  };
}

/** Nothing for a command that can have more rights than its account. */
function findAccount(unit: Unit, { flags }: UnitCommand): Account | undefined {
  const [user] = unit('User');
  return user === undefined || flags !== '' || hasAny(unit, MORE_RIGHTS)
    ? undefined
    : [user, unit('Group').join()];
}

/** Nothing if systemd, or a command with more rights, can give the data to the account at each start. */
function findDataOwner(unit: Unit, commands: readonly UnitCommand[]): string | undefined {
  const canChangeOwner =
    hasAny(unit, ['StateDirectory']) || commands.some(({ flags }) => /privileged|no-setuid/.test(flags));
  return canChangeOwner || unit('DynamicUser').includes('yes') ? undefined : unit('User')[0];
}

/** An earlier command can change the owner of a file. */
function listInputs(unit: Unit, [command, ...others]: readonly UnitCommand[]): Needs['inputs'] {
  if (command === undefined || others.length > 0) return undefined;
  const account = findAccount(unit, command);
  return account && { account, paths: listPaths('', command.words.join(' ')) };
}

const listSearchFolders = (unit: Unit): readonly string[] =>
  unit('ExecSearchPath').flatMap(line => line.split(/[ :]/));

function findSearch(unit: Unit, isFinal: boolean): Search | undefined {
  // These two take effect after all other settings.
  if (hasAny(unit, ['PAMName']) || /\bPATH\b/.test(unit('UnsetEnvironment').join())) return undefined;
  const own = listWords(unit, 'Environment').findLast(word => word.startsWith('PATH='));
  const path = own?.slice('PATH='.length) ?? (listSearchFolders(unit).join(':') || USUAL_PATH);
  return { path, variableFiles: unit('EnvironmentFiles').map(toPath), isFinal };
}

const INTERPRETER = /^(?:(?:ba|da)?sh|python[\d.]*|perl|ruby|php[\d.]*|node(?:js)?)$/;

function listCommandNeeds(
  unit: Unit,
  command: UnitCommand,
  isMain: boolean,
  search: Search | undefined,
): readonly Need[] {
  const { path, words, flags } = command;
  if (flags.includes('ignore-failure')) return [];
  const account = isMain ? findAccount(unit, command) : undefined;
  const folders = path.startsWith('/') ? [] : listSearchFolders(unit);
  const script = INTERPRETER.test(basename(path))
    ? words.find(word => word !== '-u')
    : listOperands(command, '-jar')[0];
  return [
    ...needProgram(...folders.map(folder => `${folder}/${path}`), path).map(need => ({
      ...need,
      account,
      search,
    })),
    // systemd shows no quotes, so a path with a blank is cut. Its ending shows that it is whole.
    ...needPath(script?.match(/.*\.[a-z]+$/)?.[0]),
  ];
}

async function findOwnTest(inquiry: Inquiry, unit: Unit, command: UnitCommand): Promise<OwnTest | undefined> {
  // The test runs as root, so it must not load the program or the modules of another account.
  if (unit('User').some(name => name !== 'root') || unit('DynamicUser').includes('yes')) return undefined;
  if (/^(?:apache2|httpd)\.service$/.test(unit('Id').join()))
    return { kind: 'apache', programs: APACHE, words: [] };
  const [kind, programs] = [basename(command.path), [command.path]];
  if (kind === 'nginx') {
    const [file = NGINX_FILE] = listOperands(command, '-c');
    return {
      kind,
      programs,
      words: [file, ...listOperands(command, '-p').flatMap(prefix => ['-p', prefix])],
    };
  }
  if (kind !== 'haproxy') return undefined;
  const overrides = await Promise.all(
    unit('EnvironmentFiles').map(line => inquiry.ask('variable', 'CONFIG', toPath(line))),
  );
  const usual = overrides.includes('set') ? undefined : /CONFIG=(\S+)/.exec(unit('Environment').join())?.[1];
  const files = listOperands(command, '-f').map(file =>
    /^\$\{?CONFIG\}?$/.test(file) ? (usual ?? file) : file,
  );
  return files.every(file => file.startsWith('/'))
    ? { kind, programs, words: files.flatMap(file => ['-f', file]) }
    : undefined;
}
