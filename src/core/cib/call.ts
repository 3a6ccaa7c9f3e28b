import { BOOLEAN, oneOf, optional, record, TEXT, type TypeOf } from '../base/shape.ts';
import { ELEMENT, type XmlElement } from '../xml/element.ts';

export const CIB_CALL = record({
  operation: oneOf(
    'query',
    'create',
    'modify',
    'replace',
    'delete',
    'delete-all',
    'erase',
    'bump',
    'upgrade',
    'patch',
  ),
  /** Name of a section (`resources`, `constraints`, `status` …). Default: the whole CIB. */
  section: optional(TEXT),
  /** Selects the elements instead of `section`. */
  xpath: optional(TEXT),
  input: optional(ELEMENT),
  noChildren: optional(BOOLEAN),
  /** Lets `modify` create the element if it does not exist. */
  allowCreate: optional(BOOLEAN),
  /** From `--force`. It does not disable the checks of version and schema. */
  force: optional(BOOLEAN),
});
export type CibCall = TypeOf<typeof CIB_CALL>;
export type CibOperation = CibCall['operation'];

/**
 * A query with this element as its input changes nothing, but gets the refusal that the patchsets in it would get, one after the other.
 */
export const TRIAL = 'trial';
export const MAX_TRIAL_PATCHSETS = 2;

/** A validation error in a CIB. */
export interface Problem {
  readonly message: string;
  /** Id of the invalid element, or of its nearest ancestor with an id. */
  readonly element?: string;
  readonly line?: number;
  /** Name of the invalid element. */
  readonly tag?: string;
  /** Found by schema validation or by the check of ids and references. */
  readonly kind?: 'schema' | 'reference';
}

export type CibRefusal =
  | 'no-such-object'
  | 'exists'
  | 'invalid'
  | 'schema'
  | 'denied'
  | 'failed'
  | 'old-data'
  | 'diff-failed'
  | 'diff-resync'
  | 'unsupported';

export type CibOutcome =
  | { readonly ok: true; readonly cib: XmlElement; readonly output?: XmlElement }
  | {
      readonly ok: false;
      readonly refusal: CibRefusal;
      readonly message: string;
      readonly output?: XmlElement;
      readonly problems?: readonly Problem[];
    };

export type CibFailure = Extract<CibOutcome, { readonly ok: false }>;

export const REFUSAL_TEXTS: Readonly<Record<CibRefusal, string>> = {
  'no-such-object': 'No such device or address',
  exists: 'File exists',
  invalid: 'Invalid argument',
  schema: 'Update does not conform to the configured schema',
  denied: 'Permission denied',
  failed: 'Error',
  'old-data': 'Update was older than existing configuration',
  'diff-failed': 'Application of update diff failed',
  'diff-resync': 'Application of update diff failed, requesting full refresh',
  unsupported: 'Operation not supported',
};

/** Creates the outcome of a refused call. Its message is the text that Pacemaker's tools print after "Call failed: ". */
export const refuse = (
  refusal: CibRefusal,
  details: { readonly output?: XmlElement; readonly problems?: readonly Problem[] } = {},
): CibFailure => ({ ok: false, refusal, message: REFUSAL_TEXTS[refusal], ...details });
