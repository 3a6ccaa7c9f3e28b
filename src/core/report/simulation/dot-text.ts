import type { Drawing } from '../../scheduler/plan.ts';

/** The transition graph in the DOT language of Graphviz. */
export function formatDot({ actions, edges }: Drawing): string {
  const lines = [
    ...actions.map(({ name, style, color, font }) => {
      return `"${name}" [ style=${style} color="${color}" fontcolor="${font}"]`;
    }),
    ...edges.map(({ from, to, style }) => `"${from}" -> "${to}" [ style = ${style}]`),
  ];
  return ` digraph "g" {\n${lines.map(line => `${line}\n`).join('')}}\n`;
}
