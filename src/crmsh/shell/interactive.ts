/** Reads input lines from a terminal, a file or a pipe and executes them. */

import { createInterface, type Interface } from 'node:readline';
import {
  findCompression,
  findMarkedEncoding,
  formatInputProblem,
  INPUT_TOO_LARGE,
  MAX_INPUT_BYTES,
} from '../../core/base/encoding.ts';
import { type JoinedLine, LineJoiner, splitLines } from '../../core/crm-language/parse/continued-lines.ts';
import { hasSecret } from '../../core/model/secrets.ts';
import { type InputText, readInputFile, readInputStream } from '../../system/input-file.ts';
import { isProcedureRunning } from '../cib/interruption.ts';
import { getUserPath, readUserFile, writeUserFile } from '../session/settings.ts';
import { completeLine } from './completion.ts';
import type { Shell } from './shell.ts';

/** Executes a file. Executes nothing if it cannot be read completely. */
export async function runScript(shell: Shell, path: string): Promise<boolean> {
  return runText(shell, path, readInputFile(path));
}

async function runText(shell: Shell, name: string, input: InputText): Promise<boolean> {
  if (!input.ok) return shell.session.error(formatInputProblem(name, input));
  return leaveLevels(shell, await runLines(shell, splitLines(input.text), { source: 'file' }));
}

/** Executes each line as soon as it has arrived, because the sender may wait for its output. */
export async function runPipe(shell: Shell, input: AsyncIterable<Uint8Array>): Promise<boolean> {
  const chunks = input[Symbol.asyncIterator]();
  const first = await chunks.next();
  const start: Uint8Array = first.done ? new Uint8Array() : first.value;
  const all = (async function* () {
    yield start;
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
  // The reader of files unpacks and decodes all other input, or names the cause of its zero bytes.
  const isPlainText =
    findCompression(start) === undefined &&
    findMarkedEncoding(start) === undefined &&
    !start.subarray(0, 2).includes(0);
  if (!isPlainText) return runText(shell, 'standard input', await readInputStream(all));
  try {
    return leaveLevels(shell, await runLines(shell, readPipeLines(all), { source: 'pipe' }));
  } catch (error) {
    if (!(error instanceof LongLineError)) throw error;
    return shell.session.error(error.message);
  }
}

class LongLineError extends Error {}

async function* readPipeLines(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunks) {
    const text = decoder.decode(chunk, { stream: true });
    const end = text.lastIndexOf('\n') + 1;
    if (end > 0) {
      yield* splitLines(rest + text.slice(0, end)).slice(0, -1);
      rest = '';
    }
    rest += text.slice(end);
    if (rest.length > MAX_INPUT_BYTES) throw new LongLineError(`standard input: ${INPUT_TOO_LARGE}`);
  }
  yield* splitLines(rest + decoder.decode());
}

export async function runTerminal(shell: Shell, input: NodeJS.ReadableStream): Promise<boolean> {
  const reader = createTerminalReader(shell, input);
  // Two readers of one terminal would each receive only a part of the input.
  shell.session.promptUser = question => new Promise(resolve => reader.question(question, resolve));
  const joiner = new LineJoiner();
  const lines = readTerminalLines(reader, () => (joiner.isOpen ? '> ' : shell.prompt));
  const ok = await runLines(shell, lines, { source: 'terminal', joiner });
  // The closed reader cannot prompt, but leaving `configure` may require a confirmation.
  reader.close();
  shell.session.promptUser = shell.session.io.promptUser;
  return leaveLevels(shell, ok);
}

const leaveLevels = async (shell: Shell, ok: boolean): Promise<boolean> =>
  (await shell.leaveAllLevels()) && ok;

/** Executes all lines, also after an error, until the input ends or `quit`. Returns whether all commands succeeded. */
async function runLines(
  shell: Shell,
  lines: Iterable<string> | AsyncIterable<string>,
  {
    source,
    joiner = new LineJoiner(),
  }: { readonly source: 'file' | 'pipe' | 'terminal'; readonly joiner?: LineJoiner },
): Promise<boolean> {
  const { session } = shell;
  const execute = async (joined: JoinedLine | undefined): Promise<boolean> => {
    if (joined === undefined) return true;
    if (source !== 'terminal') session.inputLine = joined.starts[0]?.line;
    // The decoder of a stream returns this character for a byte that is not valid.
    if (source !== 'file' && joined.text.includes('\ufffd'))
      return session.error('the command is not valid UTF-8');
    return shell.executeLine(joined.text);
  };
  let ok = true;
  for await (const line of lines) {
    ok = (await execute(joiner.add(line))) && ok;
    if (shell.hasQuit) break;
  }
  if (source !== 'terminal') ok = (await execute(joiner.finish())) && ok;
  session.inputLine = undefined;
  return ok;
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
    writeUserFile(historyPath, lines.filter(line => !hasSecret(line)).join('\n')),
  );
}

/** Prints the prompt before each line. */
async function* readTerminalLines(reader: Interface, getPrompt: () => string): AsyncGenerator<string> {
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
    // The terminal is in raw mode, and sends no signal.
    if (isProcedureRunning()) return void process.emit('SIGINT');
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
