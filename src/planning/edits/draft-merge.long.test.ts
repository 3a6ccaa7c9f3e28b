import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { race } from '../../../test/support/data/draft-race.ts';
import { createCib } from '../../playground/example.ts';
import { formatText } from '../change.ts';

/** The text of each value that a user can set, and its text on the page if that differs. */
const FIELDS = {
  'a.x': [(n: number) => `x=${n}`],
  'a.passwd': [(n: number) => `passwd=p${n}`, 'passwd=******'],
  'a.options': [(n: number) => `options="ro,password=p${n}"`, 'options="ro,password=******"'],
  'a.monitor': [(n: number) => `op monitor interval=9s timeout=${n}0s`],
  'b.x': [(n: number) => `x=${n}`],
  'b.passwd': [(n: number) => `passwd=p${n}`, 'passwd=******'],
  'mail.chat': [(n: number) => `to "https://chat.example/${n}"`, 'to "https://chat.example/******"'],
  'mail.ann': [(n: number) => `to { ann meta timeout=${n}s }`],
  'defaults.priority': [(n: number) => `priority=${n}`],
  'defaults.threshold': [(n: number) => `migration-threshold=${n}`],
} as const;
const NAMES = Object.keys(FIELDS);

/** 0: the value is absent. Without its x, the whole resource b is. */
type Values = Readonly<Record<string, number>>;

/** With `stored`, the secrets that equal those are masks, as in the text of a user who has not touched them. */
function formatValues(values: Values, stored: Values = {}): string {
  const formatField = (name: string): string => {
    const [format, mask] = FIELDS[name];
    return mask !== undefined && values[name] === stored[name] ? mask : format(values[name]);
  };
  const list = (object: string): string =>
    NAMES.filter(name => name.startsWith(`${object}.`) && values[name] > 0)
      .map(formatField)
      .join(' ');
  return [
    `primitive a Dummy params fixed=1 ${list('a')}`,
    values['b.x'] > 0 ? `primitive b Dummy params ${list('b')}` : '',
    `alert mail /bin/mail ${list('mail')}`,
    `rsc_defaults rsc-options: is-managed=true ${list('defaults')}`,
  ].join('\n');
}

const arbitraryValues = (requiredKeys: string[]) =>
  fc.record(Object.fromEntries(NAMES.map(name => [name, fc.nat(3)])), { requiredKeys });

const dropOrphans = (values: Values): Values => (values['b.x'] > 0 ? values : { ...values, 'b.passwd': 0 });

/** A merge can put new values in any order. */
const sortWords = (text: string): readonly string[] =>
  text.split(/\n(?!\t)/).map(statement =>
    statement
      .split(/[\s\\]+/)
      .sort()
      .join(' '),
  );

test('each change of two random drafts is in the result, or a conflict is shown', () => {
  const seen = { conflicts: 0, merges: 0 };
  const property = fc.property(
    arbitraryValues(NAMES),
    arbitraryValues([]),
    arbitraryValues([]),
    (values, a, b) => {
      const [old, mine, theirs] = [{}, a, b].map(edits => dropOrphans({ ...dropOrphans(values), ...edits }));
      const result = race(formatValues(old), {
        mine: () => formatValues(mine, old),
        theirs: () => formatValues(theirs, old),
      });
      const isChanged = (side: Values, name: string): boolean => side[name] !== old[name];
      const combine = (winner: Values, loser: Values) => {
        const values = NAMES.map(name => [name, (isChanged(winner, name) ? winner : loser)[name]]);
        return sortWords(formatText(createCib(formatValues(Object.fromEntries(values)))));
      };

      // The page cannot tell whether both users have typed the same password.
      const areDifferent = (name: string): boolean =>
        mine[name] !== theirs[name] || (FIELDS[name].length > 1 && mine[name] > 0);
      const disputed = NAMES.filter(
        name => isChanged(mine, name) && isChanged(theirs, name) && areDifferent(name),
      );
      seen[result.places.length > 0 ? 'conflicts' : 'merges'] += 1;
      if (disputed.length > 0) assert.notDeepEqual(result.places, []);

      // The deletion or the creation of b is one change, which conflicts with each other one of b.
      const isAbsent = [old, mine, theirs].some(side => side['b.x'] === 0);
      const isTouched = (side: Values): boolean => isChanged(side, 'b.x') || isChanged(side, 'b.passwd');
      const isAgreed = mine['b.x'] === theirs['b.x'] && !areDifferent('b.passwd');
      if (isAbsent && isTouched(mine) && isTouched(theirs) && !isAgreed)
        return assert.ok(result.places.includes('b'));

      assert.equal(result.places.length, disputed.length);
      assert.deepEqual(sortWords(result.withMine()), combine(mine, theirs));
      assert.deepEqual(sortWords(result.withTheirs()), combine(theirs, mine));
    },
  );
  fc.assert(property, { numRuns: process.env.FULL_SWEEP ? 2000 : 150 });
  assert.ok(seen.conflicts > 0 && seen.merges > 0);
});
