import { createDaemonCommand } from '../tools/daemon-command.ts';
import { main } from '../tools/tool.ts';

export const tool = createDaemonCommand('pacemaker-attrd', { summary: 'the attribute manager' });

if (import.meta.main) void main(tool);
