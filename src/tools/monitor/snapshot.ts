/** Reads the data for one display of `crm_mon`: the CIB and the fencing history. */

import type { Connection } from '../../client/connection.ts';
import { type OpenResult, openConnection } from '../../client/open.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { type Failure, isExpectedFailure } from '../../core/base/failure.ts';
import type { ClientRequest } from '../../core/messages/client.ts';
import { readStalledNode } from '../../core/messages/stalled-node.ts';
import { type DaemonState, readDaemonState } from '../../core/report/status/daemon-state.ts';
import { type FencingEvent, readFencingHistory } from '../../core/report/status/fencing-history.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readXmlFile } from '../../system/input-file.ts';
import { type Invocation, type Report, ToolError } from '../shared/tool.ts';

export interface Snapshot {
  readonly cib: XmlElement;
  readonly fencing: readonly FencingEvent[];
  /** Whether the data is from a running cluster, not from a CIB file. */
  readonly isLive: boolean;
  readonly daemonState?: DaemonState | undefined;
  /** See `Viewpoint`. */
  readonly stalledNode?: string | undefined;
}

export interface SnapshotSource {
  readonly read: () => Promise<Snapshot | undefined>;
  readonly onChange: (listener: () => void) => void;
  readonly onClose: (listener: () => void) => void;
  readonly close: () => void;
}

/** Returns `undefined` if the query of the CIB is refused. */
export async function requestSnapshot(
  connection: Connection,
  { isLive }: Pick<Snapshot, 'isLive'>,
): Promise<Snapshot | undefined> {
  const requestOutput = async (request: ClientRequest) => {
    const reply = await connection.request(request);
    return reply.ok ? reply.output : undefined;
  };
  const [cib, history, controller] = await Promise.all([
    requestOutput({ kind: 'cib', operation: 'query', local: true }),
    isLive ? requestOutput({ kind: 'fencer', operation: 'history' }) : undefined,
    isLive ? requestOutput({ kind: 'controller', operation: 'who-am-i' }) : undefined,
  ]);

  if (cib === undefined) return undefined;
  const daemonState = isLive ? readDaemonState(controller) : undefined;
  return {
    cib,
    fencing: readFencingHistory(history),
    isLive,
    daemonState,
    stalledNode: readStalledNode(controller),
  };
}

/** Connects to the cluster, or opens the file in `CIB_file`. */
export async function openSnapshotSource(
  invocation: Invocation,
  { failsDuringRestart = false } = {},
): Promise<SnapshotSource | Failure> {
  const opened: OpenResult =
    invocation.connection === undefined
      ? await openConnection({
          environment: invocation.environment,
          name: 'crm_mon',
          failsDuringRestart,
          loadWriteContext: async () => ({ validate: () => [] }),
        })
      : { ok: true, connection: invocation.connection, target: 'cluster' };
  if (!opened.ok) return opened;
  const { connection, target } = opened;
  return {
    read: () => requestSnapshot(connection, { isLive: target === 'cluster' }),
    onChange: listener => {
      connection.onNotification(listener);
      void connection.request({ kind: 'subscribe', topics: ['cib', 'fencing', 'membership'] });
    },
    onClose: connection.onClose,
    close: connection.close,
  };
}

/** Reads one snapshot from the cluster, or from a CIB file if `path` is given. */
export async function readSnapshot(
  path: string | undefined,
  report: Report,
  invocation: Invocation,
): Promise<Snapshot> {
  if (path !== undefined) return readCibFile(path);
  const source = await openSnapshotSource(invocation);
  if (isExpectedFailure(source)) {
    report.log(`crm_mon: ${source.message}`);
    report.error('error: Could not connect to launcher: Connection refused', { bare: true });
    throw new ToolError('disconnected', 'Connection to cluster failed: Connection refused');
  }
  try {
    const snapshot = await source.read();
    if (snapshot === undefined) throw new ToolError('disconnected', 'Could not connect to the CIB');
    return snapshot;
  } finally {
    source.close();
  }
}

function readCibFile(path: string): Snapshot {
  const parsed = readXmlFile(path);
  if (!parsed.ok && parsed.code !== undefined) throw new ToolError('no-input', `Could not read ${path}`);
  if (!parsed.ok) throw new ToolError('bad-data', formatInputProblem(path, parsed));
  return { cib: parsed.root, fencing: [], isLive: false };
}
