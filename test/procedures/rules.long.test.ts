/** The sweep must fail without each of the five rules. */
import { testOmissions } from './omissions.ts';

const OMISSIONS = [
  {
    title: 'a roll does not look again before a reboot',
    file: 'planning/procedures/roll/steps.ts',
    change: [/function requireEmptyHost.*/, '$& return undefined;'],
    run: ['roll', 'a healthy pair', /^the end of the standby at \d+ command a/],
    violation: /^rule 1: reboot of a in use/m,
  },
  {
    title: 'an unknown result counts as a success',
    file: 'client/procedure-runner.ts',
    change: ["result.kind === 'ok' ||", "$& result.kind === 'unknown' ||"],
    run: ['roll', 'a healthy pair', /^timeout at \d+ command a/],
    violation: /^rule 1: reboot of a without its patch/m,
  },
  {
    title: 'a drain keeps its standby',
    file: 'planning/procedures/aftermath.ts',
    change: ['const canHelp =', '$& false &&'],
    run: ['drain', 'a bad patch'],
    violation: /^rule 2: web stays down/m,
  },
  {
    title: 'the last lines are missing',
    file: 'client/procedure-runner.ts',
    change: ['...(rest?.lines ?? []),', ''],
    run: ['roll', 'a healthy pair', /^failure at \d+ command a/],
    violation: /^rule 2: the last lines lack "standby"/m,
  },
  {
    title: 'a switchover does not look where the service is',
    file: 'planning/procedures/procedure.ts',
    change: ['misses.length > 0', 'false'],
    run: ['switchover', 'a healthy pair', /^a standby of a/],
    violation: /^rule 3: a success, but without the move/m,
  },
  {
    title: 'a procedure has no mark',
    file: 'client/procedure-mark.ts',
    change: ['await renew();', 'return run(context);'],
    run: ['drill of a service', 'a healthy pair'],
    violation: /^rule 4: the health has no running procedure/m,
  },
  {
    title: 'a colleague gets no warning',
    file: 'crmsh/procedures/colleagues.ts',
    change: ['session.usesCibFile', 'true'],
    run: ['drain', 'a healthy pair', /^the end of the standby/],
    violation: /^rule 4: "node online b" has no warning/m,
  },
  {
    title: 'a hang-up interrupts',
    file: 'crmsh/cib/interruption.ts',
    change: ["['SIGINT',", "$& 'SIGHUP',"],
    run: ['switchover', 'a healthy pair', /^hang-up/],
    violation: /^rule 4: a hang-up has changed the result/m,
  },
  {
    title: 'a restore enables the start at boot',
    file: 'crmsh/procedures/restore-hosts.ts',
    change: ['selectHost(backup, name).enabledUnits ??', ''],
    run: ['restore on new hosts', 'a quorum device, and no start at boot'],
    violation: /^rule 5: a starts at boot/m,
  },
];

testOmissions('./scenarios.ts', OMISSIONS);
