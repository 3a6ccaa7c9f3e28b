/** The context of one `step` of a machine: its state so far, and the effects that it returns. Must not be kept after the step. */
export interface Turn<State, Effect, Env> {
  state: State;
  readonly effects: Effect[];
  readonly env: Env;
}

export function updateState<State>(turn: { state: State }, changes: Partial<NoInfer<State>>): void {
  turn.state = { ...turn.state, ...changes };
}
