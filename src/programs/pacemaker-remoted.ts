import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { parseEnv } from 'node:util';
import { describeError } from '../core/base/failure.ts';
import { parsePort, REMOTE_PORT } from '../core/messages/remote.ts';
import { exitNumber } from '../core/model/exit-code.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../core/model/node-paths.ts';
import { REMOTE_SERVICE } from '../host/agents/environment.ts';
import type { Log } from '../host/log.ts';
import { startLoopReports } from '../host/loop-report.ts';
import type { NodeConfiguration } from '../host/node-configuration.ts';
import { readRemotePort } from '../host/remote-port.ts';
import { PacemakerRemoted } from '../host/remoted/pacemaker-remoted.ts';
import { startService } from '../host/service/daemon-service.ts';
import { createRunners } from '../host/service/runners.ts';
import { gnutls } from '../host/tls/gnutls.ts';
import { readTlsSettings } from '../host/tls/tls-settings.ts';
import { defineCommand } from '../tools/shared/command-line.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Tool, ToolError } from '../tools/shared/tool.ts';

const definition = defineCommand({
  name: 'pacemaker-remoted',
  summary:
    'pacemaker-remoted - runs resources for a cluster on a host or in a container that is not a member',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    logfile: {
      short: 'l',
      takes: 'value',
      valueName: 'FILE',
      help: 'Write the detailed log to this file, as with PCMK_logfile',
    },
    port: {
      short: 'p',
      takes: 'value',
      valueName: 'PORT',
      help: `Listen on this TCP port, as with PCMK_remote_port (default: ${REMOTE_PORT})`,
    },
  },
  notes:
    'PCMK_remote_address restricts the daemon to one address of the host. The key is /etc/pacemaker/authkey, or the file\nin PCMK_authkey_location. SIGTERM makes the cluster stop the resources of this node; then the daemon exits.\n',
});

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text', 'xml'],
  perform: ({ values }) => {
    loadContainerSettings(process.env.PCMK_remote_pid1);
    if (values.logfile !== undefined) process.env.PCMK_logfile = values.logfile;
    if (values.port && parsePort(values.port) === undefined)
      throw new ToolError('usage', `Invalid port: ${values.port}`);
    if (values.port !== undefined) process.env.PCMK_remote_port = values.port;
    return runRemoted();
  },
};

const CONTAINER_SETTINGS = '/etc/pacemaker/pcmk-init.env';

/** A container has no init system that reads /etc/default/pacemaker. Variables that are set keep their values. */
function loadContainerSettings(mode: string | undefined): void {
  if (mode !== 'full' && mode !== 'vars') return;
  const settings = existsSync(CONTAINER_SETTINGS) ? parseEnv(readFileSync(CONTAINER_SETTINGS, 'utf8')) : {};
  for (const [name, value] of Object.entries({ PCMK_logfile: '/var/log/pcmk-init.log', ...settings }))
    process.env[name] ??= value;
}

/** Does not resolve: the process ends after a signal. */
async function runRemoted(): Promise<never> {
  process.env.PCMK_service = REMOTE_SERVICE;
  const folder = process.env[NODE_FOLDER_VARIABLE];
  const configuration: NodeConfiguration = {
    paths: pathsOf(folder),
    folder,
    localBus: undefined,
    logLevel: 'info',
  };
  const { log, system } = await startService('pacemaker-remoted', configuration);
  const port = readRemotePort(process.env, log);
  // `sbd` must find the parent by this name, and not this process: see packaging/remoted-parent.c.
  if (process.env.PCMK_remote_watched !== undefined) writeFileSync('/proc/self/comm', 'pacemaker-execd');
  const daemon = new PacemakerRemoted({
    configuration,
    log,
    ...createRunners(configuration, system),
    exit: outcome => {
      process.exitCode = exitNumber(outcome === 'stopped' ? 'ok' : 'fatal');
      // Gives the ends of the connections one turn of the event loop to be sent.
      setImmediate(() => process.exit());
    },
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => daemon.shutDown());
  try {
    gnutls();
    await daemon.start({ port, host: process.env.PCMK_remote_address || undefined });
  } catch (error) {
    log.write('crit', `cannot start: ${describeError(error)}`);
    throw new ToolError('config', `Cannot start: ${describeError(error)}`);
  }
  await checkKey(log);
  system?.ready();
  log.write('notice', `ready on port ${port}`);
  if (system !== undefined) startLoopReports('pacemaker-remoted', configuration.paths, log);
  return new Promise<never>(() => {});
}

/** The daemon continues, because it reads the files again for each connection. */
async function checkKey(log: Log): Promise<void> {
  try {
    await readTlsSettings(process.env);
  } catch (error) {
    log.write('err', `no cluster node can connect yet: ${describeError(error)}`);
  }
}

if (import.meta.main) void main(tool);
