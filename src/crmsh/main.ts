/** `crm`: the cluster shell. Executes one command, the lines of a file or pipe, or an interactive session. */

import { createInterface } from 'node:readline/promises';
import type { WriteContextLoader } from '../client/file-connection.ts';
import { openConnection } from '../client/open.ts';
import { failWith, isExpectedFailure } from '../core/base/failure.ts';
import { exitNumberOfFailedWrite } from '../core/model/exit-code.ts';
import { NODE_FOLDER_VARIABLE } from '../core/model/node-paths.ts';
import { formatVersion } from '../core/model/version.ts';
import { checkArgumentBytes, readInputStream } from '../system/input-file.ts';
import { runCommand, withOpenShells } from '../system/ssh/run-command.ts';
import { parseArguments, type ShellArguments, USAGE } from './arguments.ts';
import { isProcedureRunning } from './cib/interruption.ts';
import { showPresentStep } from './session/present-step.ts';
import { Session, type ShellIo } from './session/session.ts';
import { readSavedOptions } from './session/settings.ts';
import { hasOwnPlan } from './shell/own-plan.ts';
import { Shell } from './shell/shell.ts';

/** Loads the schema validator, which only changes of a CIB file need. */
const loadWriteContext: WriteContextLoader = async () =>
  (await import('../system/schema/schema-validator.ts')).loadWriteContext();

async function connect(environment: Readonly<Record<string, string | undefined>>) {
  const reportWait = (): void => {
    if (process.stderr.isTTY) process.stderr.write('INFO: waiting for pacemakerd to restart\n');
  };
  const opened = await openConnection({ environment, name: 'crm', reportWait, loadWriteContext });
  if (opened.ok) return opened.connection;
  throw new Error(opened.message);
}

async function promptAtTerminal(question: string): Promise<string> {
  const reader = createInterface({ input: process.stdin, output: process.stdout });
  const answer = await reader.question(question);
  reader.close();
  return answer;
}

function createSession({ options, nodeFolder }: ShellArguments): Session {
  const environment: Record<string, string | undefined> = { ...process.env };
  if (nodeFolder !== undefined) environment[NODE_FOLDER_VARIABLE] = nodeFolder;
  const io: ShellIo = {
    environment,
    connect,
    runCommand,
    withOpenShells,
    writeOutput: text => void process.stdout.write(text),
    writeError: text => void process.stderr.write(text),
    readStandardInput: () => readInputStream(process.stdin),
    isTerminal: process.stdout.isTTY === true,
    ...(process.stdin.isTTY === true ? { promptUser: promptAtTerminal } : {}),
  };
  return new Session(process.stderr.isTTY ? showPresentStep(io) : io, options);
}

/** Returns `undefined` after an error, which it has printed. */
async function openSession(args: ShellArguments): Promise<Session | undefined> {
  const session = createSession(args);
  session.shadow = session.environment.CIB_shadow || undefined;
  if (args.shadow === undefined) return session;

  const { selectShadow } = await import('./commands/cib.ts');
  return (await selectShadow(session, args.shadow)) ? session : undefined;
}

/** Tab must not block the terminal while the cluster hangs. */
const COMPLETION_TIMEOUT_MS = 3000;

async function printCompletions([position = '', line]: readonly string[]): Promise<number> {
  if (!/^\d+$/.test(position) || line === undefined) {
    process.stderr.write('crm: --compgen needs the position of the cursor, and the command line\n');
    return 64;
  }

  setTimeout(() => process.exit(1), COMPLETION_TIMEOUT_MS).unref();
  const { listCompletions } = await import('./compgen.ts');
  const typedText = [...line].slice(0, Number(position)).join('');
  for (const word of await listCompletions(typedText, openSession)) process.stdout.write(`${word}\n`);
  return 0;
}

async function main(): Promise<number> {
  const words = process.argv.slice(2);
  if (words[0] === '--compgen') return printCompletions(words.slice(1));

  const problem = checkArgumentBytes(words);
  const args =
    problem === undefined ? parseArguments(words, readSavedOptions(process.env)) : failWith(problem);
  if (isExpectedFailure(args)) {
    process.stderr.write(`crm: ${args.message}\n${USAGE}`);
    return 64;
  }
  if (args.show !== undefined) {
    process.stdout.write(args.show === 'help' ? USAGE : formatVersion());
    return 0;
  }

  const session = await openSession(args);
  if (session === undefined) return 1;
  const isPlanned = args.options.plan || args.token !== undefined;
  const ok = await (isPlanned ? planCommands(session, args) : runCommands(new Shell(session), args));
  await session.close();
  return ok ? 0 : session.failureStatus;
}

async function planCommands(session: Session, args: ShellArguments): Promise<boolean> {
  const { command, token } = args;
  if (await hasOwnPlan([], command)) {
    session.options.plan = false;
    const option = token === undefined ? '--plan' : `--token=${token}`;
    return runCommands(new Shell(session), { ...args, command: [...command, option] });
  }
  const { planCommand } = await import('./cib/plan.ts');
  return planCommand(session, copy => runCommands(new Shell(copy), args), token);
}

async function runCommands(shell: Shell, { file, command }: ShellArguments): Promise<boolean> {
  if (command.length > 0) {
    shell.session.isSingleCommand = true;
    const ok = await shell.executeWords(command);
    if (shell.openLevels.length === 0) return ok;
    // A command such as `crm configure` only enters a level: the session continues there.
    shell.session.isSingleCommand = false;
  }
  const { runPipe, runScript, runTerminal } = await import('./shell/interactive.ts');
  if (file !== undefined && file !== '-') return runScript(shell, file);
  return process.stdin.isTTY === true && file === undefined
    ? runTerminal(shell, process.stdin)
    : runPipe(shell, process.stdin);
}

// The reader of a pipe can exit early, as in `crm configure show | head`. A procedure continues, as after a hang-up.
let hasHungUp = false;
process.stdout.on('error', ({ code }: NodeJS.ErrnoException) => {
  hasHungUp ||= isProcedureRunning();
  if (!hasHungUp) process.exit(exitNumberOfFailedWrite(code));
});
process.stderr.on('error', () => undefined);
void main().then(status => {
  process.exitCode = status;
});
