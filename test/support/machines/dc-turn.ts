import { assert } from '../../../src/core/base/assert.ts';
import { Random } from '../../../src/core/base/random.ts';
import { type Instant, instant } from '../../../src/core/base/time.ts';
import { updateState } from '../../../src/core/base/turn.ts';
import { createDcState, type DcState } from '../../../src/core/daemons/controller/dc/dc-state.ts';
import { INITIAL_STATE } from '../../../src/core/daemons/controller/state.ts';
import { type Turn, updateDcState } from '../../../src/core/daemons/controller/turn.ts';
import { nodeId, nodeName } from '../../../src/core/model/names.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';
import { TEST_HOST } from './host-properties.ts';

export const [a, b] = [nodeName('a'), nodeName('b')];
export const NOW: Instant = instant(100_000);
export const RUN = 'run-of-this-dc';

/** One step of the DC `a`, whose peer is `b`. */
export function createDcTurn(changes: Partial<DcState> = {}): Turn {
  const members = new Map([
    [a, nodeId('1')],
    [b, nodeId('2')],
  ]);
  const turn: Turn = {
    state: {
      ...INITIAL_STATE,
      view: { members, peers: new Set(members.keys()), graceEnds: new Map(), quorate: true },
      dc: a,
      dcState: createDcState(RUN, NOW),
    },
    effects: [],
    env: { now: NOW, node: { id: nodeId('1'), name: a }, random: new Random(1), host: TEST_HOST },
    messagesToSelf: [],
  };
  updateDcState(turn, changes);
  return turn;
}

/** The same turn, later and without its effects so far. */
export const advance = (turn: Turn, ms: number): Turn => ({
  ...turn,
  env: { ...turn.env, now: instant(turn.env.now + ms) },
  effects: [],
  messagesToSelf: [],
});

/** The messages of the controller to other nodes. */
export const listSent = ({ effects }: Turn) =>
  effects.flatMap(effect => (effect.kind === 'send' ? [effect.message.body] : []));

/** The writes to the CIB. */
export const listWrites = ({ effects }: Turn) =>
  effects.flatMap(effect =>
    effect.kind === 'send-to-cib' && effect.body.kind === 'cib-write' ? [effect.body] : [],
  );

export function setCib(turn: Turn, status: string, configuration = ''): XmlElement {
  const parsed = parseXml(
    `<cib><configuration>${configuration}</configuration><status>${status}</status></cib>`,
  );
  assert(parsed.ok, 'the CIB of the test is XML');
  updateState(turn, { cib: parsed.root, cibAgreed: true });
  return parsed.root;
}
