/** The few things that each node checks by itself for a systemd unit, and the paths that the unit names. */
import { basename, dirname, posix } from 'node:path';
import { VARIABLE_PREFIX } from '../core/model/unit-variables.ts';
import { splitLines } from '../observation/observe.ts';
import type { Variables } from '../system/systemd/environment-file.ts';
import { expandArguments, type UnitCommand, type UnitProperties } from '../system/systemd/unit-properties.ts';
import { listOwnVariableFiles, readUnitVariables } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';
import {
  listPaths,
  type NamedPath,
  type Need,
  type Needs,
  needName,
  needPath,
  needProgram,
} from './needs.ts';
import type { Account } from './programs.ts';
import { findUnitServer, type Server } from './servers.ts';

/** systemd creates the folders of these settings at the start. */
const CREATED_FOLDERS = {
  StateDirectory: '/var/lib',
  CacheDirectory: '/var/cache',
  LogsDirectory: '/var/log',
  ConfigurationDirectory: '/etc',
};

/** `parameters` are those of its resource. */
export async function listUnitNeeds(
  inquiry: Inquiry,
  unit: UnitProperties,
  parameters: ReadonlyMap<string, string>,
): Promise<Needs> {
  if (unit.has('What'))
    return {
      required: [{ kind: 'source', device: unit.getText('What'), type: unit.getText('Type') }],
      paths: [],
    };
  const files = [unit.getText('FragmentPath'), ...unit.list('DropInPaths')].filter(Boolean);
  const [variables, outputs] = await Promise.all([
    // That search path is hidden like each variable of the cluster, so no finding may depend on it.
    parameters.has(`${VARIABLE_PREFIX}PATH`) ? undefined : readUnitVariables(inquiry, unit),
    listOutputs(inquiry, unit, files),
  ]);
  const inside = seesOtherFiles(unit) ? { required: [], paths: [] } : listInnerNeeds(unit, variables);
  const environmentFiles = listOwnVariableFiles(unit);
  const conditions = unit
    .listConditions()
    .filter(
      ({ type, isAlternative }) =>
        /Path|File|Directory/.test(type) && !isAlternative && !type.endsWith('Glob'),
    );
  const ownFolders = Object.entries(CREATED_FOLDERS).flatMap(([setting, parent]) =>
    unit.list(setting).map(name => `${parent}/${name}`),
  );
  const isCreated = (need: Need): boolean =>
    (need.kind === 'folder' || need.kind === 'path') &&
    ownFolders.some(folder => `${need.path}/`.startsWith(`${folder}/`));
  const required = [
    ...listNamedNeeds(unit),
    ...environmentFiles.flatMap(({ path, isOptional }) => (isOptional ? [] : needPath(path, 'file'))),
    ...outputs.flatMap(path => [...needPath(dirname(path), 'folder'), ...needPath(path, 'output')]),
    ...inside.required,
  ];
  return {
    ...inside,
    required: required.filter(need => !isCreated(need)),
    paths: [
      ...inside.paths,
      // systemd generates the unit of a quadlet from its source.
      ...[...files, unit.getText('SourcePath')].filter(Boolean).map(path => ({ path })),
      ...environmentFiles.map(({ path }) => ({ path, need: 'optional' as const })),
      ...conditions.flatMap(({ isNegated, parameter }) => (isNegated ? [] : { path: parameter })),
      ...outputs.map(path => ({ path: dirname(path) })),
    ],
    forbidden: conditions.flatMap(({ type, isNegated, parameter }) =>
      isNegated && type.endsWith('PathExists') ? parameter : [],
    ),
    ownFolders,
  };
}

/** The properties only say whether the output goes to a file. */
async function listOutputs(
  inquiry: Inquiry,
  unit: UnitProperties,
  files: readonly string[],
): Promise<readonly string[]> {
  const settings = ['StandardOutput', 'StandardError'].filter(name =>
    /^(?:file|append|truncate)$/.test(unit.getText(name)),
  );
  const lines = settings.length === 0 ? [] : splitLines(await inquiry.ask('outputs', ...files));
  return settings.flatMap(
    name => /:(\/[^%]*?)\s*$/.exec(lines.findLast(line => line.startsWith(name)) ?? '')?.[1] ?? [],
  );
}

/** A bound device or socket, such as the /dev/log of HAProxy, is no file that the check looks for. */
const seesOtherFiles = (unit: UnitProperties): boolean =>
  ['RootDirectory', 'RootImage', 'MountImages', 'ExtensionImages'].some(name => unit.has(name)) ||
  ['BindPaths', 'BindReadOnlyPaths']
    .flatMap(name => unit.list<readonly [source: string]>(name))
    .some(([source]) => !source.startsWith('/dev/'));

/** systemd needs an entry even for the number of a user. */
const listNamedNeeds = (unit: UnitProperties): readonly Need[] => [
  ...['Requires', 'Requisite', 'BindsTo']
    .flatMap(setting => unit.list(setting))
    .map(name => ({ kind: 'unit', name }) as const),
  ...(unit.has('DynamicUser') || !unit.has('User')
    ? []
    : [{ kind: 'account', name: unit.getText('User') } as const]),
  ...(unit.has('DynamicUser') ? [] : needName('group', unit.getText('Group'))),
  ...unit.list('SupplementaryGroups').flatMap(name => needName('group', name)),
];

/** The needs of the unit's own processes. Without `variables`, a file of them is unknown. */
function listInnerNeeds(unit: UnitProperties, variables: Variables | undefined): Needs {
  const commands = unit.listCommands('ExecCondition', 'ExecStartPre', 'ExecStart', 'ExecStartPost');
  const main = commands.find(({ setting }) => setting === 'ExecStart');
  const account = main && findAccount(unit, main);
  const words = main && variables ? expandArguments(main, variables) : (main?.words.slice(1) ?? []);
  // The prefix ! marks a folder that may be missing.
  const folder = unit.getText('WorkingDirectory');
  const ofSandbox = ['ReadWritePaths', 'ReadOnlyPaths'].flatMap(name => unit.list(name));
  const inputs = listArgumentPaths(words, folder.replace(/^!/, ''));
  return {
    required: [
      ...commands.flatMap(command =>
        listProgramNeeds(unit, command, { account: command === main ? account : undefined, variables }),
      ),
      ...needPath(folder, 'folder'),
      // A privileged command runs outside the sandbox, and can create its folders.
      ...(commands[0]?.flags.includes('privileged') ? [] : ofSandbox.flatMap(path => needPath(path))),
      ...(account && folder.startsWith('/') ? [{ kind: 'entry', path: folder, account } as const] : []),
    ],
    paths: [
      ...inputs,
      ...[main?.program ?? '', folder].map(path => ({ path })),
      ...ofSandbox.map(path => ({ path })),
      ...Object.values(variables ?? {}).map(path => ({ path, isGuess: true })),
    ],
    reader: account && { account, paths: inputs.map(({ path }) => path) },
    user: findDataOwner(unit, commands),
    server: main && findServer(unit, main, words),
  };
}

/** Any word can be a path, also as in `--config=shop.conf`. It is one if the active node has that file. */
function listArgumentPaths(words: readonly string[], folder: string): readonly NamedPath[] {
  return words.flatMap((word, i) => {
    const [, name = words[i - 1] ?? '', value = word] = /^([\w.-]+)=(.*)/s.exec(word) ?? [];
    const isRelative = !value.startsWith('/');
    if (value === '' || value.startsWith('-') || (isRelative && !folder.startsWith('/'))) return [];
    const isGuess = listPaths(name.replace(/^-+/, ''), value)[0] !== value;
    return { path: isRelative ? posix.join(folder, value) : value, need: 'word', isGuess };
  });
}

function listProgramNeeds(
  unit: UnitProperties,
  { program, flags }: UnitCommand,
  {
    account,
    variables,
  }: { readonly account: Account | undefined; readonly variables: Variables | undefined },
): readonly Need[] {
  if (flags.includes('ignore-failure')) return [];
  const folders = unit.list('ExecSearchPath');
  // These two take effect after all other settings.
  const isKnown = variables !== undefined && !unit.has('PAMName') && !unit.has('UnsetEnvironment');
  const searchPath = isKnown ? (variables.PATH ?? (folders.join(':') || 'usual')) : undefined;
  const candidates = program.startsWith('/') ? [] : folders.map(folder => `${folder}/${program}`);
  return needProgram(...candidates, program).map(need => ({ ...need, account, searchPath }));
}

/** Nothing for a command that can have more rights than its account. */
function findAccount(unit: UnitProperties, { flags }: UnitCommand): Account | undefined {
  const hasMoreRights =
    flags.length > 0 || unit.has('SupplementaryGroups') || Number(unit.getText('AmbientCapabilities')) > 0;
  return unit.has('User') && !unit.has('DynamicUser') && !hasMoreRights
    ? [unit.getText('User'), unit.getText('Group')]
    : undefined;
}

/** Nothing if systemd, or a command with more rights, can give the data to the account at each start. */
function findDataOwner(unit: UnitProperties, commands: readonly UnitCommand[]): string | undefined {
  const canChangeOwner =
    unit.has('StateDirectory') || commands.some(({ flags }) => /privileged|no-setuid/.test(flags.join()));
  return canChangeOwner || unit.has('DynamicUser') ? undefined : unit.getText('User') || undefined;
}

function findServer(unit: UnitProperties, main: UnitCommand, words: readonly string[]): Server | undefined {
  const server = findUnitServer(unit.getText('Id'), main.program, words);
  if (server === undefined) return undefined;
  // The test runs as root, so it must not load the program or the modules of another account.
  if (!/^(?:root)?$/.test(unit.getText('User')) || unit.has('DynamicUser'))
    return { ...server, skipReason: 'its unit does not run as root' };
  const isPrepared = unit
    .listCommands('ExecStartPre')
    .some(({ program }) => program !== main.program && basename(program) !== 'rm');
  return isPrepared
    ? { ...server, skipReason: 'an earlier command of its unit may write its configuration' }
    : server;
}
