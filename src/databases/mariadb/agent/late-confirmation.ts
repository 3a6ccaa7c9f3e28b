/**
 * Passes on the confirmation of a new standby for the commits that it had received before.
 *
 * With `strict`, commits wait while there is no standby. A replica receives them by the link that confirms nothing, and its next link
 * begins after them. The primary then sends nothing, because the waiting commits hold up all others. But it takes the begin of a
 * semi-synchronous link by file and position as a confirmation. So the agent opens such a link for the place that the replica has reported.
 */
import type { LogPlace } from '../../../core/mariadb/report.ts';
import { Client } from '../client.ts';
import { drawId } from '../data-folder.ts';
import type { Instance } from '../instance.ts';

const COM_BINLOG_DUMP = 0x12;
/** The server ends the link at the end of its log. */
const DO_NOT_BLOCK = 1;

function formatDumpCommand({ file, offset }: LogPlace): Buffer {
  const fields = Buffer.alloc(11);
  fields.writeUInt8(COM_BINLOG_DUMP, 0);
  fields.writeUInt32LE(offset, 1);
  fields.writeUInt16LE(DO_NOT_BLOCK, 5);
  // The server would end another link with the same id.
  fields.writeUInt32LE(drawId(), 7);
  return Buffer.concat([fields, Buffer.from(file)]);
}

/** The standby must have all transactions up to that place on its disk. */
export async function confirmUpTo(instance: Instance, place: LogPlace): Promise<void> {
  using client = await Client.open(instance);
  await client.query('SET @rpl_semi_sync_slave = 1, @master_binlog_checksum = @@global.binlog_checksum');
  await client.sendCommand(formatDumpCommand(place));
}
