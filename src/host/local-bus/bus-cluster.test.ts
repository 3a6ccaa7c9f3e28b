import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { PROTOCOL } from '../../core/cluster/protocol.ts';
import { encodeMessage } from '../../core/messages/json.ts';
import { formatPeerMessage, parsePeerMessage } from '../../core/messages/peer-codec.ts';
import { nodeId, nodeName } from '../../core/model/names.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { waitForLocalBus } from './bus-cluster.ts';
import { Hub } from './hub.ts';

const node = { id: nodeId('1'), name: nodeName('a') };
const createHub = () =>
  new Hub({ quorum: { nodes: [node] }, peerTimeout: 5000, reconnectTime: 0, log: () => undefined });

for (const [hubKind, answer, reason] of [
  ['older', 'members {"members":[],"peers":[],"quorate":true,"expectedVotes":3}', /from another release/],
  ['newer', 'version 99', /version 99 of the format "local bus" is from a newer release/],
  ['refusing', 'refused too old', /has refused this node: too old/],
] as const) {
  test(`a node logs why it cannot use a hub that is ${hubKind}, and waits for the next hub`, () =>
    withTemporaryFolder(async folder => {
      const socket = join(folder, 'bus.socket');
      let connections = 0;
      const server = createServer(client => {
        connections += 1;
        client.resume().write(`${answer}\n`);
      }).listen(socket);
      await once(server, 'listening');
      const messages: string[] = [];
      const waiting = waitForLocalBus({ node, socket }, (_, message) => messages.push(message));
      while (messages.length === 0) await wait(5);
      assert.equal(await Promise.race([waiting, wait(500, 'still waiting')]), 'still waiting');
      assert.equal(connections, 1);
      assert.equal(messages.length, 1);
      assert.match(messages[0] ?? '', reason);
      server.close();
      const hub = createHub();
      await hub.listen(socket);
      const { promise, resolve } = Promise.withResolvers<{ peers: readonly string[] }>();
      const layer = (await waiting).join({ membership: resolve, message: () => undefined });
      const { peers } = await promise;
      layer.close();
      hub.close();
      assert.deepEqual(peers, ['a']);
      assert.equal(messages.at(-1), 'connected to the local bus');
    }));
}

test('the hub refuses a node of a newer version, with the reason', () =>
  withTemporaryFolder(async folder => {
    const hub = createHub();
    await hub.listen(join(folder, 'bus.socket'));
    const socket = connect(join(folder, 'bus.socket'));
    socket.write(`join ${JSON.stringify({ version: 99, node, role: 'peer' })}\n`);
    const answer = await text(socket);
    hub.close();
    assert.match(answer, /^refused version 99 of the format "local bus"/);
  }));

for (const [form, format] of [
  ['XML', formatPeerMessage],
  ['JSON', encodeMessage],
] as const) {
  test(`the bus carries a message in ${form}, and the protocol of its sender`, () =>
    withTemporaryFolder(async folder => {
      const socket = join(folder, 'bus.socket');
      const hub = createHub();
      await hub.listen(socket);
      const arrival = Promise.withResolvers<string>();
      const ignore = () => undefined;
      const receiver = (await waitForLocalBus({ node, socket }, ignore)).join({
        membership: ignore,
        message: (_, payload) => arrival.resolve(payload),
      });
      const otherNode = { id: nodeId('2'), name: nodeName('b') };
      const otherCluster = await waitForLocalBus({ node: otherNode, socket }, ignore);
      const sender = otherCluster.join({ membership: ignore, message: ignore });

      const message = { to: 'cib', body: { kind: 'round', round: 'two\nlines' } } as const;
      sender.send(node.name, format(message));
      const payload = await arrival.promise;
      for (const part of [sender, receiver, hub]) part.close();

      assert.deepEqual(parsePeerMessage(payload), { ok: true, message });
      assert.equal(receiver.protocolOf(otherNode.name), PROTOCOL.version);
    }));
}
