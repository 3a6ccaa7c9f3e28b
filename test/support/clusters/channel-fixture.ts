/** A small cluster whose node `a` holds the connections of remote nodes: tests send the messages of tools on them. */
import assert from 'node:assert/strict';
import type { ExecutorEvent } from '../../../src/core/daemons/contract.ts';
import type { ChannelInput, ChannelOutput } from '../../../src/core/messages/remote.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';
import { Bench } from './controller-fixture.ts';

export class ChannelBench extends Bench {
  readonly outputs: ChannelOutput[] = [];
  #lastId = 0;

  override observeExecutor = (event: ExecutorEvent, step: () => void): void => {
    if (event.kind === 'request' && event.request.kind === 'channel')
      this.outputs.push(event.request.message);
    else step();
  };

  receive(message: ChannelInput, node = 'far'): void {
    this.stepSupervisor(this.node('a'), {
      kind: 'executor-reply',
      reply: { kind: 'channel', node, message },
    });
  }

  /** Opens a channel of the node `far`, and returns its id. */
  open(service: string): string {
    this.#lastId += 1;
    const channel = `channel-${this.#lastId}`;
    this.receive({ kind: 'new', channel, service });
    return channel;
  }

  /** Returns the id of the message. */
  send(channel: string, xml: string, { waits = true } = {}): number {
    const parsed = parseXml(xml);
    assert.ok(parsed.ok, xml);
    this.#lastId += 1;
    const id = this.#lastId;
    this.receive({
      kind: 'request',
      channel,
      id,
      flags: waits ? 0x300 : 0x100,
      user: 'root',
      body: parsed.root,
    });
    return id;
  }

  /** Runs the cluster, and returns the new outputs as `KIND XML`. */
  takeOutputs(): string[] {
    this.run(500);
    return this.outputs
      .splice(0)
      .map(output => (output.kind === 'destroy' ? 'destroy' : `${output.kind} ${formatXml(output.body)}`));
  }

  /** Sends one message on a new channel, and returns all outputs, a line each. */
  call(service: string, xml: string): string {
    this.send(this.open(service), xml);
    return this.takeOutputs().join('\n');
  }
}
