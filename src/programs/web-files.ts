/** The logs and the report of this host, for `pacemaker-web`. They are read with the account of the server. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodePaths } from '../core/model/node-paths.ts';
import { findCommandFolder } from '../system/project-folder.ts';
import { describeFailure, quoteForShell } from '../system/ssh/host-command.ts';
import { runCommand } from '../system/ssh/run-command.ts';
import { createCollectScript } from '../tools/report/collect-script.ts';
import { unpackNode } from '../tools/report/write-report.ts';
import { readLogFiles } from '../web/log-files.ts';
import type { NodeFiles, TimeSpan } from '../web/services.ts';

export function createNodeFiles(paths: NodePaths): NodeFiles {
  let isCollecting = false;
  return {
    readLog: span => readLogFiles(paths.logFolder, span),
    collectReport: async (node, span) => {
      if (isCollecting) throw new Error('another report is being collected');
      isCollecting = true;
      return collectReport(node, span, paths).finally(() => {
        isCollecting = false;
      });
    },
  };
}

async function collectReport(
  node: string,
  span: TimeSpan,
  paths: NodePaths,
): Promise<Uint8Array<ArrayBuffer>> {
  const script = createCollectScript({ node, ...span, paths, logFiles: [], logPatterns: [] });
  const collected = await runCommand({
    script: `PATH=${quoteForShell(findCommandFolder())}:$PATH\n${script}`,
  });
  const folder = await mkdtemp(join(tmpdir(), 'crm-report-'));
  try {
    const reason = await unpackNode(folder, collected);
    if (reason !== undefined) throw new Error(reason);
    const packed = await runCommand({
      script: `cd ${quoteForShell(folder)} && tar -czf .archive -- ${quoteForShell(node)}`,
    });
    if (packed.status !== 0) throw new Error(describeFailure(packed));
    return new Uint8Array(await readFile(join(folder, '.archive')));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
