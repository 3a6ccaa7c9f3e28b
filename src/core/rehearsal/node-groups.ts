/** The failures of a sweep. The page imports this without the scheduler. */
export const groupNodes = (
  nodes: readonly string[],
  size: 'node' | 'pair',
): readonly (readonly string[])[] =>
  size === 'node'
    ? nodes.map(node => [node])
    : nodes.flatMap((first, index) => nodes.slice(index + 1).map(second => [first, second]));
