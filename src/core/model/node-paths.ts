/** Files, folders and sockets of a node. */
export interface NodePaths {
  /** Name of the node and address of the cluster layer; see `host/node-configuration.ts`. */
  readonly configurationFile: string;
  readonly clientSocket: string;
  /** On it, `pacemakerd` runs commands; see `host/ipc/command-listener.ts`. */
  readonly commandSocket: string;
  readonly executorSocket: string;
  readonly cibFolder: string;
  /** The record of events: see `host/event-store.ts`. */
  readonly eventFolder: string;
  readonly logFolder: string;
  /** Saved scheduler inputs (`pe-input-*.bz2` …). */
  readonly schedulerInputFolder: string;
  /** State files of agents; cleared when the host restarts. */
  readonly agentStateFolder: string;
  /** Values of parameters that are not in the CIB: see `system/secrets/secret-store.ts`. */
  readonly secretFolder: string;
  /** Address of the web page with its key, while `pacemaker-web` runs. */
  readonly webAddressFile: string;
  /** The secret that `pacemaker-web` shares with the other nodes. Its unit derives it from the key of Corosync. */
  readonly webSecretFile: string;
  /** History and certificate authority of `pacemaker-web`. */
  readonly webFolder: string;
  /** On it, systemd starts a process that checks a password for `pacemaker-web`. */
  readonly loginSocket: string;
  /** Transient attributes, saved by `pacemakerd` for its successor; deleted when the host restarts. */
  readonly attributeFolder: string;
  /** Parts of the status section: likewise. */
  readonly statusFolder: string;
  /** Id of the current run of the operating system; deleted when the host restarts. */
  readonly bootIdFile: string;
  /** Exists while tools should wait for a `pacemakerd`: see `system/restart-mark.ts`. */
  readonly restartMark: string;
}

/** Environment variable with the folder of the node, for hosts with several nodes. */
export const NODE_FOLDER_VARIABLE = 'PCMK_node_folder';

/**
 * Environment variable that marks the processes of such a node: its daemons, agents and services. They are killed when the
 * node is fenced. `PCMK_node_folder` does not mark them, because users export it in their shells.
 */
export const NODE_PROCESS_VARIABLE = 'PCMK_process_of_node';

/** The key of the connections to remote nodes, unless `PCMK_authkey_location` names another file. */
export const REMOTE_KEY_FILE = '/etc/pacemaker/authkey';

const SYSTEM_PATHS: NodePaths = {
  configurationFile: '/etc/pacemaker/node.json',
  clientSocket: '/run/crm/pacemakerd.socket',
  commandSocket: '/run/crm/commands.socket',
  executorSocket: '/run/crm/pacemaker-execd.socket',
  cibFolder: '/var/lib/pacemaker/cib',
  eventFolder: '/var/lib/pacemaker/events',
  logFolder: '/var/log/pacemaker',
  schedulerInputFolder: '/var/lib/pacemaker/pengine',
  agentStateFolder: '/run/resource-agents',
  secretFolder: '/var/lib/pacemaker/lrm/secrets',
  webAddressFile: '/run/pacemaker-web/web-address',
  webSecretFile: '/run/pacemaker-web-secret',
  webFolder: '/var/lib/pacemaker-web',
  loginSocket: '/run/pacemaker-login.socket',
  attributeFolder: '/run/crm/attributes',
  statusFolder: '/run/crm/status',
  bootIdFile: '/run/crm/boot-id',
  restartMark: '/run/crm/started',
};

/** Without a folder, returns the standard paths of Pacemaker. */
export function pathsOf(folder: string | undefined): NodePaths {
  if (folder === undefined) return SYSTEM_PATHS;
  return {
    configurationFile: `${folder}/node.json`,
    clientSocket: `${folder}/pacemakerd.socket`,
    commandSocket: `${folder}/commands.socket`,
    executorSocket: `${folder}/pacemaker-execd.socket`,
    cibFolder: `${folder}/cib`,
    eventFolder: `${folder}/events`,
    logFolder: `${folder}/log`,
    schedulerInputFolder: `${folder}/pengine`,
    agentStateFolder: `${folder}/run`,
    secretFolder: `${folder}/secrets`,
    webAddressFile: `${folder}/web-address`,
    webSecretFile: `${folder}/web-secret`,
    webFolder: `${folder}/web`,
    loginSocket: `${folder}/login.socket`,
    attributeFolder: `${folder}/run/attributes`,
    statusFolder: `${folder}/run/status`,
    bootIdFile: `${folder}/run/boot-id`,
    restartMark: `${folder}/run/started`,
  };
}

/** Has all files of the daemons in a trial. It is below the real folder of the sockets, and so has the same restrictions. */
export const TRIAL_FOLDER = '/run/crm/trial';
