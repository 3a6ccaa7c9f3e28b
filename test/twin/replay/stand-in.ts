/** The behaviour of `../lab/stand-in` on a simulated host. */
import type { ExitResult, Program } from '../../../src/host/agents/agent-process.ts';
import type { Call } from '../cluster.ts';
import { DEFAULT_SCORES } from '../stand-ins.ts';
import type { Host } from './host.ts';

const RUN_MS = 10;
const CHANGE_MS = 150;

/** `schedule` drops its function if the agent was killed. */
interface Run {
  readonly host: Host;
  readonly program: Program;
  readonly schedule: (delay: number, run: () => void) => void;
  readonly exit: (result: ExitResult) => void;
}

export function runStandIn(run: Run): void {
  const { host, program, schedule, exit } = run;
  const { world } = host;
  const name = program.path.replace(/.*\//, '');
  const metadata = world.standIns[name] ?? '';
  const description = describeCall(name, program);
  if (/^meta-?data$/.test(description.action)) {
    schedule(RUN_MS, () => exit({ status: 0, stdout: metadata, stderr: '' }));
    return;
  }
  const call: Call = { node: host.name, ...description, begin: world.countEvent() };
  world.calls.push(call);
  const finish = (status: number, stdout = '', stderr = '') => {
    Object.assign(call, { end: world.countEvent(), result: String(status) });
    exit({ status, stdout, stderr });
  };
  const fault = world.takeFault(call) ?? 'sleep=0';
  if (fault === 'hang') Object.assign(call, { end: world.countEvent(), result: fault });
  else if (!fault.startsWith('sleep='))
    schedule(RUN_MS, () =>
      finish(Number(fault), '', call.kind === 'resource' ? 'ocf-exit-reason:planned fault\n' : ''),
    );
  else {
    const isChange =
      call.kind === 'resource' && /^(?:start|stop|promote|demote|migrate_.*)$/.test(call.action);
    schedule(Number(fault.slice('sleep='.length)) * 1000 + (isChange ? CHANGE_MS : RUN_MS), () => {
      if (call.kind === 'alert') finish(0);
      else if (call.kind === 'fence') finish(...fence(host, call));
      else {
        const status = changeService(host, call, metadata);
        changeScore(run, call, () => finish(status));
      }
    });
  }
}

const readInput = (input: string, name: string): string | undefined =>
  new RegExp(`^(?:${name})=(.*)`, 'm').exec(input)?.[1];

function describeCall(name: string, { arguments: [word = ''], environment, input = '' }: Program) {
  const common = { environment, input };
  if (name === 'alert') {
    const { CRM_alert_recipient: recipient, CRM_alert_kind: action = '' } = environment;
    return { ...common, kind: 'alert', subject: recipient || 'none', action } as const;
  }
  if (name.startsWith('fence_')) {
    const action = readInput(input, 'action') ?? '';
    return { ...common, kind: 'fence', subject: readInput(input, 'label') ?? name, action } as const;
  }
  const isProbe = word === 'monitor' && (environment.OCF_RESKEY_CRM_meta_interval ?? '0') === '0';
  const subject = environment.OCF_RESOURCE_INSTANCE ?? '';
  return { ...common, kind: 'resource', subject, action: isProbe ? 'probe' : word } as const;
}

function fence({ world }: Host, { action, input }: Call): [status: number, output?: string] {
  if (action === 'list') return [0, `${[...world.hosts.keys()].join('\n')}\n`];
  if (!/^(?:on|off|reboot)$/.test(action) || readInput(input, 'switches') === 'no') return [0];
  const target = world.hosts.get(readInput(input, 'nodename') ?? readInput(input, 'plug|port') ?? '');
  if (action === 'on') target?.powerOn();
  else if (action === 'off') target?.powerOff();
  else target?.reboot();
  return [target === undefined ? 1 : 0];
}

function changeService(
  { services, world }: Host,
  { subject, action, environment }: Call,
  metadata: string,
): number {
  const role = services.get(subject);
  const machine = world.hosts.get(environment.OCF_RESKEY_machine ?? '');
  switch (action) {
    case 'start':
    case 'migrate_from':
      services.set(subject, role ?? 'started');
      machine?.powerOn();
      return 0;
    case 'stop':
    case 'migrate_to':
      if (action === 'stop' && role !== undefined) machine?.powerOff();
      services.delete(subject);
      return 0;
    case 'promote':
    case 'demote':
      if (role === undefined) return 7;
      services.set(subject, action === 'promote' ? 'promoted' : 'started');
      return 0;
    case 'probe':
    case 'monitor':
      return role === undefined ? 7 : role === 'promoted' ? 8 : 0;
    case 'notify':
    case 'validate-all':
      return 0;
    default:
      return new RegExp(`<action [^>]*name="${action}"`).test(metadata) ? 0 : 3;
  }
}

function changeScore({ host, schedule }: Run, { action, environment }: Call, finish: () => void): void {
  const score = new RegExp(`(?:^|,)${host.name}:([^,]*)`).exec(
    environment.OCF_RESKEY_scores || DEFAULT_SCORES,
  )?.[1];
  const isStart = /^(?:start|migrate_from)$/.test(action) && score !== undefined;
  if (environment.OCF_RESKEY_CRM_meta_promoted_max === undefined || (!isStart && action !== 'stop')) finish();
  else
    host.runTool(
      ['crm_attribute', '--promotion', isStart ? `--update=${score}` : '--delete'],
      environment,
      () => schedule(1, finish),
    );
}
