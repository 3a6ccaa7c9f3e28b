/**
 * The shell script that collects the files of one node. It runs on the node itself, and needs none of this project's
 * programs there: a node can run Pacemaker, or nothing at all. Its output is an archive as base64 text, whose files
 * still have their secrets: `unpackNode` masks them.
 */

import type { Instant } from '../../core/base/time.ts';
import type { NodePaths } from '../../core/model/node-paths.ts';
import { formatShellCall } from '../../system/ssh/shell-files.ts';
import { STORED_SECRETS } from './mask.ts';

export interface CollectOptions {
  readonly node: string;
  readonly from: Instant;
  readonly to: Instant;
  readonly paths: NodePaths;
  /** Log files besides those of the cluster. */
  readonly logFiles: readonly string[];
  /** POSIX expressions for lines of the analysis. */
  readonly logPatterns: readonly string[];
  /** Collect only the files that the history of the cluster needs: logs and scheduler inputs. */
  readonly isHistory?: boolean;
  /** Masking the scheduler inputs of a long period takes minutes. */
  readonly omitsInputs?: boolean;
}

const toSeconds = (time: Instant): string => String(Math.floor(time / 1000));

export function createCollectScript(options: CollectOptions): string {
  const { node, from, to, paths, logFiles, logPatterns, isHistory = false } = options;
  const analysis = ['[^a-z](crit|error|emerg|alert): ', ...logPatterns].join('|');
  const script = formatShellCall(
    'tools/report/collect-node.sh',
    ...[
      node,
      toSeconds(from),
      toSeconds(to),
      isHistory ? 'yes' : '',
      options.omitsInputs ? 'yes' : '',
      analysis,
    ],
    ...[
      paths.cibFolder,
      paths.eventFolder,
      paths.schedulerInputFolder,
      paths.logFolder,
      paths.secretFolder,
      STORED_SECRETS,
    ],
    ...logFiles,
  );
  return `${script}\n`;
}
