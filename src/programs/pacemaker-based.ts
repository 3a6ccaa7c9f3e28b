import { createDaemonCommand, NOT_SUPPORTED, STAND_ALONE_OPTIONS } from '../tools/shared/daemon-command.ts';
import { main } from '../tools/shared/tool.ts';

export const tool = createDaemonCommand('pacemaker-based', {
  summary: 'the CIB manager',
  options: {
    ...STAND_ALONE_OPTIONS,
    'disk-writes': { short: 'w', takes: 'nothing', help: NOT_SUPPORTED },
    'cib-root': { short: 'r', takes: 'value', valueName: 'DIR', help: NOT_SUPPORTED },
  },
});

if (import.meta.main) void main(tool);
