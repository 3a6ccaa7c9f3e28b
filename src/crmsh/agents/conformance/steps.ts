/** The life of a resource, as the cluster can demand it from an agent. A started resource is stopped at the end. */
import { hostname } from 'node:os';
import { describeRemains } from '../../../core/daemons/executor/verify-stop.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { attribute } from '../../../core/xml/element.ts';
import { describeNeedOfLinux, platform } from '../../../system/platform/platform.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import type { Step, Trial } from './trial.ts';
import type { Verdict, VerdictList } from './verdicts.ts';

/** How long the test waits for a late effect of an action, to name the mistake. */
const LATE_EFFECT_MS = 3000;
/** Helpers may outlive a stop by this time, such as the `arping` of IPaddr2. */
const HELPER_MS = 6000;

const STOPPED = [OCF.notRunning];
const RUNNING = [OCF.ok, OCF.degraded];
const PROMOTED = [OCF.runningPromoted, OCF.degradedPromoted];

const succeeds = (action: string, remedy: string): Step => ({ action, expected: [OCF.ok], remedy });

const probe = (expected: readonly number[], remedy: string): Step => ({
  action: 'monitor',
  parameters: { CRM_meta_interval: '0' },
  expected,
  remedy,
});

const monitor = (expected: readonly number[], remedy: string, parameters = {}): Step => ({
  ...probe(expected, remedy),
  parameters: { CRM_meta_interval: '10000', ...parameters },
});

const FIRST_PROBE = probe(
  STOPPED,
  'monitor must exit 7 if the service is stopped: the cluster probes every node, and takes another status for a failure',
);
const ALREADY_RUNNING =
  'the service already runs, so the test has changed nothing: stop it, or use other parameters. If it does not run, monitor must exit 7';
const START = succeeds(
  'start',
  'start must exit 0 when the service runs; check the parameters and the output',
);
const STOP = succeeds(
  'stop',
  'stop must exit 0 when the service has ended: after a failed stop, the node is fenced',
);
const VERIFIED_STOP: Step = { ...STOP, listsParts: true };

export interface Run {
  readonly trial: Trial;
  readonly verdicts: VerdictList;
  /** Aborts when the user interrupts the test. */
  readonly signal: AbortSignal;
  /** Stop a service that already runs. */
  readonly isForced: boolean;
}

export async function runSteps(run: Run): Promise<void> {
  if (!(await ensureStopped(run)) || !(await testValidation(run)) || run.signal.aborted) return;
  let hasStarted = false;
  try {
    hasStarted = await testActiveService(run);
  } finally {
    hasStarted = (await testStop(run, { hasStarted })) && hasStarted;
  }
  if (hasStarted && !run.signal.aborted) await testRestart(run);
}

const check = async ({ trial, verdicts }: Run, name: string, step: Step): Promise<boolean> =>
  verdicts.add(name, await trial.run(step));

/** Ends at the first failure. */
async function checkAll(run: Run, steps: Readonly<Record<string, Step>>): Promise<boolean> {
  for (const [name, step] of Object.entries(steps)) {
    if (run.signal.aborted || !(await check(run, name, step))) return false;
  }
  return true;
}

/** After any other result than "stopped", the service may be active, and is not the test's own. */
async function ensureStopped(run: Run): Promise<boolean> {
  const { trial, verdicts, isForced } = run;
  const result = await trial.run(FIRST_PROBE);
  const isActive = [...RUNNING, ...PROMOTED].some(status => status === result.exitStatus);
  if (!isActive) return verdicts.add('probe', result);
  if (!isForced) return verdicts.add('probe', { ...result, remedy: ALREADY_RUNNING });
  verdicts.add('probe', {
    grade: 'warning',
    text: 'the service already runs, and is stopped because of --force',
  });
  return checkAll(run, { 'first stop': STOP, probe: FIRST_PROBE });
}

async function testValidation(run: Run): Promise<boolean> {
  const { trial, verdicts } = run;
  if (!trial.isOcf) return true;
  const remedy = 'exit 3 for an action that the agent does not have: the cluster takes 0 for success';
  const unknown = await trial.run({ action: 'no-such-action', expected: [OCF.unimplemented], remedy });
  const isHarmless = unknown.grade === 'FAILED' && (unknown.exitStatus ?? OCF.ok) !== OCF.ok;
  verdicts.add('unknown action', isHarmless ? { ...unknown, grade: 'warning' } : unknown);
  if (!trial.hasAction('validate-all')) return true;
  const advice =
    'correct the parameters or install what is missing; if all is right, validate-all must exit 0';
  return check(run, 'validate-all', succeeds('validate-all', advice));
}

/** Returns whether the service has started. */
async function testActiveService(run: Run): Promise<boolean> {
  if (
    !(await check(run, 'start', { ...START, listsParts: true })) ||
    !(await checkEffect(run, 'start', RUNNING))
  )
    return false;
  const isSound = await checkAll(run, {
    'probe while running': probe(
      RUNNING,
      'a probe must find a running service, or the cluster starts a second one',
    ),
    ...listDeepMonitors(run.trial),
    'start again': succeeds(
      'start',
      'start must exit 0 if the service already runs: begin it with a monitor',
    ),
    'monitor after start again': monitor(RUNNING, 'start must leave a running service alone'),
    ...listOptionalSteps(run.trial),
  });
  if (isSound && run.trial.isPromotable) await testPromotion(run);
  return true;
}

function listDeepMonitors(trial: Trial): Record<string, Step> {
  const depths = trial.listActions('monitor').map(action => attribute(action, 'depth') ?? '0');
  const remedy = 'monitor must exit 0 at each depth in the metadata while the service runs';
  return Object.fromEntries(
    depths
      .filter(depth => depth !== '0')
      .map(depth => [`monitor at depth ${depth}`, monitor(RUNNING, remedy, { OCF_CHECK_LEVEL: depth })]),
  );
}

/** A migration is not tested: it needs a second host. */
function listOptionalSteps(trial: Trial): Record<string, Step> {
  const parameters = {
    CRM_meta_notify_type: 'post',
    CRM_meta_notify_operation: 'start',
    CRM_meta_notify_start_uname: hostname(),
  };
  const steps = ['reload', 'reload-agent', 'notify']
    .filter(action => trial.hasAction(action))
    .flatMap(action => {
      const step = succeeds(
        action,
        `${action} must exit 0; if the agent lacks it, delete it from the metadata`,
      );
      return [
        [action, action === 'notify' ? { ...step, parameters } : step],
        [`monitor after ${action}`, monitor(RUNNING, `${action} must leave the service running`)],
      ];
    });
  return Object.fromEntries(steps);
}

async function testPromotion(run: Run): Promise<void> {
  const testChange = async (action: string, role: string, expected: readonly number[]) =>
    (await checkAll(run, {
      [action]: succeeds(action, `${action} must exit 0 when the service is ${role}`),
    })) &&
    (await checkEffect(run, action, expected)) &&
    checkAll(run, {
      [`${action} again`]: succeeds(action, `${action} must exit 0 if the service is already ${role}`),
      [`probe while ${role}`]: probe(
        expected,
        `a probe must exit ${expected[0]} while the service is ${role}`,
      ),
    });
  await testChange('promote', 'promoted', PROMOTED);
  // The cluster also demotes after a failed promotion.
  await testChange('demote', 'unpromoted', RUNNING);
}

/** Distinguishes an action that returns too early from one without effect. */
async function checkEffect(run: Run, action: string, expected: readonly number[]): Promise<boolean> {
  const { trial, verdicts } = run;
  const remedy = `either ${action} has no effect and must not exit 0, or monitor is wrong: it must exit ${expected[0]} now`;
  const step = monitor(expected, remedy);
  const name = `monitor after ${action}`;
  const result = await trial.run(step);
  if (result.grade !== 'FAILED' || result.exitStatus === undefined) return verdicts.add(name, result);
  const isLate = await waitUntil(async () => (await trial.run(step)).grade !== 'FAILED', LATE_EFFECT_MS);
  const lateRemedy = `${action} has returned too early: it must wait until monitor exits ${expected[0]}`;
  return verdicts.add(name, isLate ? { ...result, remedy: lateRemedy } : result);
}

/** Also runs after an interruption. */
async function testStop(run: Run, { hasStarted }: { readonly hasStarted: boolean }): Promise<boolean> {
  const { parts } = run.trial;
  const isStopped = (await check(run, 'stop', VERIFIED_STOP)) && (await checkEffect(run, 'stop', STOPPED));
  if (!isStopped) return warnOfActiveService(run);
  const again = 'stop must exit 0 if the service is already stopped: after a failed stop, the node is fenced';
  const isRepeatable = await checkAll(run, {
    'stop again': succeeds('stop', again),
    'probe after stop': FIRST_PROBE,
  });
  const helperEnd = performance.now() + HELPER_MS;
  const isClean = await checkProcesses(run);
  if (hasStarted && isRepeatable)
    run.verdicts.add('verify-stop', await judgeVerifyStop(run, parts, helperEnd));
  return isClean && isRepeatable;
}

/** `parts`: those of the running service. Repeats the stop as the executor would. */
async function judgeVerifyStop({ trial }: Run, parts: readonly string[], end: number): Promise<Verdict> {
  if (!platform.isLinux) return { grade: 'note', text: `not tried: ${describeNeedOfLinux('it')}` };
  const stop = () => trial.run(VERIFIED_STOP).then(() => trial.parts.length === 0);
  if (parts.length + trial.parts.length === 0)
    return { grade: 'note', text: 'no effect: no process, address or mount of the service was found' };
  if (trial.parts.length === 0 || (await waitUntil(stop, end - performance.now())))
    return { grade: 'note', text: `fit: the stop has removed ${parts.join(', ')}` };
  const remedy = 'verify-stop would end such a process at each stop, and fail for an address or a mount';
  return { grade: 'note', text: `not fit: ${describeRemains(trial.parts)}`, remedy };
}

function warnOfActiveService({ verdicts }: Run): false {
  verdicts.add('end', {
    grade: 'warning',
    text: 'the service may still be active',
    remedy: 'stop it by hand',
  });
  return false;
}

async function checkProcesses({ trial, verdicts }: Run): Promise<boolean> {
  if (await waitUntil(() => trial.listProcesses().length === 0, HELPER_MS))
    return verdicts.add('processes after stop', { grade: 'ok', text: 'none' });
  return verdicts.add('processes after stop', {
    grade: 'FAILED',
    text: `still running: ${trial.listProcesses().join(', ')}`,
    remedy:
      'stop must end all processes of the service, and a second start must not create more; kill these by hand',
  });
}

async function testRestart(run: Run): Promise<void> {
  const remedy = 'stop must delete what prevents the next start, such as a lock file';
  await checkAll(run, {
    'start after stop': succeeds('start', remedy),
    'monitor after restart': monitor(RUNNING, remedy),
  });
  const isStopped = (await check(run, 'last stop', STOP)) && (await check(run, 'last probe', FIRST_PROBE));
  if (!isStopped) warnOfActiveService(run);
}
