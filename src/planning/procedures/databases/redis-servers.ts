/** The terms that the procedures on an existing Redis share. */

import type { ClientRequest } from '../../../core/messages/client.ts';
import {
  createRecordWrite,
  getProperties,
  readRecord,
  type StoreRecord,
} from '../../../core/redis/record.ts';
import type { RedisState } from '../../../core/redis/server-state.ts';
import { act } from '../decision.ts';
import { type DatabaseDecision, type DatabasePast, findPromotedNode, type Request } from './facts.ts';

export interface RedisServer extends RedisState {
  readonly name: string;
  readonly hasData: boolean;
  readonly starters: readonly { readonly isEnabled: boolean }[];
}

/** `src/databases/job.ts` describes them. */
export type RedisStep = 'persist' | 'enrol' | 'mark' | 'stop' | 'follow' | 'replace';

export const findStoreRecord = ({ status, server }: Request): StoreRecord | undefined =>
  readRecord(getProperties(status.cib), server);

/** It fails if the record is no longer that of the request. */
export const createRecordRequest = ({ status, server }: Request, record: StoreRecord): ClientRequest => ({
  kind: 'cib',
  ...createRecordWrite(getProperties(status.cib), server, record),
});

/** All hosts need the same one. That of the primary comes first, because the replicas log in there. */
export function selectSecret(request: Request, servers: readonly RedisServer[]): string | undefined {
  const primary = servers.find(({ name }) => name === findPromotedNode(request));
  return primary?.secret ?? servers.find(({ secret }) => secret !== undefined)?.secret;
}

export function listUnenrolled<Server extends RedisServer>(
  request: Request,
  servers: readonly Server[],
): readonly Server[] {
  const secret = selectSecret(request, servers);
  return servers.filter(
    server =>
      !server.isEnrolled || server.secret !== secret || server.starters.some(({ isEnabled }) => isEnabled),
  );
}

export const hasWritten = ({ attempts }: DatabasePast<unknown>, purpose: string): boolean =>
  attempts.some(({ action }) => action.kind === 'write' && action.purpose === purpose);

export const write = (
  purpose: string,
  request: ClientRequest | undefined,
  text?: string,
): DatabaseDecision<never> => act({ kind: 'write', purpose, request } as const, text);
