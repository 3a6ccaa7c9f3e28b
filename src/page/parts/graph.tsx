/** A directed graph, laid out by dagre. */
import { graphlib, layout } from '@dagrejs/dagre';
import { type ReactNode, useMemo } from 'react';
import { Empty } from './controls.tsx';

interface GraphProps {
  readonly title: string;
  readonly nodes: readonly { readonly id: string; readonly text: string; readonly hint: string }[];
  readonly edges: readonly { readonly from: string; readonly to: string; readonly text: string }[];
}

const MAX_NODES = 200;
const CHARACTER_WIDTH = 7;

function layOut({ nodes, edges }: GraphProps) {
  const graph = new graphlib.Graph({ multigraph: true }).setGraph({
    nodesep: 16,
    ranksep: 26,
    marginx: 16,
    marginy: 16,
  });
  for (const node of nodes)
    graph.setNode(node.id, {
      ...node,
      width: CHARACTER_WIDTH * Math.max(node.text.length, node.hint.length) + 20,
      height: 42,
    });
  for (const { from, to, text } of edges)
    graph.setEdge(
      from,
      to,
      { text, width: CHARACTER_WIDTH * text.length, height: text === '' ? 0 : 30 },
      text,
    );
  layout(graph);
  return graph;
}

export function Graph(props: GraphProps): ReactNode {
  const key = props.nodes.length > MAX_NODES ? undefined : JSON.stringify(props);
  const graph = useMemo(() => (key === undefined ? undefined : layOut(JSON.parse(key))), [key]);
  if (graph === undefined)
    return (
      <Empty>With more than {MAX_NODES} boxes, a drawing is not legible. Use the text or the list.</Empty>
    );
  const { width, height } = graph.graph();
  return (
    <svg
      className="graph"
      role="img"
      aria-label={props.title}
      width={width}
      viewBox={`0 0 ${width} ${height}`}
    >
      <marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto">
        <path d="M0 0 8 4 0 8Z" />
      </marker>
      {graph.edges().map((edge: object) => {
        const { points, x, y, text } = graph.edge(edge);
        return (
          <g key={JSON.stringify(edge)}>
            <polyline
              points={points.map((point: DOMPointInit) => `${point.x},${point.y}`).join(' ')}
              markerEnd="url(#arrow)"
            />
            <text x={x} y={y} className="hint">
              {text}
            </text>
          </g>
        );
      })}
      {props.nodes
        .map(({ id }) => graph.node(id))
        .map(node => (
          <g key={node.id} transform={`translate(${node.x} ${node.y})`}>
            <rect x={-node.width / 2} y={-node.height / 2} width={node.width} height={node.height} rx="6" />
            <text y="-3">{node.text}</text>
            <text y="13" className="hint">
              {node.hint}
            </text>
          </g>
        ))}
    </svg>
  );
}
