import { createDaemonCommand } from '../tools/daemon-command.ts';
import { main } from '../tools/tool.ts';

export const tool = createDaemonCommand('pacemaker-controld', { summary: 'the controller' });

if (import.meta.main) void main(tool);
