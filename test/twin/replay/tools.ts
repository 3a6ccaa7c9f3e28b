/** Runs the command-line tools in this process. */
import type { Connection } from '../../../src/client/connection.ts';
import { exitNumber } from '../../../src/core/model/exit-code.ts';
import { executeTool } from '../../../src/tools/shared/tool.ts';
import type { CommandResult } from '../cluster.ts';

/** The others use files of their host, or other hosts. */
export const TOOLS: readonly string[] = [
  'attrd_updater',
  'cibadmin',
  'crm_attribute',
  'crm_failcount',
  'crm_master',
  'crm_mon',
  'crm_node',
  'crm_resource',
  'crm_rule',
  'crm_simulate',
  'crm_standby',
  'crm_ticket',
  'crm_verify',
  'crmadmin',
  'stonith_admin',
];

const WORD = /(?:'[^']*'|"[^"$`\\]*"|\\.|[^\s'"\\|&;<>()$`*])+/g;

/** Splits a command line as the shell does. Returns `undefined` if it has more syntax than quotes. */
export function splitWords(command: string): readonly string[] | undefined {
  if (command.replace(WORD, '').trim() !== '') return undefined;
  return [...command.matchAll(WORD)].map(([word]) => word.replace(/'([^']*)'|"([^"]*)"|\\(.)/g, '$1$2$3'));
}

export async function runTool(
  [name = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string>>,
  connection: Connection | undefined,
  input?: string,
): Promise<CommandResult> {
  if (name === 'crm') return (await import('./shell.ts')).runShell(args, environment, connection, input);
  if (!TOOLS.includes(name)) throw new Error(`a replay must not run ${name}: it would use this machine`);
  const { tool } = await import(`../../../src/tools/${name.replace('_', '-')}.ts`);
  const [output, errors]: string[][] = [[], []];
  const exit = await executeTool(tool, {
    args,
    environment,
    // A tool can open several sessions.
    connection: connection && { ...connection, close: () => undefined },
    writeOutput: text => output.push(text),
    writeError: text => errors.push(text),
  });
  connection?.close();
  return { status: exitNumber(exit), output: output.join(''), errors: errors.join('') };
}
