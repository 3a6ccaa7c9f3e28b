/** The conditions and the means for the tools that compute the status of the cluster inside `pacemakerd`. */
import type { ClusterStatus, ClusterStatusInput } from '../core/status/cluster-status.ts';
import { hasManyInstances } from '../core/status/many-instances.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { withAttribute, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { estimateLength } from '../core/xml/length.ts';
import type { LocalClient } from '../host/ipc/client-listener.ts';
import type { Command } from '../host/ipc/command-listener.ts';
import { localNow } from '../system/clock.ts';
import type { DaemonServices } from '../tools/shared/tool.ts';
import { waitForFirstTurn, waitForNextTurn } from './query-turns.ts';

/** Longer than the usual interval of a monitor. */
const KEEP_HISTORIES_MS = 65_000;

/** The CIB of about 200 resources on three nodes. For it, the longest step of a command takes about 20 ms. */
const SMALL_CIB_LENGTH = 512 * 1024;

/** Rules and printed times depend on the zone. Node.js keeps that of its start, also if the host gets another one. */
export const sharesTimeZone = ({ TZ, zone_offset: offset }: Command['environment']): boolean =>
  TZ === process.env.TZ && Number(offset) === localNow().zoneOffset;

/** Returns `undefined` if the query has to run in a process of its own, or if its caller has ended. */
export async function prepareQuery(
  command: Command,
  client: LocalClient,
  { needsSmallCib }: { readonly needsSmallCib: boolean },
): Promise<DaemonServices | undefined> {
  const isWanted = await waitForFirstTurn(command);
  if (!isWanted) return undefined;

  const { ok, output: cib } = await client.request({ kind: 'cib', operation: 'query', local: true });
  if (!ok || cib === undefined || hasManyInstances(cib)) return undefined;
  if (needsSmallCib && estimateLength(cib) > SMALL_CIB_LENGTH) return undefined;

  const { piped_cib: text } = command.environment;
  const cibFile = text === undefined ? undefined : recognizeCopy(cib, text);
  if (text !== undefined && cibFile === undefined) return undefined;
  return { readStatus, pause: () => waitForNextTurn(command), cibFile };
}

/** The agents galera and redis pipe the output of `cibadmin -Q` to `crm_mon`, without its schema. The daemon evaluates no other file. */
function recognizeCopy(cib: XmlElement, text: string): XmlElement | undefined {
  const copy = withAttribute(cib, 'validate-with', 'none');
  return estimateLength(copy) <= text.length && formatXml(copy, { pretty: true }) === text ? copy : undefined;
}

let previousHistories: ClusterStatusInput['previousHistories'];
let expiry: NodeJS.Timeout | undefined;

/** A history is reused only for the very same element, so a user gets none that an ACL has removed from the CIB. */
function readStatus(input: ClusterStatusInput): ClusterStatus {
  const status = readClusterStatus({ ...input, previousHistories });
  previousHistories = status.nodeHistories;
  clearTimeout(expiry);
  expiry = setTimeout(() => {
    previousHistories = undefined;
  }, KEEP_HISTORIES_MS).unref();
  return status;
}
