type OptionType =
  | 'boolean'
  | 'text'
  | 'integer'
  | 'nonnegative-integer'
  | 'percentage'
  | 'score'
  | 'version'
  /** A number with an optional unit (default: seconds), or an ISO 8601 duration; not negative. */
  | 'duration'
  /** A duration, or a negative number with a special meaning. */
  | 'timeout'
  | 'port'
  /** One of `values`. */
  | 'choice';

/** `host`: environment variables of the daemons. */
export type OptionScope = 'cluster' | 'resource' | 'operation' | 'fence-device' | 'host';

/** `advanced`: only for special cases; `deprecated`: still supported; `generated`: set by the cluster itself. */
type OptionCategory = 'ordinary' | 'advanced' | 'deprecated' | 'generated';

/** A kind of resource. `program`: a primitive that is no address, guest node or fence device. */
export type OptionSubject = 'program' | 'address' | 'guest' | 'clone' | 'bundle';

/** Entry in the registry of options, the single source for validation, defaults, completion and documentation. */
export interface OptionDefinition {
  readonly name: string;
  /** Older names that are still supported. If both are set, `name` takes precedence. */
  readonly aliases?: readonly string[];
  readonly type: OptionType;
  readonly values?: readonly string[];
  /** Values that are still supported, but no longer documented. */
  readonly deprecatedValues?: readonly string[];
  /** Default in the syntax of the configuration. Absent if there is none or if it depends on other settings. */
  readonly default?: string;
  readonly category?: OptionCategory;
  /** The kind of resource that a meta attribute is meant for, if not all. Its form has the option first. */
  readonly appliesTo?: OptionSubject;
  /** One line without a full stop. */
  readonly summary: string;
  readonly help?: string;
}
