/** Replaces the values that may rightly vary between two runs of one product: times, counters, versions and process ids. */

const DATE = String.raw`\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z| ?[+-]\d\d:?\d\d)?`;
const LOCAL_DATE = String.raw`\w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d \d{4}`;

const MASKS: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`${DATE}|${LOCAL_DATE}|\\b\\d\\d:\\d\\d:\\d\\d\\.\\d+`, 'g'), 'TIME'],
  [/\b(?:1[7-9]|[2-3]\d)\d{8}\b/g, 'TIME'],
  [/[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g, 'UUID'],
  [/\d+:-1:0:x{8}[x-]+/g, 'KEY'],
  // The numbers of an action and its transition.
  [/\d+:-?\d+:(-?\d+):UUID/g, 'KEY:$1'],
  [/\b(?:2\.1\.5|3\.0\.0)(?:-[\w.]+| \(pacemaker-ts [\d.]+\))?/g, 'VERSION'],
  [/\b3\.(?:16\.1|20\.0)\b/g, 'FEATURE-SET'],
  [/\b(pacemaker-controld|stonith_admin|stonith-api)\.\d+/g, '$1.PID'],
  [/ after \d+(?:\.\d+)?m?s(?:\d+ms)?$/gm, ''],
  [/\(\d+\) (?=[\w-]+(?::|$))/gm, '(CALL) '],
  [/\b(call|exec|queued|exec-time|queue-time|epoch|num_updates|call-id)=("?)\d+(?:ms)?\2/g, '$1=N'],
];

export const maskText = (text: string): string =>
  MASKS.reduce((result, [pattern, mask]) => result.replace(pattern, mask), text);

/** Attributes and variables of which only the presence counts. */
const VARYING = new RegExp(
  `^(?:${[
    'epoch|num_updates|crm-debug-origin|api-version|call|call-id|exec|exec-time|queued|queue-time',
    'CRM_(?:alert|notify)_(?:exec_time|node_sequence|timestamp_usec)',
    'INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID',
  ].join('|')})$`,
);

/** Lists in the order of a hash table. */
const UNORDERED =
  /^(?:op-force-restart|op-secure-params|OCF_RESKEY_CRM_meta_notify_(?:all|available)_uname)$/;

export function maskValue(name: string, value: string): string {
  // The call id of a pending operation.
  if (VARYING.test(name)) return value === '-1' ? value : 'N';
  return UNORDERED.test(name) ? value.trim().split(/ +/).sort().join(' ') : maskText(value);
}
