/** The *mark* lies inside the data of Redis, so each copy and each file shows how new it is. */

export interface Mark {
  /** A random name, which a set-up or a takeover gives to the data. Only marks of one store are compared. */
  readonly store: string;
  /** Each promotion raises it. */
  readonly generation: number;
  /** Each monitor of the primary raises it. */
  readonly count: number;
}

export const formatMark = ({ store, generation, count }: Mark): string => `${store}.${generation}.${count}`;

export function parseMark(text: string): Mark | undefined {
  const { store, generation, count } =
    /^(?<store>\w+)\.(?<generation>\d{1,15})\.(?<count>\d{1,15})$/.exec(text)?.groups ?? {};
  return store === undefined ? undefined : { store, generation: Number(generation), count: Number(count) };
}

/** Negative if the left one is older. No mark is older than any mark. */
export const compareMarks = (left: Mark | undefined, right: Mark | undefined): number =>
  (left?.generation ?? -1) - (right?.generation ?? -1) || (left?.count ?? 0) - (right?.count ?? 0);
