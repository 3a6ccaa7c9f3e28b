/** The logs and the report of this host, for `pacemaker-web`. They are read with the account of the server. */
import type { NodePaths } from '../core/model/node-paths.ts';
import { findCommandFolder } from '../system/project-folder.ts';
import { describeFailure, quoteForShell } from '../system/ssh/host-command.ts';
import { runCommand } from '../system/ssh/run-command.ts';
import { createCollectScript } from '../tools/report/collect-script.ts';
import { readLogFiles } from '../web/log-files.ts';
import type { NodeFiles } from '../web/services.ts';

export function createNodeFiles(paths: NodePaths): NodeFiles {
  let isCollecting = false;
  return {
    readLog: span => readLogFiles(paths.logFolder, span),
    collectReport: async (node, span) => {
      if (isCollecting) throw new Error('another report is being collected');
      isCollecting = true;
      const options = { node, ...span, paths, logFiles: [], maskedNames: [], logPatterns: [] };
      const result = await runCommand({
        script: `PATH=${quoteForShell(findCommandFolder())}:$PATH\n${createCollectScript(options)}`,
      });
      isCollecting = false;
      if (result.status !== 0) throw new Error(describeFailure(result));
      return new Uint8Array(Buffer.from(result.output, 'base64'));
    },
  };
}
