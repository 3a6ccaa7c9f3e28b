/**
 * Declarations of messages. A shape is both: the type of a value (`TypeOf`), and the check that a value from outside has
 * that type.
 */
import { hasForbiddenCharacter } from './text.ts';

export interface Shape<T> {
  /** Returns the defect of the value, after the path to its wrong part: `.node is missing`. */
  readonly check: (value: unknown) => string | undefined;
  /** See `dropUnknownParts`. Absent if a value has no parts. */
  readonly dropUnknown?: (value: unknown) => unknown;
  /** Never set. It only connects the shape with its type. */
  readonly type?: T;
}

export type TypeOf<S> = S extends Shape<infer T> ? T : never;

/**
 * Returns a value from a newer release without the fields that the shape does not declare, so that no code can read them unchecked.
 * An open record keeps them. The caller must check the result, which still has each other defect.
 */
export const dropUnknownParts = (value: unknown, { dropUnknown }: Shape<unknown>): unknown =>
  dropUnknown === undefined ? value : dropUnknown(value);

interface OptionalShape<T> extends Shape<T> {
  readonly isOptional: true;
}

type Fields = Readonly<Record<string, Shape<unknown>>>;

type RecordOf<F extends Fields> = {
  readonly [K in keyof F as F[K] extends OptionalShape<unknown> ? never : K]: TypeOf<F[K]>;
} & {
  readonly [K in keyof F as F[K] extends OptionalShape<unknown> ? K : never]?: TypeOf<F[K]>;
};

interface ObjectShape<T> extends Shape<T> {
  /** The same shape with further fields. */
  readonly extend: <F extends Fields>(fields: F) => ObjectShape<T & RecordOf<F>>;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

interface RecordOptions {
  /** Ignores further fields, because a newer release may add some. By default they are a problem. */
  readonly isOpen?: boolean;
}

/** An object with these fields. */
export function record<F extends Fields>(fields: F, options: RecordOptions = {}): ObjectShape<RecordOf<F>> {
  const shapes = new Map(Object.entries(fields));
  const required = [...shapes].filter(([, shape]) => !('isOptional' in shape)).map(([name]) => name);
  return {
    extend: more => record({ ...fields, ...more }, options) as never,
    check: value => {
      if (!isObject(value)) return ' is not an object';
      for (const name in value) {
        const field = value[name];
        if (field === undefined) continue;
        const shape = shapes.get(name);
        if (shape === undefined && options.isOpen !== true) return `.${quote(name)} is not a known field`;
        const problem = shape?.check(field);
        if (problem !== undefined) return `.${name}${problem}`;
      }
      const missing = required.find(name => value[name] === undefined);
      return missing === undefined ? undefined : `.${missing} is missing`;
    },
    dropUnknown: value => {
      if (!isObject(value)) return value;

      const known: Record<string, unknown> = options.isOpen === true ? { ...value } : {};
      for (const [name, shape] of shapes)
        if (value[name] !== undefined) known[name] = dropUnknownParts(value[name], shape);
      return known;
    },
  };
}

/** An object in a reply or a report, to which a later release may add fields. */
export const openRecord = <F extends Fields>(fields: F): ObjectShape<RecordOf<F>> =>
  record(fields, { isOpen: true });

export type VariantsOf<K extends string, V extends Readonly<Record<string, ObjectShape<unknown>>>> = {
  [Name in keyof V]: { readonly [P in K]: Name } & TypeOf<V[Name]>;
}[keyof V];

/** One of several objects. The value of the field `key` names the variant. */
export function variants<K extends string, V extends Readonly<Record<string, ObjectShape<unknown>>>>(
  key: K,
  shapes: V,
): ObjectShape<VariantsOf<K, V>> {
  const byName = new Map(
    Object.entries(shapes).map(([name, shape]) => [name, shape.extend({ [key]: oneOf(name) })]),
  );
  const findVariant = (name: unknown) => (typeof name === 'string' ? byName.get(name) : undefined);
  return {
    extend: fields =>
      variants(
        key,
        Object.fromEntries(Object.entries(shapes).map(([name, shape]) => [name, shape.extend(fields)])),
      ) as never,
    check: value => {
      if (!isObject(value)) return ' is not an object';
      const shape = findVariant(value[key]);
      return shape === undefined ? `.${key} is unknown: ${quote(value[key])}` : shape.check(value);
    },
    dropUnknown: value => {
      const shape = isObject(value) ? findVariant(value[key]) : undefined;
      return shape === undefined ? value : dropUnknownParts(value, shape);
    },
  };
}

export const optional = <T>(shape: Shape<T>): OptionalShape<T> => ({ ...shape, isOptional: true });

/** Like `optional`, for a field to which the sender may also assign `undefined`. */
export const maybe = <T>(shape: Shape<T>): OptionalShape<T | undefined> => optional(shape);

export function oneOf<const T extends string | number>(...values: readonly T[]): Shape<T> {
  const known = new Set<unknown>(values);
  return { check: value => (known.has(value) ? undefined : ` is unknown: ${quote(value)}`) };
}

export const either = <First, Second>(first: Shape<First>, second: Shape<Second>): Shape<First | Second> => ({
  check: value => (first.check(value) === undefined ? undefined : second.check(value)),
  dropUnknown: value => {
    const asFirst = dropUnknownParts(value, first);
    return first.check(asFirst) === undefined ? asFirst : dropUnknownParts(value, second);
  },
});

/** More entries are never needed in a message. */
const MAX_ENTRIES = 1_000_000;

export const list = <T>(shape: Shape<T>): Shape<readonly T[]> => ({
  check: value => {
    if (!Array.isArray(value)) return ' is not a list';
    if (value.length > MAX_ENTRIES) return ` has ${value.length} entries; the limit is ${MAX_ENTRIES}`;
    for (let i = 0; i < value.length; i += 1) {
      const problem = shape.check(value[i]);
      if (problem !== undefined) return `[${i}]${problem}`;
    }
    return undefined;
  },
  dropUnknown: value => (Array.isArray(value) ? value.map(entry => dropUnknownParts(entry, shape)) : value),
});

/** A list to which a newer release may add other kinds of entries. `dropUnknownParts` drops those, and keeps the rest. */
export const openList = <T>(shape: Shape<T>): Shape<readonly T[]> => ({
  ...list(shape),
  dropUnknown: value =>
    Array.isArray(value)
      ? value.map(entry => dropUnknownParts(entry, shape)).filter(entry => shape.check(entry) === undefined)
      : value,
});

const isPair = (value: unknown): value is readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

export const pair = <First, Second>(
  first: Shape<First>,
  second: Shape<Second>,
): Shape<readonly [First, Second]> => ({
  check: value => {
    if (!isPair(value)) return ' is not a pair';
    return first.check(value[0]) ?? second.check(value[1]);
  },
  dropUnknown: value =>
    isPair(value) ? [dropUnknownParts(value[0], first), dropUnknownParts(value[1], second)] : value,
});

/** An object with any names. */
export const dictionary = <T>(shape: Shape<T>): Shape<Readonly<Record<string, T>>> => ({
  check: value => {
    if (!isObject(value)) return ' is not an object';
    for (const name in value) {
      const problem = TEXT.check(name) ?? shape.check(value[name]);
      if (problem !== undefined) return `.${quote(name)}${problem}`;
    }
    return undefined;
  },
  dropUnknown: value => {
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, entry]) => [name, dropUnknownParts(entry, shape)]),
    );
  },
});

export const BOOLEAN: Shape<boolean> = {
  check: value => (typeof value === 'boolean' ? undefined : ' is not a boolean'),
};

/** A flag, which is absent if it is not set. */
export const TRUE: Shape<true> = { check: value => (value === true ? undefined : ' is not true') };

/** `T` is a branded number: a duration, a time. */
export const number = <T extends number>(
  range: { readonly minimum?: number; readonly maximum?: number } = {},
): Shape<T> => {
  const maximum = range.maximum ?? Number.MAX_SAFE_INTEGER;
  const minimum = range.minimum ?? -maximum;
  return {
    check: value => {
      if (typeof value !== 'number' || Number.isNaN(value)) return ' is not a number';
      return value >= minimum && value <= maximum ? undefined : ` is out of range: ${value}`;
    },
  };
};

/** A whole number from 0. */
export const COUNT: Shape<number> = {
  check: value =>
    Number.isSafeInteger(value) && (value as number) >= 0 ? undefined : ' is not a whole number from 0',
};

/** Longer texts, such as a configuration, are XML elements. */
const MAX_TEXT_LENGTH = 1024 * 1024;

const TEXT_CHECK = (value: unknown): string | undefined => {
  if (typeof value !== 'string') return ' is not a text';
  if (value.length > MAX_TEXT_LENGTH)
    return ` has ${value.length} characters; the limit is ${MAX_TEXT_LENGTH}`;
  return hasForbiddenCharacter(value) ? ' contains a control character, which XML does not allow' : undefined;
};

/** `T` is a branded text, such as a resource id. */
export const text = <T extends string>(): Shape<T> => ({ check: TEXT_CHECK });
export const TEXT = text();

/** A text that another program has printed, with any character and length. */
export const ANY_TEXT: Shape<string> = {
  check: value => (typeof value === 'string' ? undefined : ' is not a text'),
};

export const MAX_NAME_LENGTH = 255;

/** The name of a node: a text without white space. */
export const name = <T extends string>(): Shape<T> => ({
  check: value => {
    const problem = TEXT_CHECK(value);
    if (problem !== undefined) return problem;
    const length = (value as string).length;
    if (length === 0) return ' is empty';
    if (length > MAX_NAME_LENGTH) return ` has ${length} characters; the limit is ${MAX_NAME_LENGTH}`;
    return /\s/.test(value as string) ? ' contains white space' : undefined;
  },
});

/** Numbers with dots between them, such as `3.16.1`. */
export const VERSION: Shape<string> = {
  check: value =>
    typeof value === 'string' && /^\d{1,9}(\.\d{1,9}){0,3}$/.test(value) ? undefined : ' is not a version',
};

const MAX_QUOTED_LENGTH = 40;

/** The start of a value, for an error message. */
function quote(value: unknown): string {
  const source = typeof value === 'string' ? value : (JSON.stringify(value) ?? typeof value);
  const printable = source.replace(/[^\x20-\x7e]/g, '?');
  return printable.length > MAX_QUOTED_LENGTH ? `${printable.slice(0, MAX_QUOTED_LENGTH)}…` : printable;
}
