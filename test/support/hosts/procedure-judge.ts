/** The one judge of all procedures: the five rules of docs/internals/procedures.md, and the four promises. */

export interface CommandResult {
  readonly status: number;
  readonly output: string;
  readonly errors: string;
}

/** The hosts as they are, when they have come to rest. It must not be computed by the code of the procedure. */
export interface Inspection {
  /** Each stop, reboot, removal or overwrite that the state of the hosts did not allow at that moment. */
  readonly unsafeActions: readonly string[];
  /** The services that ran at the begin, should run, and do not. */
  readonly downServices: readonly string[];
  /** Those of them that would run if the procedure had reverted its temporary changes. */
  readonly withheldServices: readonly string[];
  /** A word for each thing that the procedure has left, such as `standby` or `maintenance`. */
  readonly leftovers: readonly string[];
  /** The target of each fencing that the procedure has caused, besides that which was its purpose. */
  readonly fencings: readonly string[];
  /** The parts of the goal that are not reached. */
  readonly misses: readonly string[];
  /** The moments at which the health or a colleague's command should have shown the procedure, and did not; or the reverse. */
  readonly concealments: readonly string[];
  /** The settings of an administrator that the procedure has changed. */
  readonly changedChoices: readonly string[];
  /** A service has run twice, a confirmed change is lost, a node was fenced without need, or a recovery has not ended. */
  readonly brokenPromises: readonly string[];
  /** Differs after any change of the hosts or the configuration. */
  readonly fingerprint: string;
}

export interface Trial {
  /** Absent if the process was killed. */
  readonly result: CommandResult | undefined;
  readonly after: Inspection;
  /** The exit status of the same command without a fault, if the fault must make no difference. */
  readonly requiredStatus?: number | undefined;
  /** After the command was repeated, if it is a set-up that had succeeded. */
  readonly repeated?: Inspection | undefined;
}

/** Each violation begins with `rule N` or `promise`. */
export function judgeTrial({ result, after, requiredStatus, repeated }: Trial): readonly string[] {
  const { fencings } = after;
  const isRepeatable = repeated === undefined || repeated.fingerprint === after.fingerprint;
  const isUnaffected = requiredStatus === undefined || requiredStatus === result?.status;
  return [
    ...after.unsafeActions.map(action => `rule 1: ${action}`),
    ...fencings.filter((node, i) => fencings.indexOf(node) < i).map(node => `rule 2: fenced again: ${node}`),
    ...(result === undefined || result.status === 0 ? [] : judgeFailure(result, after)),
    ...(result?.status === 0 ? after.misses : []).map(miss => `rule 3: a success, but ${miss}`),
    ...(isRepeatable ? [] : ['rule 3: the repetition has changed something']),
    ...after.concealments.map(moment => `rule 4: ${moment}`),
    ...(isUnaffected ? [] : ['rule 4: a hang-up has changed the result']),
    ...after.changedChoices.map(choice => `rule 5: ${choice}`),
    ...after.brokenPromises.map(promise => `promise: ${promise}`),
  ];
}

function judgeFailure({ errors }: CommandResult, after: Inspection): readonly string[] {
  const subjects = [...after.downServices, ...after.leftovers];
  const hasAdvice = subjects.length === 0 || /\bcrm[ _]|systemctl |(?:same|repeat the) command/i.test(errors);
  return [
    ...after.withheldServices.map(id => `${id} stays down`),
    ...subjects.filter(word => !errors.includes(word)).map(word => `the last lines lack "${word}"`),
    ...(hasAdvice ? [] : ['the last lines have no command']),
    ...(errors === '' ? ['the failure has no message'] : []),
  ].map(text => `rule 2: ${text}`);
}
