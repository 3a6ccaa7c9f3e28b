/** The lines that the agent of a resource has logged or printed, from the logs of all nodes. */
import { join } from 'node:path';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { type LogLine, parseLogLine } from './log-line.ts';
import { type History, readLogs } from './source.ts';

/** By `ocf_log`: `Dec 17 12:30:58 IPaddr2(vip)[812]: ERROR: …` in the log file, and with the host before the agent in the journal. */
const AGENT_LINE = /^(\w{3} +\d+ [\d:]{8}) +(?:\S+ +)?[\w.-]+\(([^()\s]+)\)\[\d+\]:\s*(.*)$/;
/** By the executor: the output of an agent, a failure with its reason, and the state of an agent at its timeout. */
const EXECUTOR_MESSAGE = /^\S+ of (\S+?)( printed| at its timeout)?:(?= )/;

export function listAgentMessages(history: History, resources: readonly string[]): readonly LogLine[] {
  const isSelected = (id = ''): boolean =>
    resources.includes(id) || resources.includes(stripInstanceNumber(id));
  const fromExecutors = history.lines.filter(({ daemon, level, message }) => {
    const [, id, output] = EXECUTOR_MESSAGE.exec(message) ?? [];
    return /execd|remoted/.test(daemon) && (output !== undefined || level === 'warning') && isSelected(id);
  });
  const fromAgents = history.nodes.flatMap(node =>
    readLogs(join(history.folder, node), (text, end) => {
      const [, time, id, message] = AGENT_LINE.exec(text) ?? [];
      return isSelected(id)
        ? parseLogLine(`${time} ${node} agent[0]: info: ${id}: ${message}`, end)
        : undefined;
    }),
  );
  return [...fromAgents, ...fromExecutors].sort((left, right) => left.time - right.time);
}
