/** Any change can move or restart a database. So each command accepts `--may-lose SLOT` and `--may-empty` among its operands. */
import type { AcceptedLosses } from '../../client/admission.ts';

/** Ends the pattern of an option of the shell itself, which does not count inside of quotes. */
export const OUTSIDE_QUOTES = String.raw`(?!\S)(?=(?:[^"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')*$)`;

/** The name of a slot has only letters, digits and underscores. */
const OPTION = new RegExp(
  String.raw`\s--may-(?:empty|lose(?:=|\s+)(?<quote>["']?)(?<slots>[\w,]+)\k<quote>)${OUTSIDE_QUOTES}`,
  'g',
);

export interface AcceptingCommand {
  /** Without the two options. */
  readonly command: string;
  /** With those of the session. */
  readonly losses: AcceptedLosses;
}

/** Nothing if the text has none of the options. */
export function splitAcceptedLosses(
  text: string,
  { mayLose = [], mayEmpty = false }: AcceptedLosses,
): AcceptingCommand | undefined {
  const values = [...text.matchAll(OPTION)].map(({ groups }) => groups?.slots);
  if (values.length === 0) return undefined;

  const slots = values.flatMap(value => value?.split(',') ?? []);
  return {
    command: text.replace(OPTION, ''),
    losses: { mayLose: [...mayLose, ...slots], mayEmpty: mayEmpty || values.includes(undefined) },
  };
}
