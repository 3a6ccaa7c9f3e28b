/**
 * Sends invalid and odd requests and messages to clusters in this process, and reports exceptions, steps of more than a
 * second, messages that the peers cannot read, requests without a reply, CIBs that violate the schema, and growing memory.
 *
 *     node test/fuzz/fuzz.ts --requests 1000000 --messages 200000 --seed 1
 */

import { parseArgs } from 'node:util';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Random } from '../../src/core/base/random.ts';
import { encodeMessage } from '../../src/core/messages/json.ts';
import type { PeerMessage } from '../../src/core/messages/peer.ts';
import { formatPeerMessage, parsePeerMessage } from '../../src/core/messages/peer-codec.ts';
import { parseRequest } from '../../src/host/ipc/client-listener.ts';
import { REQUESTS } from './corpus.ts';
import {
  createFuzzCluster,
  type FuzzCluster,
  findSchemaProblem,
  findUnexpectedExits,
} from './fuzz-cluster.ts';
import { fuzzCommands } from './fuzz-commands.ts';
import { fuzzTransport } from './fuzz-transport.ts';
import { mutateBytes, mutateJson, mutateXml } from './mutation.ts';
import { PendingRequests } from './pending-requests.ts';
import { watch } from './watch.ts';

export interface FuzzOptions {
  readonly requests: number;
  readonly messages: number;
  readonly seed: number;
  readonly log?: (text: string) => void;
}

export interface FuzzResult {
  readonly problems: readonly string[];
  readonly acceptedRequests: number;
  readonly acceptedMessages: number;
}

/** A new cluster starts after this number of inputs, so that a damaged configuration does not hide later faults. */
const INPUTS_PER_CLUSTER = 1000;
const USERS = ['root', 'hacluster', 'sue', 'eve'];

export async function fuzz(options: FuzzOptions): Promise<FuzzResult> {
  const { requests, messages, seed, log = () => undefined } = options;
  const problems: string[] = [];
  const result = { problems, acceptedRequests: 0, acceptedMessages: 0 };
  const random = new Random(seed);
  const heaps: number[] = [];
  const runBatches = (count: number, run: (fuzzed: FuzzCluster, inputs: number) => void): void => {
    for (let done = 0; done < count; done += INPUTS_PER_CLUSTER) {
      run(createFuzzCluster(problems), Math.min(INPUTS_PER_CLUSTER, count - done));
      if (done % 10_000 !== 0 || done === 0) continue;
      const used = measureHeap();
      heaps.push(used);
      log(
        `${done} of ${count}, ${problems.length} problems, ${Math.round(used / 1e6)} MB, ${problems.at(-1) ?? ''}`,
      );
      // One reading can include a large document of the last cluster. A leak is in the next one, too.
      const [heap = used] = heaps;
      if (Math.min(...heaps.slice(-2)) > heap + MAX_GROWTH)
        problems.push(`memory grew from ${heap} to ${used} bytes`);
    }
  };
  runBatches(requests, (fuzzed, inputs) => {
    result.acceptedRequests += sendRequests(fuzzed, inputs, random, problems);
  });
  runBatches(messages, (fuzzed, inputs) => {
    result.acceptedMessages += sendMessages(fuzzed, inputs, random, problems);
  });
  fuzzTransport(messages, random, problems);
  await fuzzCommands(Math.ceil(requests / REQUESTS_PER_COMMAND), random, problems);
  return result;
}

/** A command takes longer than a request. */
const REQUESTS_PER_COMMAND = 100;

const MAX_GROWTH = 50_000_000;

function measureHeap(): number {
  setFlagsFromString('--expose_gc');
  (runInNewContext('gc') as () => void)();
  return getHeapStatistics().used_heap_size;
}

function createRequestLine(random: Random): string {
  const body = structuredClone(random.pick(REQUESTS)) as Record<string, unknown>;
  for (let count = random.below(4); count > 0; count -= 1) mutateJson(body, REQUESTS, random);
  const line = JSON.stringify({ request: 1, body });
  return random.chance(0.05) ? mutateBytes(line, random) : line;
}

function sendRequests({ cluster }: FuzzCluster, count: number, random: Random, problems: string[]): number {
  const pending = new PendingRequests(cluster);
  let accepted = 0;
  for (let i = 0; i < count; i += 1) {
    const line = createRequestLine(random);
    const parsed = watch(
      problems,
      () => line,
      () => parseRequest(line),
    );
    if (parsed?.ok !== true) continue;
    accepted += 1;
    const node = random.pick(cluster.nodes).name;
    pending.restartStoppedNodes();
    if (random.chance(0.1)) cluster.setClientUser(node, random.pick(USERS));
    pending.send(node, parsed.request);
    if (random.chance(0.3)) cluster.run(random.below(50));
  }
  cluster.run(MAX_REPLY_TIME);
  problems.push(...pending.findProblems(), ...findUnexpectedExits(cluster));
  const problem = findSchemaProblem(cluster);
  if (problem !== undefined) problems.push(`the CIB violates the schema: ${problem}`);
  return accepted;
}

/** Longer than the timeouts of all requests. */
const MAX_REPLY_TIME = 200_000;

function createXmlPayload(corpus: readonly PeerMessage[], random: Random): string {
  let xml = JSON.parse(formatPeerMessage(random.pick(corpus))) as string;
  for (let changes = random.below(4); changes > 0; changes -= 1) xml = mutateXml(xml, random);
  return JSON.stringify(xml);
}

function createJsonPayload(corpus: readonly PeerMessage[], random: Random): string {
  const drawMessage = () => JSON.parse(encodeMessage(random.pick(corpus))) as { body: object };
  const message = drawMessage();
  for (let changes = random.below(4); changes > 0; changes -= 1)
    mutateJson(message, [drawMessage().body], random);
  return JSON.stringify(message);
}

function sendMessages(
  { cluster, sentMessages }: FuzzCluster,
  count: number,
  random: Random,
  problems: string[],
): number {
  for (const request of REQUESTS) {
    const parsed = parseRequest(JSON.stringify({ request: 1, body: request }));
    if (parsed.ok) cluster.request('a', parsed.request);
    cluster.run(20);
  }
  let accepted = 0;
  const corpus = [...sentMessages];
  for (let i = 0; i < count; i += 1) {
    const createPayload = random.pick([createXmlPayload, createJsonPayload]);
    const wellFormed = createPayload(corpus, random);
    const payload = random.chance(0.05) ? mutateBytes(wellFormed, random) : wellFormed;
    const parsed = watch(
      problems,
      () => payload,
      () => parsePeerMessage(payload),
    );
    if (parsed?.ok !== true) continue;
    accepted += 1;
    for (const node of cluster.nodes) if (node.supervisor === undefined) cluster.startNode(node.name);
    const from = random.pick(cluster.nodes).name;
    for (const node of cluster.nodes)
      cluster.stepSupervisor(node, { kind: 'message', from, message: parsed.message });
    if (random.chance(0.3)) cluster.run(random.below(50));
  }
  cluster.run(10_000);
  problems.push(...findUnexpectedExits(cluster));
  return accepted;
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      requests: { type: 'string', default: '100000' },
      messages: { type: 'string', default: '20000' },
      seed: { type: 'string', default: '1' },
    },
  });
  const start = performance.now();
  const result = await fuzz({
    requests: Number(values.requests),
    messages: Number(values.messages),
    seed: Number(values.seed),
    log: text => process.stderr.write(`${text}\n`),
  });
  const kinds = Map.groupBy(result.problems, problem => problem.replace(/\d+/g, '0').slice(0, 120));
  for (const examples of kinds.values()) process.stdout.write(`${examples.length} × ${examples[0]}\n\n`);
  const seconds = Math.round((performance.now() - start) / 1000);
  process.stdout.write(
    `${values.requests} requests (${result.acceptedRequests} accepted), ${values.messages} messages ` +
      `(${result.acceptedMessages} accepted), ${result.problems.length} problems, ${seconds} s\n`,
  );
  process.exitCode = result.problems.length === 0 ? 0 : 1;
}
