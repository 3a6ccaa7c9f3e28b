/** A condition of a recipe is a check, or it is inherent in the program. Advice that the product could check itself is neither. */
import { HARMS, type Harm } from '../../model/harms.ts';

/** The product refuses the recipe if it finds this harm. */
interface Check {
  readonly harm: Harm;
}

/** A limit or a step that remains with the administrator. */
export interface InherentCondition {
  /** Whole sentences, which can be followed to the letter on a server with data. */
  readonly text: string;
  /** Why the product can neither check nor remove it. A whole sentence. */
  readonly reason: string;
  /** Whether it matters with these values of the recipe. By default, it always does. */
  readonly concerns?: (values: ReadonlyMap<string, string>) => boolean;
}

export type Condition = Check | InherentCondition;

export const check = (...harms: readonly Harm[]): readonly Condition[] => harms.map(harm => ({ harm }));

const formatInherent = ({ text, reason }: InherentCondition): string => `${text} ${reason}`;

/** The conditions that the user has to read before the change. With `values`, only the conditions for these values. */
export const listInherent = (
  conditions: readonly Condition[] = [],
  values?: ReadonlyMap<string, string>,
): readonly string[] =>
  conditions.flatMap(condition => {
    if ('harm' in condition) return [];
    const isIdle = values !== undefined && condition.concerns?.(values) === false;
    return isIdle ? [] : formatInherent(condition);
  });

/** Each text continues "It is refused if". */
export const listChecks = (conditions: readonly Condition[] = []): readonly string[] =>
  conditions.flatMap(condition => ('harm' in condition ? HARMS[condition.harm] : []));
