import { createDaemonCommand } from '../tools/shared/daemon-command.ts';
import { main } from '../tools/shared/tool.ts';

export const tool = createDaemonCommand('pacemaker-attrd', { summary: 'the attribute manager' });

if (import.meta.main) void main(tool);
