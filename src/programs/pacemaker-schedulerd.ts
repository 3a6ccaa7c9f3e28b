import { createDaemonCommand } from '../tools/shared/daemon-command.ts';
import { main } from '../tools/shared/tool.ts';

export const tool = createDaemonCommand('pacemaker-schedulerd', { summary: 'the scheduler' });

if (import.meta.main) void main(tool);
