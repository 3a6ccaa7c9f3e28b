/** Visits all states of a model. A text in the place of a next state is a violation. */
interface Model<State> {
  readonly listMoves: (state: State) => Iterable<readonly [label: string, next: State | string]>;
  readonly encode: (state: State) => string;
  /** Other violations are ignored. */
  readonly sought: RegExp;
}

interface Trace {
  readonly label: string;
  readonly before: Trace | undefined;
}

const listLabels = (trace: Trace | undefined): string[] =>
  trace === undefined ? [] : [...listLabels(trace.before), trace.label];

/** Searches breadth first, so a violation has its shortest trace. */
export function search<State>(
  first: State,
  { listMoves, encode, sought }: Model<State>,
): { states: number; violation?: string; trace?: string } {
  const seen = new Set([encode(first)]);
  let level: (readonly [State, Trace | undefined])[] = [[first, undefined]];
  while (level.length > 0) {
    const states = level;
    level = [];
    for (const [state, before] of states)
      for (const [label, next] of listMoves(state)) {
        if (typeof next === 'string' && !sought.test(next)) continue;
        if (typeof next === 'string')
          return { states: seen.size, violation: next, trace: listLabels({ label, before }).join('\n') };
        if (next !== state && seen.size < seen.add(encode(next)).size) level.push([next, { label, before }]);
      }
  }
  return { states: seen.size };
}
