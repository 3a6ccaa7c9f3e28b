/** Reads the relay log of a replica, and tells the torn end of a file from damage before that end. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { runAs } from '../../../agents/account.ts';
import type { Gtid } from '../../../core/mariadb/gtid.ts';
import { type Backlog, type Scan, scanEvent } from '../../../core/mariadb/relay-log.ts';
import { type Client, quote, Refusal } from '../client.ts';
import type { Instance } from '../instance.ts';
import { listRelayFiles } from './server-process.ts';

/** A log begins with four bytes that name its format. */
export const FIRST_OFFSET = 4;

const UNREADABLE_EVENT = 1220;

const HEADER_BYTES = 19;
/** The place of an event's length in its header. */
const LENGTH_OFFSET = 9;
const CHECKSUM_BYTES = 4;
/** The first event of each transaction is shorter, and so is the commit. */
const SHORT_EVENT_BYTES = 256;

interface EventRow {
  readonly Pos: number;
  readonly Event_type: string;
  readonly Info: string | null;
}

export interface RelayLog {
  readonly backlog?: Backlog | undefined;
  /** This file has an unreadable event before others, so confirmed commits can be hidden in it. */
  readonly damagedFile?: string;
}

function isShortEvent(bytes: Buffer, offset: number): boolean {
  const length = bytes.readUInt32LE(offset + LENGTH_OFFSET);
  const isPossible = length >= HEADER_BYTES + CHECKSUM_BYTES && length <= SHORT_EVENT_BYTES;
  if (!isPossible || offset + length > bytes.length) return false;

  const checksumOffset = offset + length - CHECKSUM_BYTES;
  return crc32(bytes.subarray(offset, checksumOffset)) === bytes.readUInt32LE(checksumOffset);
}

/** The server cannot read beyond a damaged event, so this tries each byte as the beginning of another one. */
function hasEventAfter({ account, data }: Instance, file: string, lastOffset: number): boolean {
  const bytes = runAs(account, () => readFileSync(join(data, file)));
  for (let offset = lastOffset + 1; offset + HEADER_BYTES <= bytes.length; offset += 1)
    if (isShortEvent(bytes, offset)) return true;
  return false;
}

/** `state` has the transactions that the replica has applied. */
export async function readRelayLog(
  instance: Instance,
  client: Client,
  state: readonly Gtid[],
): Promise<RelayLog> {
  let scan: Scan = {};

  for (const file of listRelayFiles(instance)) {
    let lastOffset = 0;
    try {
      await client.forEachRow<EventRow>(`SHOW RELAYLOG EVENTS IN ${quote(file)}`, row => {
        lastOffset = row.Pos;
        scan = scanEvent(scan, { file, offset: row.Pos, type: row.Event_type, info: row.Info ?? '' }, state);
      });
    } catch (error) {
      const isUnreadable = error instanceof Refusal && error.errno === UNREADABLE_EVENT;
      if (!isUnreadable) throw error;
    }

    // A power cut can leave half an event, which the server has neither synced nor confirmed. But it syncs each event before the next.
    if (hasEventAfter(instance, file, lastOffset)) return { damagedFile: file };
  }

  return { backlog: scan.backlog };
}
