/** Admits the standbys to the primary. */

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { prependDurably, readText } from '../agents/files.ts';
import { describeError } from '../core/base/failure.ts';
import type { Address } from '../core/replication/decision.ts';
import { writeSideFile } from './data-folder.ts';
import { includeRoleFile } from './hand-start.ts';
import type { Instance } from './instance.ts';
import { ProgramTimeout, readConfigured, runProgram } from './programs.ts';
import { PSQL } from './queries.ts';
import { reloadServer } from './server.ts';
import { formatSource, REPLICATION_ROLE } from './settings.ts';

export interface Access {
  readonly password: string;
  readonly address: string;
  readonly peers: readonly string[];
}

function formatPeer(peer: string): string {
  switch (isIP(peer)) {
    case 4:
      return `${peer}/32`;
    case 6:
      return `${peer}/128`;
    default:
      return peer;
  }
}

export function grantAccess(instance: Instance, { password, address, peers }: Access): void {
  writeSideFile(instance, 'pgpass', `*:*:*:${REPLICATION_ROLE}:${password}\n`);
  // `own-address.ts` falls back on this address.
  writeSideFile(instance, 'address', `${address}\n`);
  includeRoleFile(instance);
  const hasSettings = existsSync(join(instance.configuration, 'postgresql.conf'));
  const hasServer = hasSettings && existsSync(join(instance.data, 'PG_VERSION'));
  const path = hasServer ? readConfigured(instance, 'hba_file') : join(instance.configuration, 'pg_hba.conf');
  const text = readText(path, 'latin1');
  // In the upstream layout, the file arrives with the copy.
  if (text === undefined) return;
  const lines = peers
    .map(peer => `host replication,postgres ${REPLICATION_ROLE} ${formatPeer(peer)} scram-sha-256\n`)
    .filter(line => !`\n${text}`.includes(`\n${line}`));
  if (lines.length === 0) return;
  // The first matching line counts.
  prependDurably(path, lines.join(''));
  reloadServer(instance);
}

/** Connects as a standby does. Returns the server's refusal, or the error of the network. */
export function findRefusal(instance: Instance, primary: Address, timeoutMs = 20_000): string | undefined {
  const connection = `${formatSource(instance, primary, 'pacemaker check')} replication=true connect_timeout=10`;
  try {
    runProgram(instance, [...PSQL, connection], { input: 'IDENTIFY_SYSTEM;', timeoutMs });
    return undefined;
  } catch (error) {
    if (error instanceof ProgramTimeout) return `no answer within ${timeoutMs / 1000} s`;
    return describeError(error).replace('psql: error: ', '');
  }
}
