import type { ResultCode } from './result-codes.ts';

/** Exit codes of commands: number, name and description as in Pacemaker, because scripts depend on them. */
const EXIT_CODE_TABLE = {
  ok: [0, 'CRM_EX_OK', 'OK'],
  error: [1, 'CRM_EX_ERROR', 'Error occurred'],
  'invalid-parameter': [2, 'CRM_EX_INVALID_PARAM', 'Invalid parameter'],
  unimplemented: [3, 'CRM_EX_UNIMPLEMENT_FEATURE', 'Unimplemented'],
  'insufficient-privileges': [4, 'CRM_EX_INSUFFICIENT_PRIV', 'Insufficient privileges'],
  'not-installed': [5, 'CRM_EX_NOT_INSTALLED', 'Not installed'],
  'not-configured': [6, 'CRM_EX_NOT_CONFIGURED', 'Not configured'],
  'not-running': [7, 'CRM_EX_NOT_RUNNING', 'Not running'],
  promoted: [8, 'CRM_EX_PROMOTED', 'Promoted'],
  'failed-promoted': [9, 'CRM_EX_FAILED_PROMOTED', 'Failed in promoted role'],
  usage: [64, 'CRM_EX_USAGE', 'Incorrect usage'],
  'bad-data': [65, 'CRM_EX_DATAERR', 'Invalid data given'],
  'no-input': [66, 'CRM_EX_NOINPUT', 'Input file not available'],
  'no-user': [67, 'CRM_EX_NOUSER', 'User does not exist'],
  'no-host': [68, 'CRM_EX_NOHOST', 'Host does not exist'],
  unavailable: [69, 'CRM_EX_UNAVAILABLE', 'Necessary service unavailable'],
  software: [70, 'CRM_EX_SOFTWARE', 'Internal software bug'],
  'os-error': [71, 'CRM_EX_OSERR', 'Operating system error occurred'],
  'os-file': [72, 'CRM_EX_OSFILE', 'System file not available'],
  'cannot-create': [73, 'CRM_EX_CANTCREAT', 'Cannot create output file'],
  'io-error': [74, 'CRM_EX_IOERR', 'I/O error occurred'],
  'temporary-failure': [75, 'CRM_EX_TEMPFAIL', 'Temporary failure, try again'],
  protocol: [76, 'CRM_EX_PROTOCOL', 'Protocol violated'],
  'no-permission': [77, 'CRM_EX_NOPERM', 'Insufficient privileges'],
  config: [78, 'CRM_EX_CONFIG', 'Invalid configuration'],
  fatal: [100, 'CRM_EX_FATAL', 'Fatal error occurred, will not respawn'],
  panic: [101, 'CRM_EX_PANIC', 'System panic required'],
  disconnected: [102, 'CRM_EX_DISCONNECT', 'Not connected'],
  'old-data': [103, 'CRM_EX_OLD', 'Update was older than existing configuration'],
  digest: [104, 'CRM_EX_DIGEST', 'Digest mismatch'],
  'no-such-object': [105, 'CRM_EX_NOSUCH', 'No such object'],
  'no-quorum': [106, 'CRM_EX_QUORUM', 'Quorum required'],
  unsafe: [107, 'CRM_EX_UNSAFE', 'Operation not safe'],
  exists: [108, 'CRM_EX_EXISTS', 'Requested item already exists'],
  'multiple-matches': [109, 'CRM_EX_MULTIPLE', 'Multiple items match request'],
  expired: [110, 'CRM_EX_EXPIRED', 'Requested item has expired'],
  'not-yet-in-effect': [111, 'CRM_EX_NOT_YET_IN_EFFECT', 'Requested item is not yet in effect'],
  indeterminate: [112, 'CRM_EX_INDETERMINATE', 'Could not determine status'],
  unsatisfied: [113, 'CRM_EX_UNSATISFIED', 'Not applicable under current conditions'],
  'no-dc': [114, 'CRM_EX_NO_DC', 'DC is not yet elected'],
  timeout: [124, 'CRM_EX_TIMEOUT', 'Timeout occurred'],
  degraded: [190, 'CRM_EX_DEGRADED', 'Service is active but might fail soon'],
  'degraded-promoted': [191, 'CRM_EX_DEGRADED_PROMOTED', 'Service is promoted but might fail soon'],
  none: [193, 'CRM_EX_NONE', 'No exit status available'],
} as const satisfies Readonly<Record<string, readonly [number, string, string]>>;

export type ExitCode = keyof typeof EXIT_CODE_TABLE;

const EXIT_CODES = Object.keys(EXIT_CODE_TABLE) as readonly ExitCode[];

export const exitNumber = (code: ExitCode): number => EXIT_CODE_TABLE[code][0];
export const exitMessage = (code: ExitCode): string => EXIT_CODE_TABLE[code][2];

/** The exit codes as result codes, with the names in Pacemaker's source. */
export const ALL_EXIT_CODES: readonly ResultCode[] = Object.values(EXIT_CODE_TABLE).map(
  ([code, name, description]) => ({ code, name, description }),
);

const MAX_EXIT_NUMBER = 255;
/** The exit status of a process that a signal has ended is this number plus that of the signal. */
const SIGNAL_BASE = 128;

/** Describes the exit status of a command. */
export function describeExitNumber(code: number): ResultCode {
  const description =
    code === MAX_EXIT_NUMBER
      ? exitMessage('error')
      : code > SIGNAL_BASE && code < MAX_EXIT_NUMBER
        ? 'Interrupted by signal'
        : 'Unknown exit status';
  return ALL_EXIT_CODES.find(known => known.code === code) ?? { code, name: 'CRM_EX_UNKNOWN', description };
}

const BY_NUMBER = new Map<number, ExitCode>(EXIT_CODES.map(code => [exitNumber(code), code]));

/** Finds the exit code with this number; an unlisted number is `error`. */
export const exitCodeOf = (number: number): ExitCode => BY_NUMBER.get(number) ?? 'error';

/**
 * The exit status after the reader of a pipe has closed it, as in `crm_mon -1 | head`. A shell reports the same for a program that
 * SIGPIPE has ended. The tool may not have done its work, so 0 would hide a failure.
 */
const CLOSED_PIPE_STATUS = 141;

/** `code` is that of the system's error. */
export const exitNumberOfFailedWrite = (code: string | undefined): number =>
  code === 'EPIPE' ? CLOSED_PIPE_STATUS : exitNumber('io-error');
