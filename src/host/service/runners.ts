/** How the daemons with an executor run agents. */

import { join } from 'node:path';
import { findCommandFolder, findProjectFolder } from '../../system/project-folder.ts';
import { AgentLog } from '../agents/agent-log.ts';
import { AgentRunner } from '../agents/agent-runner.ts';
import { AlertRunner } from '../agents/alert-runner.ts';
import { PosixSpawner } from '../agents/posix-spawn.ts';
import { defaultAgentFolders } from '../agents/resolve.ts';
import { parseAgentMessages, SecretLogs } from '../agents/secret-logs.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import type { PacemakerExecdOptions } from '../pacemaker-execd.ts';
import { listMembers } from '../watch/list-members.ts';
import type { SystemService } from './system-service.ts';

export function createRunners(
  configuration: NodeConfiguration,
  system: SystemService | undefined,
): Pick<PacemakerExecdOptions, 'agents' | 'alerts'> {
  // Inherited by agents and services, as in Pacemaker: their files are not readable for everybody.
  process.umask(0o026);
  const projectFolder = findProjectFolder();
  const folders = defaultAgentFolders(projectFolder, process.env);
  const { ocfRoot } = folders;
  const stateFolder = configuration.paths.agentStateFolder;
  const settings = {
    commandFolder: findCommandFolder(),
    stateFolder,
    usesHostLog: system !== undefined,
    spawner: new PosixSpawner(),
  };
  const account = system?.account === undefined ? {} : { account: system.account };
  const logFile = system?.logFile;
  const hasOwnLog = logFile === undefined && process.env.HA_LOGFILE !== undefined;
  return {
    agents: post =>
      new AgentRunner({
        ...settings,
        folders,
        environment: process.env,
        secretFolder: configuration.paths.secretFolder,
        logFolder: configuration.paths.logFolder,
        agentLog: hasOwnLog
          ? undefined
          : new AgentLog(join(stateFolder, 'agents.log'), text => logFile?.append(text)),
        secretLogs: hasOwnLog
          ? undefined
          : new SecretLogs(stateFolder, lines => writeAgentLines(system, lines)),
        processRecordFolder: join(stateFolder, 'actions'),
        listProcesses: service => listMembers(stateFolder, service),
        post,
      }),
    alerts: post => new AlertRunner({ ...settings, ...account, inherited: process.env, ocfRoot }, post),
  };
}

function writeAgentLines(system: SystemService | undefined, lines: string): void {
  system?.logFile?.append(lines);
  for (const { tag, level, text } of parseAgentMessages(lines))
    system?.syslog?.({ time: new Date(), level, text, fields: {} }, tag);
}
