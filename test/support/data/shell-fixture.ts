/** For tests: a shell that works on a CIB file. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { openConnection } from '../../../src/client/open.ts';
import { emptyCib } from '../../../src/core/cib/empty.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { DEFAULT_OPTIONS, Session, type ShellIo } from '../../../src/crmsh/session/session.ts';
import { Shell } from '../../../src/crmsh/shell/shell.ts';
import { createTestSession } from '../hosts/test-session.ts';

interface ShellBench {
  /** Path of the CIB file. */
  readonly file: string;
  /** Returns the output since the last call. */
  readonly takeOutput: () => string;
  readonly takeErrors: () => string;
  /** Executes one command, like `crm WORD …`. */
  readonly crm: (...words: readonly string[]) => Promise<boolean>;
  readonly createShell: (standardInput?: string) => Shell;
}

export const connectToFile: ShellIo['connect'] = async environment => {
  const opened = await openConnection({
    environment,
    name: 'crm',
    loadWriteContext: async () => ({ validate: () => [] }),
  });
  assert.ok(opened.ok);
  return opened.connection;
};

/** Creates shells that work on a new CIB file with an empty configuration. */
export function createBench(
  context: TestContext,
  { environment = {}, ...io }: Partial<ShellIo> = {},
): ShellBench {
  const folder = mkdtempSync(join(tmpdir(), 'crm-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'cib.xml');
  writeFileSync(file, formatXml(emptyCib({ schema: 'pacemaker-3.9' }), { pretty: true }));
  const { session, takeOutput, takeErrors } = createTestSession(async () => ({
    status: 255,
    output: '',
    errors: 'no other host',
  }));
  const createShell = (standardInput = '') =>
    new Shell(
      new Session(
        {
          ...session.io,
          environment: { CIB_file: file, CIB_shadow_dir: folder, HOME: folder, ...environment },
          connect: connectToFile,
          readStandardInput: async () => ({ ok: true, text: standardInput }),
          ...io,
        },
        { ...DEFAULT_OPTIONS },
      ),
    );
  return {
    file,
    createShell,
    takeOutput,
    takeErrors,
    crm: async (...words) => {
      const shell = createShell();
      shell.session.isSingleCommand = true;
      return (await shell.executeWords(words)) && shell.leaveAllLevels();
    },
  };
}
