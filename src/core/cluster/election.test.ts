import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { instant, milliseconds, seconds } from '../base/time.ts';
import { type NodeName, nodeName } from '../model/names.ts';
import * as election from './election.ts';

/** Nodes that elect a DC over a network with total order; a node receives its own votes, too. */
class Bench {
  readonly states = new Map<NodeName, election.State>();
  readonly winners: NodeName[] = [];
  readonly messages: { readonly from: NodeName; readonly effect: election.Effect }[] = [];
  readonly uptimes: ReadonlyMap<NodeName, number>;
  readonly features: ReadonlyMap<NodeName, string>;
  readonly declining: ReadonlySet<string>;
  readonly silent = new Set<NodeName>();
  now = 0;

  constructor(nodes: readonly { name: string; uptime: number; features?: string; declines?: boolean }[]) {
    this.declining = new Set(nodes.filter(({ declines }) => declines).map(({ name }) => name));
    this.uptimes = new Map(nodes.map(({ name, uptime }) => [nodeName(name), uptime]));
    this.features = new Map(nodes.map(({ name, features }) => [nodeName(name), features ?? '3.16.1']));
    for (const name of this.uptimes.keys()) this.states.set(name, election.initial);
  }

  feed(name: NodeName, event: election.Event): void {
    if (this.silent.has(name)) return;
    const env: election.Env = {
      now: instant(this.now),
      self: name,
      credentials: {
        featureSet: this.features.get(name) ?? '',
        uptime: milliseconds((this.uptimes.get(name) ?? 0) + this.now),
        declines: this.declining.has(name),
      },
      peers: new Set(this.states.keys()),
      timeout: seconds(120),
    };
    const [state, effects] = election.step(this.states.get(name) ?? election.initial, event, env);
    this.states.set(name, state);
    for (const effect of effects) {
      if (effect.kind === 'won') this.winners.push(name);
      else this.messages.push({ from: name, effect });
    }
  }

  /** Delivers all messages, each some time after the previous one. */
  settle(): void {
    for (let count = 0; ; count += 1) {
      const sent = this.messages.shift();
      if (sent === undefined) return;
      assert.ok(count < 1000, 'the election ends');
      this.now += 130;
      const { from, effect } = sent;
      for (const name of this.states.keys()) {
        if (effect.kind === 'vote') this.feed(name, { ...effect, from });
        else if (effect.kind === 'no-vote' && effect.to === name) {
          this.feed(name, { kind: 'no-vote', from, owner: name, round: effect.round });
        }
      }
    }
  }
}

const cases = [
  {
    title: 'the longest uptime wins',
    nodes: [
      { name: 'a', uptime: 1000 },
      { name: 'b', uptime: 9000 },
      { name: 'c', uptime: 4000 },
    ],
    winner: 'b',
  },
  {
    title: 'among equals the first name wins',
    nodes: [
      { name: 'b', uptime: 5100 },
      { name: 'a', uptime: 5000 },
    ],
    winner: 'a',
  },
  {
    title: 'the oldest feature set wins over any uptime',
    nodes: [
      { name: 'a', uptime: 90_000, features: '3.16.1' },
      { name: 'b', uptime: 1000, features: '3.9.0' },
    ],
    winner: 'b',
  },
  {
    title: 'a node that declines loses, also with the oldest feature set and the longest uptime',
    nodes: [
      { name: 'a', uptime: 90_000, features: '3.9.0', declines: true },
      { name: 'b', uptime: 1000, features: '3.16.1' },
    ],
    winner: 'b',
  },
  {
    title: 'among nodes that decline, the feature set does not count',
    nodes: [
      { name: 'a', uptime: 1000, features: '3.16.1', declines: true },
      { name: 'b', uptime: 90_000, features: '999.0.0', declines: true },
    ],
    winner: 'b',
  },
  { title: 'a node alone wins at once', nodes: [{ name: 'a', uptime: 0 }], winner: 'a' },
];

for (const { title, nodes, winner } of cases) {
  test(title, () => {
    for (const { name } of nodes) {
      const bench = new Bench(nodes);
      bench.feed(nodeName(name), { kind: 'begin' });
      bench.settle();
      assert.deepEqual(bench.winners, [winner], `started by ${name}`);
    }
  });
}

test('exactly one candidate wins, for any uptimes and any nodes that start the election', () => {
  const node = fc.record({ uptime: fc.integer({ min: 0, max: 3000 }), begins: fc.boolean() });
  fc.assert(
    fc.property(fc.array(node, { minLength: 1, maxLength: 7 }), properties => {
      const nodes = properties.map((node, index) => ({ ...node, name: `n${index}` }));
      const bench = new Bench(nodes);
      for (const { name, begins } of nodes) {
        if (begins || name === 'n0') bench.feed(nodeName(name), { kind: 'begin' });
      }
      bench.settle();
      assert.equal(bench.winners.length, 1);
    }),
  );
});

test('an unresponsive peer delays the result until the time-out of the election', () => {
  const bench = new Bench([
    { name: 'a', uptime: 0 },
    { name: 'b', uptime: 0 },
  ]);
  bench.silent.add(nodeName('b'));
  bench.feed(nodeName('a'), { kind: 'begin' });
  bench.settle();
  assert.deepEqual(bench.winners, []);
  bench.now = 120_000;
  bench.feed(nodeName('a'), { kind: 'tick' });
  assert.deepEqual(bench.winners, ['a']);
});

const createPair = (): Bench =>
  new Bench([
    { name: 'a', uptime: 9000 },
    { name: 'b', uptime: 0 },
  ]);
const [a, b] = [nodeName('a'), nodeName('b')];

test('a node that conceded to a lost candidate votes again when the election times out', () => {
  const bench = createPair();
  bench.feed(a, { kind: 'begin' });
  bench.silent.add(a);
  bench.settle();
  bench.now = 300_000;
  bench.messages.length = 0;
  bench.feed(b, { kind: 'tick' });
  assert.deepEqual(
    bench.messages.map(({ from, effect }) => `${from} ${effect.kind}`),
    ['b vote'],
  );
});

test('when the peers change, a candidate starts a round in which earlier concessions do not count', () => {
  const bench = createPair();
  bench.feed(a, { kind: 'begin' });
  bench.feed(a, { kind: 'peers' });
  assert.deepEqual(
    bench.messages.map(({ effect }) => effect.kind === 'vote' && effect.round),
    [1, 2],
  );
  bench.feed(a, { kind: 'no-vote', from: b, owner: a, round: 1 });
  assert.deepEqual(bench.winners, []);
  bench.feed(a, { kind: 'no-vote', from: b, owner: a, round: 2 });
  assert.deepEqual(bench.winners, ['a']);
});

test('feature sets compare by number', () => {
  assert.ok(election.compareFeatureSets('3.9.0', '3.16.1') < 0);
  assert.equal(election.compareFeatureSets('3.16', '3.16.0'), 0);
});
