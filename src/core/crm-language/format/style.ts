export const DISPLAYS = ['plain', 'color', 'color-always', 'uppercase'] as const;

/** `color` uses colors only on a terminal. */
export type Display = (typeof DISPLAYS)[number];

/** Formats the parts of a crm statement, for example with colors. */
export interface TextStyle {
  readonly keyword: (word: string) => string;
  readonly id: (word: string) => string;
  readonly name: (word: string) => string;
  readonly value: (word: string) => string;
  readonly reference: (word: string) => string;
  readonly score: (word: string) => string;
}

const keepUnchanged = (word: string): string => word;

export const PLAIN_STYLE: TextStyle = {
  keyword: keepUnchanged,
  id: keepUnchanged,
  name: keepUnchanged,
  value: keepUnchanged,
  reference: keepUnchanged,
  score: keepUnchanged,
};

/** The colors in the order of their numbers in the escape sequences of terminals. */
export const COLORS = ['black', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', 'white'];

function createColorStyle(scheme: string): TextStyle {
  const createColor = (position: number) => {
    const color = COLORS.indexOf(scheme.split(',')[position] ?? '');
    return color < 0 ? keepUnchanged : (word: string) => `\u001b[3${color}m${word}\u001b[0m`;
  };
  return {
    keyword: createColor(0),
    id: createColor(1),
    name: createColor(2),
    value: createColor(3),
    reference: createColor(4),
    score: createColor(5),
  };
}

interface StyleOptions {
  readonly display: Display;
  /** A color or `normal` for each part of `TextStyle`, separated by commas. */
  readonly colorScheme: string;
  readonly addQuotes: boolean;
}

export function getTextStyle(
  { display, colorScheme, addQuotes }: StyleOptions,
  isTerminal: boolean,
): TextStyle {
  const hasColors = display === 'color-always' || (display === 'color' && isTerminal);
  const style = hasColors ? createColorStyle(colorScheme) : PLAIN_STYLE;
  return {
    ...style,
    keyword: display === 'uppercase' ? word => word.toUpperCase() : style.keyword,
    value: word => style.value(addQuotes && !word.startsWith('"') ? `"${word}"` : word),
  };
}
