/** The part of the status that fits into a terminal, with colors and a last line about the rest. */
import { lookUp } from '../../core/base/table.ts';

export interface Window {
  readonly rows: number;
  readonly columns: number;
  /** Index of the first visible row of the text. */
  readonly top: number;
  readonly hasColors: boolean;
}

interface Row {
  readonly text: string;
  readonly color: number | undefined;
  /** The complete line, if it begins in this row and describes a failure. */
  readonly failure: string | undefined;
}

const [BOLD, INVERSE, RED, GREEN, YELLOW] = [1, 7, 31, 32, 33];
const FAILURE = /\b(FAILED|UNCLEAN|OFFLINE|WITHOUT quorum)\b|[( ]blocked[,)]/;
const COLORS: readonly (readonly [RegExp, number])[] = [
  [/^\S.*:$/, BOLD],
  [/\b(Stopped|Starting|Stopping|standby|maintenance|unmanaged|pending|DISABLED)\b/, YELLOW],
  [/\b(Started|Promoted|Unpromoted|[Oo]nline)\b/, GREEN],
];

/** Long lines continue in the next row, because the state of a resource is at their end. */
function splitIntoRows(text: string, columns: number): readonly Row[] {
  let title = '';
  return text
    .trimEnd()
    .replaceAll('\t', ' ')
    .split('\n')
    .flatMap(line => {
      if (!line.startsWith(' ')) title = line;
      const isFailure = FAILURE.test(line) || (title.startsWith('Failed ') && line.startsWith('  * '));
      const color = isFailure ? RED : COLORS.find(([pattern]) => pattern.test(line))?.[1];
      return Array.from({ length: Math.ceil(line.length / columns) || 1 }, (_, i) => ({
        text: line.slice(i * columns, (i + 1) * columns),
        color,
        failure: isFailure && i === 0 ? line.replace(/^[ *]+/, '').replace(/ +/g, ' ') : undefined,
      }));
    });
}

/** Returns the lines of the terminal, and `top` limited to the length of the text. */
export function formatWindow(
  text: string,
  window: Window,
): { readonly lines: readonly string[]; readonly top: number } {
  const rows = splitIntoRows(text, window.columns);
  const isCut = rows.length >= window.rows;
  const height = Math.max(1, window.rows - (isCut ? 2 : 1));
  const top = Math.max(0, Math.min(window.top, rows.length - height));
  const paint = (line: string, color: number | undefined) => {
    const visible = line.slice(0, window.columns);
    return color === undefined || !window.hasColors ? visible : `\x1b[${color}m${visible}\x1b[0m`;
  };
  const lines = rows.slice(top, top + height).map(row => paint(row.text, row.color));
  while (lines.length < height) lines.push('');
  if (isCut) lines.push(paint(describeFailures(rows.toSpliced(top, height)), RED));
  const position = isCut ? `  arrows: scroll (${top + 1}-${top + height} of ${rows.length})` : '';
  return { lines: [...lines, paint(`?: keys  q: quit${position}`, INVERSE)], top };
}

function describeFailures(hiddenRows: readonly Row[]): string {
  const failures = hiddenRows.flatMap(({ failure }) => failure ?? []);
  if (failures.length === 0) return '';
  return `${failures.length} ${failures.length === 1 ? 'problem' : 'problems'} out of view: ${failures[0]}`;
}

/** The number of rows by which a key scrolls down. Nothing for other keys. */
export function getScrollDistance(key: string, rows: number): number | undefined {
  const page = Math.max(1, rows - 2);
  if (key === ' ') return page;
  // Arrows, page up and down, and the two forms of home and end.
  const distances = {
    A: -1,
    B: 1,
    '5~': -page,
    '6~': page,
    H: -Infinity,
    '1~': -Infinity,
    F: Infinity,
    '4~': Infinity,
  };
  return key.startsWith(ESCAPE) ? lookUp(distances, key.slice(2)) : undefined;
}

const ESCAPE = '\x1b';

/** An escape sequence is one key: its letters must not switch sections. */
export const splitKeys = (input: string): readonly string[] =>
  input.match(new RegExp(`${ESCAPE}[[O][\\d;]*[A-Za-z~]|.`, 'gs')) ?? [];
