/** All resources, with a column for each node. */

import { useWindowVirtualizer } from '@tanstack/react-virtual';
import {
  type KeyboardEvent,
  memo,
  type ReactNode,
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
} from 'react';
import type { NodeSummary, Overview } from '../../core/health/overview.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { Places } from '../../planning/base/places.ts';
import { type Selection, select } from '../data/selection.ts';
import { CELL_TEXTS, type EmptyCell, NODE_SYMBOLS, StateSymbol } from '../parts/symbols.tsx';
import { count } from '../parts/text.tsx';
import { openPanel } from './actions.tsx';
import { isNotWell, listVisibleRows, type MatrixRow, showOnHosts } from './matrix-rows.ts';

const isPhone = matchMedia('(max-width: 700px)');
const getRowHeight = (): number => (isPhone.matches ? 44 : 28);

interface MatrixProps {
  readonly overview: Overview;
  readonly selection: Selection;
  /** Absent until the scheduler has answered. */
  readonly places: Places | undefined;
  readonly unreadyPlaces?: Places | undefined;
}

export function Matrix({ overview, selection, places, unreadyPlaces }: MatrixProps): ReactNode {
  const resources = useMemo(() => showOnHosts(overview.resources, overview.nodes), [overview]);
  const nodes = useColumns(overview);
  const [toggled, setToggled] = useState<ReadonlySet<string>>(new Set());
  const { find } = selection;
  const notWell = selection.filter === NOT_WELL;
  const rows = useMemo(
    () => listVisibleRows(resources, { notWell, find }, toggled),
    [resources, notWell, find, toggled],
  );
  const body = useRef<HTMLDivElement>(null);
  const virtualizer = useWindowVirtualizer({
    count: rows.length,
    estimateSize: getRowHeight,
    overscan: 12,
    scrollMargin: body.current?.offsetTop ?? 0,
  });
  useEffect(() => {
    const measure = (): void => virtualizer.measure();
    isPhone.addEventListener('change', measure);
    return () => isPhone.removeEventListener('change', measure);
  }, [virtualizer]);
  const toggle = useCallback(
    (id: string) =>
      setToggled(ids => new Set(ids.has(id) ? [...ids].filter(other => other !== id) : [...ids, id])),
    [],
  );
  const handleKey = (event: KeyboardEvent): void => {
    if (event.key === 'Enter') document.querySelector<HTMLElement>('.panel')?.focus();
    const index = rows.findIndex(({ resource }) => resource.id === selection.resource);
    const next = getNextCell({ key: event.key, rows, nodes, index, node: selection.node });
    if (next === undefined) return;
    event.preventDefault();
    if (next === 'toggle') toggle(selection.resource);
    else {
      select(next);
      virtualizer.scrollToIndex(rows.findIndex(({ resource }) => resource.id === next.resource));
    }
  };
  const items = virtualizer.getVirtualItems();
  const columns = { '--nodes': nodes.length } as React.CSSProperties;
  return (
    <section
      className={`sheet matrix ${nodes.length === 0 ? 'listed' : nodes.length > MAX_WIDE_COLUMNS ? 'dense' : ''}`}
      style={columns}
      aria-label="Resources"
    >
      <Heading overview={overview} selection={selection} />
      <div
        ref={body}
        role="treegrid"
        aria-label="Resources by node"
        aria-rowcount={rows.length}
        aria-activedescendant={
          items.some(({ index }) => rows[index]?.resource.id === selection.resource)
            ? getCellId(selection.resource, selection.node)
            : undefined
        }
        tabIndex={0}
        onKeyDown={handleKey}
        style={{ height: virtualizer.getTotalSize() }}
      >
        {items.map(({ index, start }) => {
          const row = rows[index] as MatrixRow;
          return (
            <Row
              key={row.resource.id}
              {...row}
              nodes={nodes}
              selectedNode={selection.resource === row.resource.id ? selection.node : undefined}
              places={places && (places[row.resource.id] ?? []).join()}
              unreadyPlaces={unreadyPlaces?.[stripInstanceNumber(row.resource.id)]?.join() ?? ''}
              top={start - virtualizer.options.scrollMargin}
              onToggle={toggle}
            />
          );
        })}
      </div>
      {rows.length === 0 && <p className="empty">{describeEmptyList(selection)}</p>}
    </section>
  );
}

const getCellId = (resource: string, node: string): string => `cell/${resource}/${node}`;

const NOT_WELL = 'not-well';
const MAX_WIDE_COLUMNS = 8;
const MAX_COLUMNS = 24;

type Column = Pick<NodeSummary, 'name' | 'state'>;

/** The containers of bundles have none. With too many nodes, the rows name their nodes instead. */
function useColumns({ nodes }: Overview): readonly Column[] {
  const columns = nodes.filter(({ isReplica }) => !isReplica).map(({ name, state }) => ({ name, state }));
  const key = JSON.stringify(columns.length > MAX_COLUMNS ? [] : columns);
  return useMemo(() => JSON.parse(key), [key]);
}

const describeEmptyList = ({ find, filter }: Selection): string =>
  find === ''
    ? filter === NOT_WELL
      ? 'All resources are well.'
      : 'No resource is configured yet. Add one on the page Configuration.'
    : `Nothing matches “${find}”. For a question or a command, press Enter.`;

interface KeyInput {
  readonly key: string;
  readonly rows: readonly MatrixRow[];
  readonly nodes: readonly Column[];
  /** The index of the selected row; -1: none. */
  readonly index: number;
  readonly node: string;
}

/** The cell that an arrow key selects. In the first column, left and right close and open a group. */
function getNextCell({ key, rows, nodes, index, node }: KeyInput): Partial<Selection> | 'toggle' | undefined {
  const column = nodes.findIndex(({ name }) => name === node);
  const row = rows[index];
  const rowStep = { ArrowDown: 1, ArrowUp: -1 }[key];
  if (rowStep !== undefined) {
    const resource = rows[Math.min(Math.max(index + rowStep, 0), rows.length - 1)]?.resource.id;
    return resource === undefined ? undefined : { resource, node };
  }
  const columnStep = { ArrowRight: 1, ArrowLeft: -1 }[key];
  if (columnStep === undefined || row === undefined) return undefined;
  const opens = columnStep === 1;
  if (column === -1 && row.hasMembers && row.isOpen !== opens) return 'toggle';
  const next = column + columnStep;
  return next < -1 || next >= nodes.length
    ? undefined
    : { resource: row.resource.id, node: nodes[next]?.name ?? '' };
}

function Heading({ overview, selection }: Pick<MatrixProps, 'overview' | 'selection'>): ReactNode {
  const { nodes, resources, cluster } = overview;
  const notWell = resources.filter(isNotWell).length;
  return (
    <div className="row heading">
      <div className="name">
        <span>{count(resources.filter(({ kind }) => kind === 'primitive').length, 'resource')}</span>
        <span className="filter">
          <button
            type="button"
            aria-pressed={selection.filter !== NOT_WELL}
            onClick={() => select({ filter: '' })}
          >
            All
          </button>
          <button
            type="button"
            aria-pressed={selection.filter === NOT_WELL}
            onClick={() => select({ filter: NOT_WELL })}
          >
            Not well {notWell}
          </button>
        </span>
      </div>
      {nodes
        .filter(({ isReplica }) => !isReplica)
        .map(({ name, state, phrase, active, kind }) => (
          <button
            key={name}
            type="button"
            className={`node ${state}`}
            title={phrase}
            aria-pressed={selection.resource === '' && selection.node === name}
            onClick={() => openPanel({ node: name, resource: '' })}
          >
            <strong>
              <StateSymbol name={NODE_SYMBOLS[state]} />
              {name}
              {name === cluster.dc && (
                <abbr title="Designated coordinator: this node makes the decisions">DC</abbr>
              )}
            </strong>
            <small>
              {kind === 'cluster' ? '' : `${kind}, `}
              {state === 'online' ? `${active} active` : phrase}
            </small>
          </button>
        ))}
    </div>
  );
}

interface RowProps extends MatrixRow {
  readonly nodes: readonly Column[];
  /** Absent if another row is selected. */
  readonly selectedNode: string | undefined;
  /** With commas, so that an unchanged row is not rendered again. */
  readonly places: string | undefined;
  readonly unreadyPlaces: string;
  readonly top: number;
  readonly onToggle: (id: string) => void;
}

function judgeEmptyCell(
  { name, isOnline }: { readonly name: string; readonly isOnline: boolean },
  { places, unreadyPlaces }: Pick<RowProps, 'places' | 'unreadyPlaces'>,
): EmptyCell | undefined {
  if (places === undefined) return undefined;
  if (!isOnline || !places.split(',').includes(name)) return 'impossible';
  return unreadyPlaces.split(',').includes(name) ? 'unready' : 'possible';
}

const Row = memo(RowContent);

function RowContent({
  nodes,
  selectedNode,
  places,
  unreadyPlaces,
  top,
  onToggle,
  ...row
}: RowProps): ReactNode {
  const { resource, depth, hasMembers, isOpen } = row;
  const { id, agent, address, kind, state, remark, cells } = resource;
  const isSelected = selectedNode !== undefined;
  const type = agent === '' ? (kind === 'group' ? '' : kind) : (agent.split(':').at(-1) ?? '');
  return (
    <div
      role="row"
      aria-level={depth + 1}
      aria-selected={isSelected}
      aria-expanded={hasMembers ? isOpen : undefined}
      className={state === 'failed' ? 'row down' : 'row'}
      style={{ transform: `translateY(${top}px)` }}
    >
      <div
        id={getCellId(id, '')}
        role="rowheader"
        className="name"
        style={{ '--depth': depth } as React.CSSProperties}
      >
        {hasMembers ? (
          <button
            type="button"
            className="toggle"
            tabIndex={-1}
            aria-label={isOpen ? 'Close' : 'Open'}
            onClick={() => onToggle(id)}
          >
            <svg viewBox="0 0 16 16" aria-hidden="true">
              <path d="m6 4 4 4-4 4" />
            </svg>
          </button>
        ) : (
          <span className="toggle" />
        )}
        <button
          type="button"
          className="resource"
          tabIndex={-1}
          onClick={() => select({ resource: id, node: '' })}
        >
          <StateSymbol name={state} />
          <span className={depth === 0 ? 'id top' : 'id'}>{id}</span>
          <small>{address ?? type}</small>
        </button>
        <span className={`remark ${state}`}>{remark}</span>
        <span className="where">
          {Object.keys(cells).length > 2
            ? `${Object.keys(cells).length} nodes`
            : Object.keys(cells).join(', ')}
        </span>
      </div>
      {nodes.map(({ name, state: nodeState }) => {
        const cell =
          cells[name] ??
          judgeEmptyCell({ name, isOnline: nodeState === 'online' }, { places, unreadyPlaces });
        const isUnstable = remark === 'unstable' && (cell === 'running' || cell === 'promoted');
        return (
          <button
            key={name}
            type="button"
            role="gridcell"
            id={getCellId(id, name)}
            tabIndex={-1}
            className={`cell ${cell ?? ''} ${nodeState === 'online' ? '' : 'unavailable'}`}
            aria-label={`${id} on ${name}: ${cell === undefined ? 'not active' : CELL_TEXTS[cell]}${isUnstable ? ', unstable' : ''}`}
            aria-selected={selectedNode === name}
            onClick={() => select({ resource: id, node: name })}
          >
            {cell !== undefined && <StateSymbol name={isUnstable ? 'attention' : cell} />}
          </button>
        );
      })}
    </div>
  );
}
