/** A cluster whose messages pass through their text form. Exceptions, slow steps and invalid messages are problems. */
import type { PeerMessage } from '../../src/core/messages/peer.ts';
import { formatPeerMessage, parsePeerMessage } from '../../src/core/messages/peer-codec.ts';
import { schedule } from '../../src/core/scheduler/schedule.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { SchemaValidator } from '../../src/system/schema/schema-validator.ts';
import { SmallCluster } from '../support/clusters/small-cluster.ts';
import { CONFIGURATION } from './corpus.ts';
import { watch, watchDocument } from './watch.ts';

const validator = new SchemaValidator();

export interface FuzzCluster {
  readonly cluster: SmallCluster;
  /** Messages that the nodes have sent, as their receivers have read them. */
  readonly sentMessages: readonly PeerMessage[];
}

export function createFuzzCluster(problems: string[]): FuzzCluster {
  const parsed = parseXml(CONFIGURATION);
  if (!parsed.ok) throw new Error(parsed.message);
  const cluster = new SmallCluster(['a', 'b', 'c'], parsed.root, (cib, transition, now) => {
    const empty = { id: transition, settings: {}, synapses: [] };
    return watchDocument(problems, cib, () => schedule({ cib, transition, now }).graph) ?? empty;
  });
  const sentMessages: PeerMessage[] = [];
  cluster.validate = cib => validator.check(cib);
  cluster.observe = (event, step) => watch(problems, () => JSON.stringify(event), step);
  cluster.transmit = message => {
    const text = formatPeerMessage(message);
    const decoded = parsePeerMessage(text);
    if (!decoded.ok) {
      problems.push(`a node sent an invalid message: ${decoded.message}: ${text.slice(0, 1000)}`);
      return message;
    }
    sentMessages.push(decoded.message);
    return decoded.message;
  };
  cluster.run(5000);
  return { cluster, sentMessages };
}

/** Returns the first violation of the schema in the CIB of a node. */
export function findSchemaProblem({ nodes }: SmallCluster): string | undefined {
  const cib = nodes[0]?.supervisor?.cib.cib;
  return cib === undefined ? undefined : validator.validate(cib)[0]?.message;
}

/**
 * Returns the exits of nodes, except those that a valid message requires: `stonith_admin --confirm` for a running node,
 * and a join with another feature set.
 */
export function findUnexpectedExits({ log }: SmallCluster): readonly string[] {
  return log.filter(line => /^\w+ (exit|panic): /.test(line) && !REQUIRED_EXIT.test(line));
}

const REQUIRED_EXIT =
  /exit: (this node was fenced$|the DC refused the join: feature set [\d.]+ is incompatible)/;
