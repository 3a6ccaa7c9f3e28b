/** Environment variables and input for agents, as specified by OCF and Pacemaker. */
import type { AgentReference } from '../../core/daemons/contract.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { readHostOption } from '../../core/model/options/registry.ts';

type Environment = Readonly<Record<string, string>>;

export interface EnvironmentSettings {
  /** Environment of the executor. Agents inherit it, except for variables of its own runtime, npm and another resource. */
  readonly inherited: Readonly<Record<string, string | undefined>>;
  readonly ocfRoot: string;
  /** Folder with the command-line tools: `HA_SBIN_DIR`, and the first folder in PATH. */
  readonly commandFolder: string;
  /** Folder for state files of agents: `HA_RSCTMP`. Emptied at boot. */
  readonly stateFolder: string;
  /** Agents write to the log files of the host, which `PCMK_logfile` and `PCMK_logfacility` name. */
  readonly usesHostLog?: boolean;
}

/** `PCMK_service` on a remote node. Its agents must not expect Corosync. */
export const REMOTE_SERVICE = 'pacemaker-remoted';

const EXCLUDED_VARIABLES =
  /^(?:NODE_INITIAL_|npm_|OCF_RES|(?:NODE_OPTIONS|UV_THREADPOOL_SIZE|MALLOC_ARENA_MAX|INIT_CWD|OCF_CHECK_LEVEL)$)/;
/** `bin/launch` hides the administrator's settings for Node.js under this prefix. Services may need them. */
const HIDDEN_PREFIX = 'NODE_INITIAL_VALUE_';

/** Variables for agents of all standards. */
export function commonEnvironment({
  inherited,
  commandFolder,
  stateFolder,
  usesHostLog = false,
}: EnvironmentSettings): Environment {
  const environment: Record<string, string> = {};
  for (const [name, value] of Object.entries(inherited)) {
    if (value === undefined) continue;
    if (name.startsWith(HIDDEN_PREFIX)) environment[name.slice(HIDDEN_PREFIX.length)] = value;
    else if (!EXCLUDED_VARIABLES.test(name)) environment[name] = value;
  }
  const path = environment.PATH ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  const isRemote = inherited.PCMK_service === REMOTE_SERVICE;
  const cluster: Environment = isRemote
    ? {}
    : { cluster_type: 'corosync', quorum_type: 'corosync', mcp: 'true' };
  return {
    ...environment,
    // Agents parse the output of other programs.
    LC_ALL: 'C',
    ...addPrefix('HA_', cluster),
    ...addPrefix('PCMK_', cluster),
    HA_LOGFACILITY: environment.HA_LOGFACILITY ?? 'daemon',
    HA_logfacility: environment.HA_logfacility ?? 'daemon',
    ...(usesHostLog ? logEnvironment(inherited) : {}),
    PCMK_service: isRemote ? REMOTE_SERVICE : 'pacemaker-execd',
    HA_SBIN_DIR: commandFolder,
    HA_RSCTMP: stateFolder,
    PATH: path.split(':').includes(commandFolder) ? path : `${commandFolder}:${path}`,
  };
}

/** Variables that the logging functions of resource-agents read. */
function logEnvironment(inherited: EnvironmentSettings['inherited']): Environment {
  const logfile = readHostOption('PCMK_logfile', inherited);
  const logfacility = readHostOption('PCMK_logfacility', inherited);
  const debug = parseBoolean(readHostOption('PCMK_debug', inherited)) === false ? '0' : '1';
  const settings = { logfacility, debug, ...(logfile === 'none' ? {} : { logfile }) };
  return {
    ...addPrefix('HA_', settings),
    ...addPrefix('PCMK_', settings),
    HA_LOGFACILITY: logfacility,
    ...(logfile === 'none' ? {} : { HA_LOGFILE: logfile }),
  };
}

/** Additional variables for OCF agents. */
export function ocfEnvironment(
  { provider, type }: AgentReference,
  resource: string,
  parameters: Environment,
  { ocfRoot }: EnvironmentSettings,
): Environment {
  return {
    OCF_ROOT: ocfRoot,
    OCF_RA_VERSION_MAJOR: '1',
    OCF_RA_VERSION_MINOR: '1',
    OCF_EXIT_REASON_PREFIX: 'ocf-exit-reason:',
    OCF_OUTPUT_FORMAT: 'text',
    OCF_RESOURCE_INSTANCE: resource,
    OCF_RESOURCE_TYPE: type,
    ...(provider === undefined ? {} : { OCF_RESOURCE_PROVIDER: provider }),
    ...parameterEnvironment(parameters),
  };
}

/** Parameters as `OCF_RESKEY_…`, except `OCF_CHECK_LEVEL`. Skips names that are not valid in the environment. */
function parameterEnvironment(parameters: Environment): Environment {
  const environment: Record<string, string> = {};
  for (const [name, value] of Object.entries(parameters)) {
    if (name.includes('=') || name.includes('\0') || value.includes('\0')) continue;
    if (name.startsWith('CRM_meta_') && /[#:]/.test(name)) continue;
    if (name === 'OCF_CHECK_LEVEL') environment[name] = value;
    else environment[`OCF_RESKEY_${name.startsWith('CRM_meta_') ? name.replaceAll('-', '_') : name}`] = value;
  }
  return environment;
}

const addPrefix = (prefix: string, environment: Environment): Environment =>
  Object.fromEntries(Object.entries(environment).map(([name, value]) => [`${prefix}${name}`, value]));

/** Input of a fence agent: one `name=value` per line, the action last. Line breaks in values become spaces. */
export const formatFenceInput = (action: string, parameters: Environment): string =>
  [...Object.entries(parameters).filter(([name]) => name !== 'action'), ['action', action]]
    .map(([name, value]) => `${name}=${(value ?? '').replaceAll('\n', ' ')}\n`)
    .join('');
