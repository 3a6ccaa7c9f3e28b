/**
 * Pacemaker runs its agents in pacemaker.service, so administrators put the limits and variables of their services into a
 * drop-in of that unit. Here the agents run in pacemaker-execd.service.
 */
import { formatShellCall } from '../system/ssh/shell-files.ts';

const KEY = 'agent-setting';

export const formatAgentSettingScript = (root = ''): string =>
  formatShellCall('observation/scripts/agent-settings.sh', root);

/** A warning for each file in the output of that script. */
export const describeAgentSettings = (host: string, lines: readonly string[]): readonly string[] =>
  listAgentSettings(lines).map(text => `${host}: ${text}`);

export function listAgentSettings(lines: readonly string[]): readonly string[] {
  const settings = [...new Set(lines)].map(line => line.split(' ')).filter(([key]) => key === KEY);
  return [...Map.groupBy(settings, words => words.slice(2).join(' '))].map(
    ([file, found]) =>
      `agents and their services do not get ${found.map(([, name]) => `${name}=`).join(', ')} from ${file}; ` +
      'copy these lines to a drop-in in /etc/systemd/system/pacemaker-execd.service.d/',
  );
}
