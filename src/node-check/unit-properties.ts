/** Reads the properties of a unit that a check needs. */
import type { Inquiry } from './inquiry.ts';

/** With these, the unit sees other files than the host does. */
export const OWN_ROOT = ['RootDirectory', 'RootImage', 'MountImages', 'ExtensionImages'];
/** `SOURCE:TARGET:OPTIONS` */
export const BINDS = ['BindPaths', 'BindReadOnlyPaths'];
export const MORE_RIGHTS = ['SupplementaryGroups', 'AmbientCapabilities'];
/** systemd creates the folders of these settings at the start. */
export const CREATED_FOLDERS = {
  StateDirectory: '/var/lib',
  CacheDirectory: '/var/cache',
  LogsDirectory: '/var/log',
  ConfigurationDirectory: '/etc',
};

const PROPERTIES = [
  'Id,LoadState,ActiveState,FragmentPath,DropInPaths,Requires,ExecStartEx,ExecStartPreEx,ExecStartPostEx,ExecConditionEx,Environment,EnvironmentFiles',
  'User,Group,DynamicUser,WorkingDirectory,ReadWritePaths,ReadOnlyPaths,What,Type,Wants,ExecSearchPath,PAMName,UnsetEnvironment',
  ...OWN_ROOT,
  ...BINDS,
  ...Object.keys(CREATED_FOLDERS),
  ...MORE_RIGHTS,
].join();

/** The lines of `systemctl show`. A property can have several. */
export type Unit = (property: string) => readonly string[];

export const listPropertyValues = (output: string, property: string): readonly string[] =>
  output.match(new RegExp(`(?<=^${property}=).+`, 'gm')) ?? [];

export async function readUnit(inquiry: Inquiry, name: string): Promise<Unit> {
  const output = await inquiry.ask('unit', name, PROPERTIES);
  return property => listPropertyValues(output, property);
}

export interface UnitCommand {
  readonly path: string;
  readonly words: readonly string[];
  readonly flags: string;
}

export const listCommands = (unit: Unit, property: string): readonly UnitCommand[] =>
  unit(property).flatMap(line => {
    const [, path, words = '', flags = ''] =
      /^\{ path=(.*?) ; argv\[\]=(.*) ; flags=(.*?) ;/.exec(line) ?? [];
    return path === undefined ? [] : { path, words: words.split(' ').slice(1), flags };
  });

export const listWords = (unit: Unit, property: string): readonly string[] =>
  unit(property).flatMap(line => line.split(' '));

export const listServiceUnits = (unit: Unit, property: string): readonly string[] =>
  listWords(unit, property).filter(name => /^[\w@.-]+\.service$/.test(name));
