/** The sentences around the log of a resource, for the shell and the page. `unit` is absent for the output of an agent. */

interface LogOrigin {
  readonly resource: string;
  readonly node: string;
  readonly unit: string | undefined;
  readonly isCut: boolean;
}

export function describeLog({ resource, node, unit, isCut }: LogOrigin): string {
  if (unit === undefined) return `The last output of the agent of ${resource} on ${node}`;
  return `The ${isCut ? 'end of the ' : ''}journal of ${unit} on ${node}`;
}

export const describeEmptyLog = (unit: string | undefined): string =>
  unit === undefined
    ? 'The agent has printed nothing there since the executor of that node started.'
    : 'The journal has no line of this unit.';
