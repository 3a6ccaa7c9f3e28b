import { exitNumber } from '../core/model/exit-code.ts';
import { startLoopReports } from '../host/loop-report.ts';
import { configureTrial, readNodeConfiguration } from '../host/node-configuration.ts';
import { PacemakerExecd } from '../host/pacemaker-execd.ts';
import { startService } from '../host/service/daemon-service.ts';
import { createRunners } from '../host/service/runners.ts';
import { defineCommand } from '../tools/shared/command-line.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Tool } from '../tools/shared/tool.ts';

const definition = defineCommand({
  name: 'pacemaker-execd',
  summary:
    'pacemaker-execd - runs the resource agents and fence agents of a node; started by the init system',
  operands: '[FOLDER]',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    logfile: {
      short: 'l',
      takes: 'value',
      valueName: 'FILE',
      help: 'Write the detailed log to this file, as with PCMK_logfile',
    },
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
  perform: ({ operands, values }) => {
    if (values.logfile !== undefined) process.env.PCMK_logfile = values.logfile;
    return runExecutor(operands[0], { isTrial: values.trial === true });
  },
};

/** Does not resolve: the process ends when it gets a signal. */
async function runExecutor(
  folder: string | undefined,
  { isTrial }: { readonly isTrial: boolean },
): Promise<never> {
  const configuration = isTrial ? configureTrial() : readNodeConfiguration(folder);
  const { log, system } = await startService('pacemaker-execd', configuration);
  const daemon = new PacemakerExecd({
    configuration,
    log,
    ...(system?.account === undefined ? {} : { clientAccount: system.account }),
    ...createRunners(configuration, system),
    exit: () => process.exit(exitNumber('ok')),
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      log.write('notice', `exiting on ${signal}`);
      daemon.stop();
    });
  }
  await daemon.start();
  system?.ready();
  log.write('notice', 'ready');
  startLoopReports('pacemaker-execd', configuration.paths, log);
  return new Promise<never>(() => {});
}

if (import.meta.main) void main(tool);
