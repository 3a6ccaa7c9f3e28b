import { lookUp } from '../../core/base/table.ts';
import type { Level } from '../session/command.ts';

interface LevelEntry {
  readonly summary: string;
  readonly aliases: readonly string[];
  readonly load: () => Promise<Level>;
}

/** The levels of the shell. Each is loaded when it is first used, so that single commands start quickly. */
export const LEVELS: Readonly<Record<string, LevelEntry>> = {
  assist: {
    summary: 'changes of the configuration that need several statements',
    aliases: [],
    load: async () => (await import('../commands/assist.ts')).ASSIST_LEVEL,
  },
  cib: {
    summary: 'shadow CIBs, copies of the configuration for tests',
    aliases: [],
    load: async () => (await import('../commands/cib.ts')).CIB_LEVEL,
  },
  cibstatus: {
    summary: 'pretend events, and see what the cluster would do',
    aliases: [],
    load: async () => (await import('../commands/cibstatus.ts')).CIBSTATUS_LEVEL,
  },
  cluster: {
    summary: 'status and health of the cluster',
    aliases: [],
    load: async () => (await import('../commands/cluster.ts')).CLUSTER_LEVEL,
  },
  configure: {
    summary: 'configuration of the cluster; changes take effect with "commit"',
    aliases: [],
    load: async () => (await import('../commands/configure/level.ts')).CONFIGURE_LEVEL,
  },
  corosync: {
    summary: 'configuration and status of Corosync, the connection between the nodes',
    aliases: [],
    load: async () => (await import('../commands/corosync.ts')).COROSYNC_LEVEL,
  },
  history: {
    summary: 'what happened in the cluster, from the logs of all nodes',
    aliases: [],
    load: async () => (await import('../commands/history.ts')).HISTORY_LEVEL,
  },
  maintenance: {
    summary: 'pause the cluster, and run actions of resources by hand',
    aliases: [],
    load: async () => (await import('../commands/maintenance.ts')).MAINTENANCE_LEVEL,
  },
  node: {
    summary: 'standby, maintenance, fencing and attributes of nodes',
    aliases: [],
    load: async () => (await import('../commands/node.ts')).NODE_LEVEL,
  },
  options: {
    summary: 'settings of this shell',
    aliases: [],
    load: async () => (await import('../commands/options.ts')).OPTIONS_LEVEL,
  },
  ra: {
    summary: 'resource agents and their parameters',
    aliases: [],
    load: async () => (await import('../commands/agents.ts')).AGENTS_LEVEL,
  },
  resource: {
    summary: 'start, stop, move and clean up resources',
    aliases: ['rsc'],
    load: async () => (await import('../commands/resource.ts')).RESOURCE_LEVEL,
  },
  sbd: {
    summary: 'fencing by watchdogs and shared disks',
    aliases: [],
    load: async () => (await import('../commands/sbd.ts')).SBD_LEVEL,
  },
  script: {
    summary: 'configure common services with a few parameters',
    aliases: [],
    load: async () => (await import('../commands/script.ts')).SCRIPT_LEVEL,
  },
  service: {
    summary: 'services, each with its addresses, watches and gates',
    aliases: [],
    load: async () => (await import('../commands/service.ts')).SERVICE_LEVEL,
  },
  site: {
    summary: 'tickets, which decide at which site of a geo cluster resources run',
    aliases: [],
    load: async () => (await import('../commands/site.ts')).SITE_LEVEL,
  },
  template: {
    summary: 'prepare the configuration of common services in files, and apply it',
    aliases: [],
    load: async () => (await import('../commands/template.ts')).TEMPLATE_LEVEL,
  },
};

export const ROOT = 'root';

export async function loadLevel(name: string): Promise<Level> {
  const entry = lookUp(LEVELS, name);
  if (entry === undefined) return (await import('../commands/root.ts')).ROOT_LEVEL;
  const [level, { PROCEDURES }] = await Promise.all([entry.load(), import('../procedures/commands.ts')]);
  return { ...level, commands: { ...level.commands, ...lookUp(PROCEDURES, name) } };
}
