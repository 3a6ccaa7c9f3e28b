/** Reads input lines from a terminal, a file or a pipe and executes them. */

import { createInterface, type Interface } from 'node:readline';
import { completeLine } from './completion.ts';
import { getUserPath, readUserFile, writeUserFile } from './settings.ts';
import type { Shell } from './shell.ts';

/** Executes all lines, also after an error, until the input ends or `quit`. Returns whether all commands succeeded. */
export async function runLines(
  shell: Shell,
  input: NodeJS.ReadableStream,
  { isInteractive }: { readonly isInteractive: boolean },
): Promise<boolean> {
  const reader = isInteractive
    ? createTerminalReader(shell, input)
    : createInterface({ input, terminal: false });
  // Two readers of one terminal would each receive only a part of the input.
  if (isInteractive) {
    shell.session.promptUser = question => new Promise(resolve => reader.question(question, resolve));
  }
  let ok = true;
  let statement = '';
  let lineNumber = 0;
  const getPrompt = () => (statement === '' ? shell.prompt : '> ');
  for await (const line of readLines(reader, getPrompt, isInteractive)) {
    const text = line.trim();
    lineNumber += 1;
    if (!isInteractive && statement === '') shell.session.inputLine = lineNumber;
    if (statement === '' && (text === '' || text.startsWith('#'))) continue;
    if (text.endsWith('\\')) {
      statement += `${text.slice(0, -1)} `;
      continue;
    }
    const command = statement + text;
    statement = '';
    ok = (await shell.executeLine(command)) && ok;
    if (shell.hasQuit) break;
  }
  shell.session.inputLine = undefined;
  // The closed reader cannot prompt, but leaving `configure` may require a confirmation.
  reader.close();
  shell.session.promptUser = shell.session.io.promptUser;
  return (await shell.leaveAllLevels()) && ok;
}

/** A reader with completion, and with the lines of earlier sessions. */
function createTerminalReader(shell: Shell, input: NodeJS.ReadableStream): Interface {
  const historyPath = getUserPath(shell.session.environment, 'history');
  const reader = createInterface({
    input,
    output: process.stdout,
    terminal: true,
    history: readUserFile(historyPath)?.split('\n') ?? [],
    historySize: 500,
    completer: (line: string, callback: (error: Error | null, result: [string[], string]) => void) => {
      completeLine(shell, line).then(
        result => callback(null, result),
        () => callback(null, [[], line]),
      );
    },
  });
  return reader.on('history', lines =>
    writeUserFile(historyPath, lines.filter(line => !/passw|secret/.test(line)).join('\n')),
  );
}

/** Yields the lines of the input. On a terminal, prints the prompt before each one. */
async function* readLines(
  reader: Interface,
  getPrompt: () => string,
  isInteractive: boolean,
): AsyncGenerator<string> {
  if (!isInteractive) {
    yield* reader;
    return;
  }
  const queue: string[] = [];
  let wakeUp: (() => void) | undefined;
  let isClosed = false;
  reader.on('line', line => {
    queue.push(line);
    wakeUp?.();
  });
  reader.on('close', () => {
    isClosed = true;
    wakeUp?.();
  });
  reader.on('SIGINT', () => {
    // Ctrl-C clears the line, as in other shells.
    process.stdout.write('^C\n');
    reader.write(null, { ctrl: true, name: 'u' });
    reader.prompt();
  });
  for (;;) {
    if (queue.length === 0 && !isClosed) {
      reader.setPrompt(getPrompt());
      reader.prompt();
      await new Promise<void>(resolve => {
        wakeUp = resolve;
      });
    }
    const line = queue.shift();
    if (line !== undefined) yield line;
    else if (isClosed) return;
  }
}
