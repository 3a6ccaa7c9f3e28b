/** The outputs of a continuously updated display: a terminal, a pipe or a file. */

import { replaceFileSync } from '../../system/replace-file.ts';
import { formatWindow, getScrollDistance, splitKeys } from './window.ts';

export interface Screen {
  /** Replaces the displayed text. */
  readonly draw: (text: string) => void;
  readonly onKey: (listener: (key: string) => void) => void;
  readonly close: () => void;
}

const OPEN_ALTERNATE_SCREEN = '\x1b[?1049h\x1b[?25l';
const CLOSE_ALTERNATE_SCREEN = '\x1b[?25h\x1b[?1049l';
const CURSOR_HOME = '\x1b[H';
const CLEAR_LINE = '\x1b[K';

/** Uses the alternate screen of the terminal, so that `close` restores the previous content. */
export function openTerminalScreen(): Screen {
  const { stdout, stdin } = process;
  let text = '';
  let top = 0;
  const redraw = () => {
    const size = { rows: stdout.rows || 24, columns: stdout.columns || 80 };
    const window = formatWindow(text, { ...size, top, hasColors: stdout.hasColors() });
    top = window.top;
    stdout.write(`${CURSOR_HOME}${window.lines.map(line => `${CLEAR_LINE}${line}`).join('\r\n')}`);
  };
  stdout.write(OPEN_ALTERNATE_SCREEN);
  stdout.on('resize', redraw);
  return {
    draw: newText => {
      text = newText;
      redraw();
    },
    onKey: listener => {
      if (!stdin.isTTY) return;
      stdin.setRawMode(true);
      stdin.setEncoding('utf8');
      stdin.on('data', keys => {
        for (const key of splitKeys(String(keys))) {
          const distance = getScrollDistance(key, stdout.rows);
          top = key === '?' ? 0 : top + (distance ?? 0);
          if (distance === undefined) listener(key);
          else redraw();
        }
      });
    },
    close: () => {
      if (stdin.isTTY) stdin.setRawMode(false);
      stdin.pause();
      stdout.off('resize', redraw);
      stdout.write(CLOSE_ALTERNATE_SCREEN);
    },
  };
}

/** Prints each status below the previous one. */
export const createPlainScreen = (write: (text: string) => void): Screen => ({
  draw: text => write(`${text}\n`),
  onKey: () => undefined,
  close: () => undefined,
});

/** Replaces a file atomically, so that readers never see an incomplete status. */
export const createFileScreen = (path: string): Screen => ({
  draw: text => replaceFileSync(path, text, { mode: 0o666, flush: false }),
  onKey: () => undefined,
  close: () => undefined,
});
