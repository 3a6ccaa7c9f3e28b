import type { ClientReply } from '../core/messages/client.ts';
import { attribute } from '../core/xml/element.ts';

const QUERY = { kind: 'controller', operation: 'quorum' } as const;

export interface QuorumClient {
  readonly request: (request: typeof QUERY) => Promise<ClientReply>;
}

/** False for a CIB file, and for a node that does not answer. */
export async function lacksQuorum(client: QuorumClient): Promise<boolean> {
  const reply = await client.request(QUERY);
  return reply.ok && reply.output !== undefined && attribute(reply.output, 'quorate') === 'false';
}
