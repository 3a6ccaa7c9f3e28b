/** `cluster drill` and `cluster crash_test`: cause a fault, measure the recovery, and restore the cluster. */

import { renewSlots } from '../../client/primary-facts.ts';
import { type ProcedureResult, queryEvents } from '../../client/procedure.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument, type Section } from '../../core/corosync/document.ts';
import { readCorosyncTimes } from '../../core/corosync/times.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute } from '../../core/xml/element.ts';
import {
  DAEMONS,
  type DrillRequest,
  describeFault,
  planDrill,
} from '../../planning/procedures/drill/drill.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { readHostFile } from '../../system/ssh/host-files.ts';
import {
  MAY_STOP_OPTION,
  markProcedure,
  parseTimeout,
  reportResult,
  requireLiveCluster,
  WAIT_OPTIONS,
  withClient,
} from '../cib/client.ts';
import { printPlan, queryDurations } from '../cib/plan.ts';
import { findClusterHosts, getCorosyncPath } from '../hosts/cluster-hosts.ts';
import { runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import { parseOptions, runWithAnswers } from '../setup/arguments.ts';
import { DrillRun, type DrillSetting } from './drill-run.ts';
import { confirmMoves, readConsent } from './move-findings.ts';
import { queryVotes } from './votes.ts';

const FLAG = { type: 'boolean' } as const;
const OPTIONS = { ...WAIT_OPTIONS, ...MAY_STOP_OPTION, stay: FLAG, yes: { ...FLAG, short: 'y' } } as const;
const CRASH_TEST_OPTIONS = {
  ...OPTIONS,
  'kill-sbd': FLAG,
  'kill-corosync': FLAG,
  'kill-pacemakerd': FLAG,
  'split-brain-iptables': FLAG,
  'fence-node': { type: 'string' },
  'kill-loop': { ...FLAG, short: 'l' },
  force: { ...FLAG, short: 'f' },
} as const;

interface Options {
  readonly plan?: boolean;
  readonly stay?: boolean;
  readonly yes?: boolean | undefined;
  readonly timeout?: string;
  readonly 'may-stop'?: readonly string[];
}

type Target = Omit<DrillRequest, 'mayStop'>;

export async function runDrill(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, OPTIONS));
  if (parsed === undefined) return false;
  const target = readTarget(parsed.positionals);
  return target === undefined
    ? session.error(
        `usage: drill service RSC [NODE] | cut NODE | fence NODE | daemon ${DAEMONS.join('|')} [NODE]`,
      )
    : carryOut(session, target, parsed.values);
}

function readTarget([kind, first, second, ...others]: readonly string[]): Target | undefined {
  if (first === undefined || others.length > 0) return undefined;
  if (kind === 'cut' || kind === 'fence') return second === undefined ? { kind, node: first } : undefined;
  const isValid = kind === 'service' || (kind === 'daemon' && DAEMONS.some(name => name === first));
  return isValid ? { kind, subject: first, node: second } : undefined;
}

/** As in crmsh, all faults but the fencing hit this host. */
export async function runCrashTest(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, CRASH_TEST_OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  const daemons = DAEMONS.filter(name => values[`kill-${name}`]);
  const [target, ...others]: readonly Target[] = [
    ...daemons.map(subject => ({ kind: 'daemon', subject, repeats: values['kill-loop'] }) as const),
    ...(values['fence-node'] === undefined ? [] : [{ kind: 'fence', node: values['fence-node'] } as const]),
    ...(values['split-brain-iptables'] ? [{ kind: 'cut' } as const] : []),
  ];
  if (target === undefined || others.length + positionals.length > 0)
    return session.error(
      'crash_test needs one of --kill-sbd, --kill-corosync, --kill-pacemakerd, --fence-node NODE and --split-brain-iptables',
    );
  return carryOut(session, target, { ...values, yes: values.yes ?? values.force });
}

async function carryOut(session: Session, target: Target, options: Options): Promise<boolean> {
  const timeoutMs = session.accept(parseTimeout(options.timeout));
  if (timeoutMs === undefined || !requireLiveCluster(session)) return false;
  return withClient(session, async client => {
    const run = await prepare(
      { session, client, timeoutMs, staysMoved: options.stay === true },
      { ...target, mayStop: options['may-stop'] ?? [], ...readConsent(session) },
    );
    if ('outcome' in run) return reportResult(session, run);
    printSteps(run);
    if (!(await confirmMoves(session, { ...run.drill, asks: false }))) return false;
    if (options.plan) return true;

    const isConfirmed = await runWithAnswers(session, options.yes, () => session.confirm('Begin the drill'));
    if (!isConfirmed || client.isInterrupted())
      return session.error('not confirmed; nothing was changed (-y confirms)');

    // The drill is planned again before its fault, and so sees a slot that is new.
    await renewSlots(client, run.drill.primaries);
    const command = ['crm cluster drill', run.drill.kind, run.drill.subject ?? [], run.drill.node]
      .flat()
      .join(' ');
    return reportResult(
      session,
      await markProcedure(session, client, command, marked => new DrillRun({ ...run, client: marked }).run()),
    );
  });
}

const refuse = (...lines: readonly string[]): ProcedureResult => ({ outcome: 'refused', lines });

async function prepare(
  base: Omit<DrillSetting, 'drill' | 'host'>,
  request: DrillRequest,
): Promise<DrillSetting | ProcedureResult> {
  const { session, client } = base;
  const input = await client.readInput();
  const identity = await client.request({ kind: 'controller', operation: 'who-am-i' });
  const ownNode =
    identity.ok && identity.output !== undefined ? attribute(identity.output, 'node') : undefined;
  if ((await queryEvents(client)) === undefined)
    return refuse('a drill needs the permission to read the history');
  const corosync = await readCorosync(session, input);
  const times = corosync && readCorosyncTimes(corosync);
  const drill = planDrill(
    input,
    { ...request, node: request.node ?? (request.kind === 'service' ? undefined : ownNode) },
    {
      durations: await queryDurations(session),
      detectionMs: times && times.tokenMs + times.consensusMs,
      keepsQuorum: await queryVotes(session),
    },
  );
  if ('refusals' in drill) return refuse(...drill.refusals);
  const { kind, node: name } = drill;
  const isLocal = isSameNodeName(name, ownNode);
  if (corosync === undefined) {
    if (kind === 'fence' || (kind === 'service' && isLocal))
      return { ...base, drill, host: isLocal ? { name } : undefined };
    return refuse(
      kind === 'service' ? `run this drill on ${name}` : 'this drill needs a cluster with Corosync',
    );
  }
  const hosts = await findClusterHosts(session, readNodes(corosync));
  const host = isLocal
    ? { name }
    : (hosts.find(entry => isSameNodeName(entry.name, name)) ?? { name, host: name });
  const access =
    kind === 'fence'
      ? undefined
      : await runOperation(session, host, { kind: 'log-in' }, { timeoutSeconds: 30 });
  if (access !== undefined && access.status !== 0)
    return refuse(`cannot connect to ${name} over ssh: ${describeFailure(access)}`);
  return { ...base, drill, host };
}

/** Nothing for the local bus: the systemd and the firewall of this machine are not those of its nodes. */
async function readCorosync(session: Session, input: ScheduleInput): Promise<Section | undefined> {
  const isOnLocalBus = readClusterStatus(input).options.values.get('cluster-infrastructure') === 'local-bus';
  if (isOnLocalBus || session.environment[NODE_FOLDER_VARIABLE]) return undefined;
  const file = await readHostFile(session.io.runCommand, { path: getCorosyncPath(session) });
  return file.status === 0 ? parseDocument(file.output).document : undefined;
}

function printSteps({ session, drill, host, staysMoved }: DrillSetting): void {
  const { kind, node, subject, repeats } = drill;
  const steps = [
    describeFault(drill),
    'wait until all services run, and print the times',
    kind === 'service' ? `clean up the failure of ${subject}` : `wait until ${node} has joined again`,
    ...(staysMoved
      ? []
      : ['move back each service that has moved, which interrupts it again (--stay leaves it)']),
  ];
  session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
  printPlan(session, drill.plan);
  const mayBeFenced = kind !== 'service' && (subject !== 'pacemakerd' || repeats);
  if (mayBeFenced && host !== undefined && host.host === undefined)
    session.warn(
      'this command ends when its host is fenced, without a report or a restoration: run it on another node',
    );
  else if (kind === 'cut' && drill.hasOnePeer) session.warn('of two nodes, either can be fenced after a cut');
}
