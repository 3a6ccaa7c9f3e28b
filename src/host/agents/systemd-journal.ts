/** The last lines of a unit in the journal, which usually explain its failure. */
import { AgentProcess } from './agent-process.ts';

const LINES = 10;
/** The recovery of the service waits for the result. */
const TIMEOUT_MS = 500;

/** `sinceMs`: the last start, since 1970. Returns an empty text if `journalctl` fails or is slow. */
export function readJournal(unit: string, sinceMs: number): Promise<string> {
  const program = {
    path: 'journalctl',
    arguments: [
      `--unit=${unit}`,
      `--since=@${(Math.floor(sinceMs) / 1000).toFixed(3)}`,
      `--lines=${LINES}`,
      '--boot',
      '--output=cat',
      '--quiet',
      '--no-pager',
    ],
    environment: { PATH: '/usr/bin:/bin' },
  };
  return new Promise(resolve => {
    const finish = (text: string) => {
      clearTimeout(timer);
      resolve(text);
    };
    const child = new AgentProcess(program, {
      exited: ({ stdout }) => finish(stdout),
      failed: () => finish(''),
    });
    const timer = setTimeout(() => {
      child.kill('KILL');
      finish('');
    }, TIMEOUT_MS);
  });
}
