import { createDaemonCommand } from '../tools/shared/daemon-command.ts';
import { main } from '../tools/shared/tool.ts';

export const tool = createDaemonCommand('pacemaker-controld', { summary: 'the controller' });

if (import.meta.main) void main(tool);
