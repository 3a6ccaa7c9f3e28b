/** For tests: runs a tool and returns its output and exit code. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExitCode } from '../../../src/core/model/exit-code.ts';
import { withTemporaryFolder } from '../../../src/system/temporary-folder.ts';
import type { OptionDefinitions } from '../../../src/tools/shared/command-line.ts';
import { type COMMON_OPTIONS, executeTool, type Tool } from '../../../src/tools/shared/tool.ts';

interface ToolResult {
  readonly exit: ExitCode;
  readonly out: string;
  readonly err: string;
}

type ToolOptions = typeof COMMON_OPTIONS & OptionDefinitions;

export async function runTool<Options extends ToolOptions>(
  tool: Tool<Options>,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<ToolResult> {
  let out = '';
  let err = '';
  const exit = await executeTool(tool, {
    args,
    environment,
    writeOutput: text => {
      out += text;
    },
    writeError: text => {
      err += text;
    },
  });
  return { exit, out, err };
}

/** Runs the tool on a CIB file, and also returns the changed file. */
export async function runToolOnCib<Options extends ToolOptions>(
  tool: Tool<Options>,
  cib: string,
  ...args: readonly string[]
): Promise<ToolResult & { readonly cib: string }> {
  return withTemporaryFolder(async folder => {
    const path = join(folder, 'cib.xml');
    writeFileSync(path, cib);
    const result = await runTool(tool, args, { CIB_file: path });
    return { ...result, cib: readFileSync(path, 'utf8') };
  });
}
