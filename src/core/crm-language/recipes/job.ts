/** The recipe `job`: a timer of systemd that is active on one node. `host/agents/systemd-timer.ts` has the rules for its runs. */
import { check } from './conditions.ts';
import { type Derivation, optional, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';

const TIMER: types.ParameterType = {
  expected: 'the name of a timer, without its folder',
  example: 'report.timer',
  read: (text, others) => {
    const unit = types.UNIT.read(text, others);
    if (unit === undefined || /\.(?:service|socket|mount|path)$/.test(unit)) return undefined;
    return unit.endsWith('.timer') ? unit : `${unit}.timer`;
  },
};

export const JOB: Recipe = {
  title: 'Scheduled job',
  page: 'operating/own-application.md#run-a-job',
  category: 'Basic',
  summary: 'a systemd timer whose job runs on one node',
  conditions: [
    ...check('boot-start', 'taken-unit', 'no-calendar'),
    {
      text: 'Write the job so that it survives a kill, and so that its next run does the work of a missed one.',
      reason:
        'The cluster reports a missed or cut-off run, but only you know whether a repetition is harmless.',
    },
  ],
  parameters: {
    timer: required(TIMER, 'Systemd timer', 'name of a timer with OnCalendar=, such as report.timer'),
    with: {
      ...optional(types.ID, 'Service', 'id of the service on whose node it runs, or on whose primary'),
      isUsual: true,
    },
  },
  // The service of `with` waits for the stop of the job, which is killed after 20 s.
  text: `primitive {id} systemd:{timer} params {variables} meta needs-calendar=true self-heal=true \\
  op start timeout=30s op stop timeout=30s op monitor interval=10s timeout=30s
colocation {id}-with-{with} inf: {id} {beside} influence=false
order {id}-after-{with} Mandatory: {first} {id}:start`,
  takesVariables: true,
  derive: deriveJob,
};

function deriveJob(values: ReadonlyMap<string, string>, cluster: TargetCluster | undefined): Derivation {
  const service = values.get('with');
  if (service === undefined) return { values: {} };

  const clone = cluster?.findPromotable(service);
  return clone === undefined
    ? { values: { beside: service, first: `${service}:start` } }
    : { values: { beside: `${clone}:Promoted`, first: `${clone}:promote` } };
}
