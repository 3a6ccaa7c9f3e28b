import { describeError } from '../core/base/failure.ts';
import { type ExitCode, exitNumber } from '../core/model/exit-code.ts';
import { formatBuildInfo } from '../core/model/version.ts';
import { CibFolder, NewerFormatError } from '../host/disk/cib-folder.ts';
import { findCluster } from '../host/find-cluster.ts';
import type { Log } from '../host/log.ts';
import { startLoopReports } from '../host/loop-report.ts';
import { configureTrial, readNodeConfiguration } from '../host/node-configuration.ts';
import { Pacemakerd } from '../host/pacemakerd.ts';
import { loadWorkerProgram } from '../host/scheduler/worker-program.ts';
import { startService } from '../host/service/daemon-service.ts';
import { stopPacemakerd } from '../host/service/stop-pacemakerd.ts';
import { tryRemainingParts } from '../host/service/trial-start.ts';
import { killNodeProcesses } from '../system/node-processes.ts';
import { createRestartMark, deleteRestartMark } from '../system/restart-mark.ts';
import { loadSchemaFiles } from '../system/schema/read-grammar.ts';
import { SchemaValidator } from '../system/schema/schema-validator.ts';
import { defineCommand } from '../tools/shared/command-line.ts';
import { featuresElement } from '../tools/shared/help.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Tool, ToolError } from '../tools/shared/tool.ts';
import { runTool } from './run-tool.ts';

const definition = defineCommand({
  name: 'pacemakerd',
  summary: 'pacemakerd - the cluster manager of a node; started by the init system',
  operands: '[FOLDER]',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    features: { short: 'F', takes: 'nothing', help: 'Show the version and the supported features, and exit' },
    shutdown: {
      short: 'S',
      takes: 'nothing',
      help: 'Stop the services of this node and the running pacemakerd, and wait until it has ended',
    },
    standby: {
      short: 's',
      takes: 'nothing',
      help: 'Join the cluster in standby, as with PCMK_node_start_state=standby',
    },
    foreground: { short: 'f', takes: 'nothing', help: 'Ignored: pacemakerd always runs in the foreground' },
    'pid-file': { short: 'p', takes: 'value', valueName: 'FILE', help: 'Ignored: systemd knows the process' },
    trial: {
      takes: 'nothing',
      help: 'Start with files of its own, and take no part in the cluster; for crm cluster adopt',
    },
  },
  notes: 'FOLDER contains all files of a node, if the host runs several nodes.\n',
});

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text', 'xml'],
  perform: ({ values, operands }, report) => {
    if (values.features) {
      report.text(formatBuildInfo());
      report.xml(featuresElement());
      return 'ok';
    }
    if (values.shutdown) return stopRunning(operands[0]);
    if (values.standby) process.env.PCMK_node_start_state = 'standby';
    return runPacemakerd(operands[0], { isTrial: values.trial === true });
  },
};

/** The init system starts `pacemakerd` again only after `temporary-failure`. */
const EXIT_CODES = { stopped: 'ok', restart: 'temporary-failure', fatal: 'fatal' } as const;

async function stopRunning(folder: string | undefined): Promise<ExitCode> {
  try {
    await stopPacemakerd(readNodeConfiguration(folder).paths.clientSocket);
    return 'ok';
  } catch (error) {
    const reason = describeError(error);
    throw new ToolError('disconnected', `Cannot stop pacemakerd: ${reason}`);
  }
}

function refuseStart(log: Log, reason: string): never {
  log.write('crit', reason);
  process.exit(exitNumber('config'));
}

/** Does not resolve: `exit` ends the process. */
async function runPacemakerd(
  folder: string | undefined,
  { isTrial }: { readonly isTrial: boolean },
): Promise<never> {
  const configuration = isTrial ? configureTrial() : readNodeConfiguration(folder);
  const { log, system } = await startService('pacemakerd', configuration);
  const keeper = isTrial ? undefined : system?.startKeeper();
  const stopServicesAtOnce =
    (await system?.continueAsClusterUser()) ?? (() => killNodeProcesses(configuration.folder as string));
  loadSchemaFiles();
  const schedulerProgram = loadWorkerProgram();
  const validator = new SchemaValidator();
  const cluster = await findCluster(configuration, log, () => keeper?.request('corosync'));
  if (typeof cluster === 'string') return refuseStart(log, cluster);
  if (isTrial) {
    await tryRemainingParts(configuration, schedulerProgram).catch(error =>
      refuseStart(log, describeError(error)),
    );
    system?.ready();
    return new Promise<never>(() => {});
  }
  const isRestart = createRestartMark(configuration.paths);
  // The files and the sockets of the node belong to the previous pacemakerd until it has ended.
  if ((await system?.waitForPredecessor()) === false) process.exit(exitNumber('ok'));
  const daemon = new Pacemakerd({
    configuration,
    cluster,
    log,
    isRestart,
    schedulerProgram,
    disk: new CibFolder(configuration.paths.cibFolder),
    validate: cib => validator.check(cib),
    runCommand: runTool,
    stopServicesAtOnce,
    requestExecutor: () => keeper?.request('executor'),
    exit: async outcome => {
      process.exitCode = exitNumber(EXIT_CODES[outcome]);
      if (outcome !== 'restart') deleteRestartMark(configuration.paths);
      await keeper?.close();
      // Gives pending replies one turn of the event loop to be sent.
      setImmediate(() => {
        if (outcome === 'fatal') cluster.endMembership?.();
        process.exit();
      });
    },
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => daemon.shutDown());
  process.on('SIGHUP', () => void daemon.testDisks().then(() => daemon.handOver()));
  try {
    await daemon.start();
  } catch (error) {
    if (!(error instanceof NewerFormatError)) throw error;
    refuseStart(log, error.message);
  }
  system?.ready();
  log.write('notice', 'ready');
  startLoopReports('pacemakerd', configuration.paths, log);
  return new Promise<never>(() => {});
}

if (import.meta.main) void main(tool);
