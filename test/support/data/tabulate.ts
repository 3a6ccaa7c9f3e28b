/** The result for each input, so that an assertion shows them side by side: `{ start: true, stop: false }`. */
export const tabulate = <Input extends string | number>(
  inputs: readonly Input[],
  compute: (input: Input) => unknown,
): Record<string, unknown> => Object.fromEntries(inputs.map(input => [input, compute(input)]));
