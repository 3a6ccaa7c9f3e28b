/** The installed files, for all package formats. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathsOf } from '../src/core/model/node-paths.ts';
import { COMMANDS_IN_PACEMAKERD } from '../src/programs/run-tool.ts';
import { formatSbom } from './bundled-software.ts';
import {
  COMMAND_CLIENT,
  compileCommandClient,
  compileMemoryProbe,
  compileRemotedParent,
  MEMORY_PROBE,
} from './command-client.ts';
import { COPYRIGHT, formatOtherLicences } from './licences.ts';
import { COMPLETION_FOLDER, listDocumentation } from './manual/documentation.ts';
import { ROLES, type Role } from './roles.ts';
import { formatSettingsFile, LOG_ROTATION } from './settings-file.ts';

const ROOT = join(import.meta.dirname, '..');

/** Folder of the programs on the host, with the same layout as the project's folder. */
export const PROGRAM_FOLDER = '/usr/lib/pacemaker-ts';
export const documentFolderOf = (role: Role): string => `/usr/share/doc/${ROLES[role].name}`;
const UNIT_FOLDER = '/usr/lib/systemd/system';

/** An installed file: a copy of `source`, a new file with `content`, or a symbolic link to `link`. */
export type PackageFile = { readonly target: string; readonly mode?: number } & (
  | { readonly source: string }
  | { readonly content: string | Uint8Array }
  | { readonly link: string }
);

export interface Release {
  readonly role: Role;
  readonly version: string;
  readonly date: Date;
}

/** Folders that differ between distributions. */
export interface HostFolders {
  /** Where cluster shells call Pacemaker's daemons for their version and metadata. */
  readonly daemons: readonly string[];
  /** File with the daemons' settings. Absent: Debian's packages have it and the other files of `listCommonFiles`. */
  readonly settingsFile?: string;
  /** Lines of /etc/pam.d that use the distribution's way to check passwords and accounts. */
  readonly pamRules: readonly string[];
}

const REMOTED = 'pacemaker-remoted';
const DAEMONS: Readonly<Record<Role, readonly string[]>> = {
  cluster: ['pacemakerd', 'pacemaker-execd'],
  remote: [REMOTED],
};

/** Programs for `npm start`, which are not installed. */
const DEMO_PROGRAMS = ['pacemaker-demo', 'pacemaker-bus', 'fence-bus', 'web-server'];
const DEMO_AGENTS = /^agents\/(?:fence\/fence_bus$|ocf\/demo\/)/;

/** Packages that the bundles load at run time. */
const RUNTIME_PACKAGES = ['koffi', 'libxml2-wasm', '@jellybrick/dbus-next'];
/** Parts of packages that no program reads: sources of native code, builds for other systems, types, documentation, scripts. */
const UNUSED_PACKAGE_FILES =
  /\.(?:map|md|d\.[cm]?ts|cc|hh|inc|S|asm|def)$|^node_modules\/(?:koffi\/(?:doc|lib|vendor)|@koromix\/[^/]+\/musl_[^/]+|fast-xml-parser\/src\/(?:cli|v6))\/|\/(?:cnoke|trampolines)\.cjs$/;

/** All files, sorted by target. Requires the bundles of `npm run build`. */
export async function listFiles(release: Release, folders: HostFolders): Promise<readonly PackageFile[]> {
  const { role } = release;
  const commands = listCommands(role);
  const files = [
    ...listPrograms(role, commands, folders.daemons),
    ...(await listDocumentation(commands.filter(name => name !== 'crm'))),
    ...listShellCompletions(folders),
    ...listRuntime(role),
    ...copyFolder('agents').filter(({ source }) => !DEMO_AGENTS.test(source.slice(ROOT.length + 1))),
    // pcs and crmsh look for fence agents there.
    ...['fence_watchdog', 'fence_legacy'].map(name => ({
      target: `/usr/sbin/${name}`,
      link: `../lib/pacemaker-ts/agents/fence/${name}`,
    })),
    ...copyFolder('schema'),
    ...(role === 'cluster' ? listClusterConfiguration(folders) : listRemoteFiles()),
    // On Debian, the usual folder has Pacemaker's samples, which lack incidents and the webhook.
    ...listAlertSamples(`${PROGRAM_FOLDER}/alerts`),
    ...listCommonFiles(folders),
    copyFile('packaging/needrestart.conf', `/etc/needrestart/conf.d/pacemaker-${role}.conf`),
    copyFile('packaging/selinux/pacemaker-ts.cil', `${PROGRAM_FOLDER}/selinux/pacemaker-ts.cil`),
    copyFile('packaging/selinux/selinux-module', `${PROGRAM_FOLDER}/scripts/selinux-module`),
    ...listDocuments(release),
  ];
  return files.sort((left, right) => (left.target < right.target ? -1 : 1));
}

function listShellCompletions({ settingsFile }: HostFolders): readonly PackageFile[] {
  const isDebian = settingsFile === undefined;
  const zshFolder = `/usr/share/zsh/${isDebian ? 'vendor-completions' : 'site-functions'}`;
  return [
    copyFile('packaging/manual/crm-completion.bash', `${COMPLETION_FOLDER}/crm.bash`),
    copyFile('packaging/manual/crm-completion.zsh', `${zshFolder}/_crm`),
  ];
}

type CopiedFile = Extract<PackageFile, { readonly source: string }>;

function copyFile(path: string, target = `${PROGRAM_FOLDER}/${path}`): CopiedFile {
  const source = join(ROOT, path);
  return { source, target, mode: (statSync(source).mode & 0o111) === 0 ? 0o644 : 0o755 };
}

function copyFolder(folder: string): readonly CopiedFile[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .map(name => `${folder}/${name}`)
    .filter(path => statSync(join(ROOT, path)).isFile())
    .map(path => copyFile(path));
}

/** The manual, in the layout of the project so that its links work, the licences and the SBOM. */
function listDocuments({ role, version, date }: Release): readonly PackageFile[] {
  const folder = documentFolderOf(role);
  const manual = copyFolder('docs').map(({ source }) => relative(ROOT, source));
  const libraries = listLibraries(role);
  return [
    ...['README.md', 'ARCHITECTURE.md', 'CHANGELOG.md', 'LICENSE', ...manual].map(path =>
      copyFile(path, `${folder}/${path}`),
    ),
    { target: `${folder}/copyright`, content: COPYRIGHT },
    {
      target: `${folder}/third-party-licenses`,
      content: formatOtherLicences(libraries),
    },
    // Not among the documents, which minimal systems do not install.
    {
      target: `${PROGRAM_FOLDER}/sbom.cdx.json`,
      content: formatSbom({ name: ROLES[role].name, version, date }, libraries),
    },
  ];
}

/** The folders of the npm packages that the programs of a role contain or load. */
export function listLibraries(role: Role): readonly string[] {
  const byProgram = JSON.parse(readFileSync(join(ROOT, 'dist/bundled-packages.json'), 'utf8')) as Readonly<
    Record<string, readonly string[]>
  >;
  const bundled = Object.entries(byProgram).flatMap(([name, folders]) =>
    belongsTo(role, name) ? folders : [],
  );
  const loaded = [...findPackages(RUNTIME_PACKAGES)].map(name => `node_modules/${name}`);
  return [...new Set([...bundled, ...loaded])].sort();
}

/** `name` is a command, or another part of `dist`. Both packages have the tools and the shell. */
function belongsTo(role: Role, name: string): boolean {
  if (DEMO_PROGRAMS.includes(name)) return false;
  if (name === REMOTED) return role === 'remote';
  return role === 'cluster' || !/^pacemaker|-worker$|^page$/.test(name);
}

const listCommands = (role: Role): readonly string[] =>
  readdirSync(join(ROOT, 'bin')).filter(name => name !== 'launch' && belongsTo(role, name));

/** Daemons that Pacemaker has, too: shells expect them in a folder of their own. */
const PACEMAKER_DAEMON = /^pacemaker-(?:attrd|based|controld|execd|fenced|schedulerd)$/;

/** The bundles, and the commands that start them. */
function listPrograms(
  role: Role,
  commands: readonly string[],
  daemonFolders: readonly string[],
): readonly PackageFile[] {
  const isInstalled = ({ source }: CopiedFile): boolean =>
    !source.startsWith(join(ROOT, 'dist/bin/')) &&
    belongsTo(
      role,
      relative(ROOT, source)
        .replace(/^dist\/(?:program\/|output\/)?/, '')
        .replace(/[./].*/, ''),
    );
  return [
    ...copyFolder('dist').filter(isInstalled),
    copyFile('bin/launch'),
    copyFile('scripts/node-options'),
    copyFile('scripts/daemon-options'),
    copyFile('scripts/daemon-signals.cjs'),
    copyFile('scripts/ignore-hangup.cjs'),
    copyFile('packaging/link-shell', `${PROGRAM_FOLDER}/scripts/link-shell`),
    {
      target: `${PROGRAM_FOLDER}/bin/${COMMAND_CLIENT}`,
      content: compileCommandClient(pathsOf(undefined).commandSocket),
      mode: 0o755,
    },
    { target: `${PROGRAM_FOLDER}/bin/${MEMORY_PROBE}`, content: compileMemoryProbe(), mode: 0o755 },
    ...commands.map(name => {
      const target = `${PROGRAM_FOLDER}/bin/${name}`;
      // SELinux selects the domain by the label of the executed file, and not by that of a link.
      if (DAEMONS[role].includes(name)) return copyFile('bin/launch', target);
      return { target, link: COMMANDS_IN_PACEMAKERD.has(name) ? COMMAND_CLIENT : 'launch' };
    }),
    ...commands
      .filter(name => name !== REMOTED)
      .flatMap(name =>
        PACEMAKER_DAEMON.test(name)
          ? daemonFolders.map(folder => ({
              target: `${folder}/${name}`,
              link: relative(folder, `${PROGRAM_FOLDER}/bin/${name}`),
            }))
          : { target: commandPath(name), link: `../lib/pacemaker-ts/bin/${name}` },
      ),
  ];
}

/**
 * Pacemaker's commands are in /usr/sbin. The shell is in /usr/bin, because the package crmsh has a /usr/sbin/crm: both can
 * be installed, and root gets the one of crmsh. See also `link-shell`.
 */
const commandPath = (name: string): string => (name === 'crm' ? '/usr/bin/crm' : `/usr/sbin/${name}`);

/** Node.js and the packages that are not in the bundles. */
function listRuntime(role: Role): readonly PackageFile[] {
  const node = 'node_modules/node/bin';
  return [
    copyFile(`${node}/node`),
    // Process lists and `killall` show the name of the file that was executed.
    ...DAEMONS[role].map(name => ({ target: `${PROGRAM_FOLDER}/${node}/${name}`, link: 'node' })),
    ...[...findPackages(RUNTIME_PACKAGES)]
      .flatMap(name => copyFolder(`node_modules/${name}`))
      .filter(({ source }) => !UNUSED_PACKAGE_FILES.test(source.slice(ROOT.length + 1))),
  ];
}

/** The packages and their installed dependencies. */
function findPackages(names: readonly string[]): ReadonlySet<string> {
  const found = new Set(names);
  // A set also iterates over the elements that are added meanwhile.
  for (const name of found) {
    const file = join(ROOT, 'node_modules', name, 'package.json');
    const { dependencies = {}, optionalDependencies = {} } = JSON.parse(readFileSync(file, 'utf8')) as {
      readonly dependencies?: object;
      readonly optionalDependencies?: object;
    };
    for (const dependency of Object.keys({ ...dependencies, ...optionalDependencies })) {
      if (existsSync(join(ROOT, 'node_modules', dependency))) found.add(dependency);
    }
  }
  return found;
}

function listClusterConfiguration({ pamRules }: HostFolders): readonly PackageFile[] {
  const units = readdirSync(join(ROOT, 'packaging/systemd'));
  return [
    ...units.map(name => copyFile(`packaging/systemd/${name}`, `${UNIT_FOLDER}/${name}`)),
    copyFile('packaging/service-control', `${PROGRAM_FOLDER}/scripts/service-control`),
    copyFile('packaging/wait-at-boot', `${PROGRAM_FOLDER}/scripts/wait-at-boot`),
    copyFile('packaging/corosync-access.conf', '/etc/corosync/uidgid.d/pacemaker'),
    { target: '/etc/pam.d/pacemaker-web', content: `${pamRules.join('\n')}\n` },
  ];
}

/** Bundles start the daemon by its path. */
const listRemoteFiles = (): readonly PackageFile[] => [
  ...['pacemaker-check.service', 'pacemaker-check.timer', 'pacemaker-first-check.timer'].map(name =>
    copyFile(`packaging/systemd/${name}`, `${UNIT_FOLDER}/${name}`),
  ),
  copyFile('packaging/remote/pacemaker_remote.service', `${UNIT_FOLDER}/pacemaker_remote.service`),
  {
    target: `/usr/sbin/${REMOTED}`,
    content: compileRemotedParent(`${PROGRAM_FOLDER}/bin/${REMOTED}`),
    mode: 0o755,
  },
];

const listAlertSamples = (folder: string): readonly PackageFile[] =>
  readdirSync(join(ROOT, 'packaging/alerts')).map(name => ({
    ...copyFile(`packaging/alerts/${name}`, `${folder}/${name}`),
    mode: 0o755,
  }));

/** On Debian, these files are in packages that stay installed. Elsewhere they go with the packages that ours replaces. */
function listCommonFiles({ settingsFile }: HostFolders): readonly PackageFile[] {
  if (settingsFile === undefined) return [];
  return [
    { target: settingsFile, content: formatSettingsFile() },
    { target: '/etc/logrotate.d/pacemaker', content: LOG_ROTATION },
    ...listAlertSamples('/usr/share/pacemaker/alerts'),
    // crmsh and ocf-tester run agents by these paths. No links: our agents find their library by their own path.
    ...readdirSync(join(ROOT, 'agents/ocf/pacemaker')).map(name => ({
      target: `/usr/lib/ocf/resource.d/pacemaker/${name}`,
      content: `#!/bin/sh\nexec ${PROGRAM_FOLDER}/agents/ocf/pacemaker/${name} "$@"\n`,
      mode: 0o755,
    })),
  ];
}
