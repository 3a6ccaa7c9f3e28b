/** The agent's readings of the cluster, and its reports to it. */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { listSourceAddresses, queryCorosync } from '../../../agents/addresses.ts';
import { nameAttributes } from '../../../core/mariadb/attributes.ts';
import type { Report, View } from '../../../core/mariadb/report.ts';
import {
  advanceMark,
  findPrimary as findSharedPrimary,
  type PlacedReport,
} from '../../../core/replication/decision.ts';
import type { Mark } from '../../../core/replication/position.ts';
import { readRecord } from '../../../core/replication/record.ts';
import type { XmlElement } from '../../../core/xml/element.ts';
import { isDiskFull } from '../data-folder.ts';
import { readSideFile, writeSideFile } from '../side-files.ts';
import { remember } from './cache.ts';
import type { Context } from './context.ts';

/** It is read before the local server, which therefore has all transactions that the marks of its peers expect of it. */
export interface Reading extends Omit<View, 'local'> {
  readonly properties: XmlElement;
}

export type Primary = Report & PlacedReport;

/** A link of Corosync can change under a running server. */
const ADDRESS_SECONDS = 60;

export async function readCluster({ cluster, resource }: Context): Promise<Reading> {
  const { properties, peers, absent } = await cluster.read<Report>();
  return { properties, peers, absent, record: readRecord(properties, resource) };
}

export const findPrimary = (reading: Reading): Primary | undefined => findSharedPrimary(reading);

/** Each change makes the replicas connect again, so a silent Corosync changes nothing. */
export const findOwnAddress = (context: Context): Promise<string> =>
  remember(
    context,
    { name: 'address', seconds: ADDRESS_SECONDS },
    last => queryCorosync(context.node) ?? last ?? context.node,
  );

/** A host with several networks connects from the source address of its route, which can differ from its own address. */
function findSources(context: Context, address: string, { peers }: Reading): Promise<readonly string[]> {
  const hosts = peers.flatMap(peer => peer.address?.host ?? []).toSorted();
  const validity = { name: 'sources', seconds: ADDRESS_SECONDS, key: [address, ...hosts].join() } as const;

  return remember(context, validity, async () => {
    const routed = await Promise.all(hosts.map(host => listSourceAddresses(host).catch(() => [])));
    return [...new Set([...(isIP(address) === 0 ? [] : [address]), ...routed.flat()])].toSorted();
  });
}

/** The part of a report that needs no answer of the server. */
export async function createReport(
  context: Context,
  reading: Reading,
  { state, port = 0 }: { readonly state: Report['state']; readonly port?: number },
): Promise<Report> {
  const { instance, node } = context;
  const host = await findOwnAddress(context);
  return {
    node,
    state,
    mark: readSideFile(instance, 'mark'),
    hasRoom: !isDiskFull(instance),
    address: { host, port },
    sources: await findSources(context, host, reading),
  };
}

/** Each later primary must hold `confirmed`. */
export function moveMark({ instance }: Context, report: Report, confirmed: Mark | undefined): Report {
  const mark = advanceMark(report, confirmed);
  if (mark === undefined || mark === report.mark || !report.hasRoom) return report;
  writeSideFile(instance, 'mark', mark);
  return { ...report, mark };
}

interface Publication {
  readonly report?: Report;
  readonly state?: string;
  readonly score?: string;
  readonly unsafeObjects?: string | undefined;
}

/** Sends the values that have changed. The score is last, because it can cause a promotion. */
export async function publish(
  { cluster, resource, instance }: Context,
  publication: Publication,
): Promise<void> {
  const names = nameAttributes(resource);
  const { report, state, score } = publication;

  if (report !== undefined) {
    await cluster.publish(names.report, JSON.stringify(report));
    const folder = readSideFile(instance, 'kept')?.folder;
    await cluster.publish(names.kept, folder !== undefined && existsSync(folder) ? folder : undefined);
  }
  if (state !== undefined) await cluster.publish(names.state, state);
  if ('unsafeObjects' in publication) await cluster.publish(names.unsafeObjects, publication.unsafeObjects);
  if (score !== undefined) await cluster.publish(names.score, score);
}
