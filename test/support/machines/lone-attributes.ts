/** For tests of the attribute manager: one node, whose messages the test delivers. */
import { Random } from '../../../src/core/base/random.ts';
import { instant } from '../../../src/core/base/time.ts';
import * as attributes from '../../../src/core/daemons/attributes/attributes.ts';
import { nodeId, nodeName } from '../../../src/core/model/names.ts';
import { element } from '../../../src/core/xml/element.ts';
import { TEST_HOST } from './host-properties.ts';

const member = (name: string) => ({ id: nodeId(name), name: nodeName(name) });

export const createCib = (...pairs) =>
  element('cib', {}, [
    element('status', {}, [
      element('node_state', { id: 'a', uname: 'a' }, [
        element('transient_attributes', { id: 'a' }, [element('instance_attributes', { id: 'set' }, pairs)]),
      ]),
    ]),
  ]);

export const update = (name: string, node = 'a') => ({
  kind: 'update',
  operation: 'update',
  names: { name },
  node,
  value: '1',
});

/** The attribute manager of the node a, which starts alone. */
export class LoneAttributes {
  state = attributes.initial;
  now = 0;
  effects = [];

  constructor(saved = []) {
    this.feed({ kind: 'started', attributes: saved, problems: [] });
  }

  feed(event): void {
    const env = { now: instant(this.now), node: member('a'), random: new Random(1), host: TEST_HOST };
    const [state, effects] = attributes.step(this.state, event, env);
    this.state = state;
    this.effects.push(...effects);
  }

  join(members: string, peers = members, quorate = true): this {
    const membership = { members: members.split(' ').map(member), peers: peers.split(' ') };
    this.feed({ kind: 'membership', ...membership, quorate, configuredNodes: [] });
    return this;
  }

  agree(): this {
    this.feed({ kind: 'cib-changed', after: createCib() });
    this.feed({ kind: 'cib-agreed', agreed: true });
    return this;
  }

  receive(body, from = 'a'): void {
    this.feed({ kind: 'message', from, body });
  }

  /** Removes and returns the effects of a kind. */
  take(kind: string) {
    const taken = this.effects.filter(effect => effect.kind === kind);
    this.effects = this.effects.filter(effect => effect.kind !== kind);
    return taken;
  }

  advanceTo(time: number): void {
    for (let next = attributes.deadline(this.state); next <= time; next = attributes.deadline(this.state)) {
      this.now = next;
      this.feed({ kind: 'tick' });
    }
    this.now = time;
  }

  read(name: string, node = 'a') {
    return this.state.table.get(name)?.values.get(node);
  }
}
