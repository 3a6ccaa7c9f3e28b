import { createDaemonCommand, NOT_SUPPORTED, STAND_ALONE_OPTIONS } from '../tools/shared/daemon-command.ts';
import { main } from '../tools/shared/tool.ts';

export const tool = createDaemonCommand('pacemaker-fenced', {
  summary: 'the fencer',
  options: {
    ...STAND_ALONE_OPTIONS,
    'stand-alone-w-cpg': { short: 'c', takes: 'nothing', help: NOT_SUPPORTED },
    logfile: { short: 'l', takes: 'value', valueName: 'FILE', help: NOT_SUPPORTED },
  },
});

if (import.meta.main) void main(tool);
