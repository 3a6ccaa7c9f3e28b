import { type RunContext, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { instant } from '../../core/base/time.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument } from '../../core/corosync/document.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import { readSbdSettings } from '../../core/model/sbd-settings.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import {
  type ActionResult,
  act,
  type Decision,
  done,
  OK,
  type Past,
  stop,
  waitAtMost,
} from '../../planning/procedures/decision.ts';
import { RESTORE_ADVICE } from '../../planning/procedures/restore-steps.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { performOnNodes } from '../hosts/operations.ts';
import { printOutcome } from '../hosts/outcome.ts';
import { AUTHKEY } from '../hosts/scripts/nodes.ts';
import { parseVariables } from '../hosts/settings-file.ts';
import {
  checkDevices,
  checkSharedDisks,
  checkUnusedDisk,
  createDisk,
  readDiskHeader,
  runEverywhere,
  skipStartDelay,
} from '../sbd/hosts.ts';
import type { CandidateHost } from '../setup/candidates.ts';
import { exchangeKeys } from '../setup/ssh-access.ts';
import type { Session } from '../shell/session.ts';
import { readContent, selectHost } from './backup-file.ts';
import { writeFiles } from './host-files.ts';
import { type HostState, type Installation, readHostStates } from './restore-hosts.ts';

/** The hosts until their start, and then the cluster. */
type Facts = { readonly states: readonly HostState[] } | { readonly onlineNodes: readonly string[] };

type Action =
  | { readonly kind: 'keys' | 'sbd' | 'start' }
  | { readonly kind: 'files'; readonly host: ClusterHost };

const START_TIMEOUT_MS = 60_000;

/** Can be repeated. */
export const installHosts = (
  session: Session,
  context: RunContext,
  installation: Installation,
): Promise<RunResult> =>
  runSteps<Facts, Action>(context, {
    observe: async ({ attempts }) =>
      attempts.at(-1)?.action.kind === 'start'
        ? { onlineNodes: await listOnlineNodes(session) }
        : { states: await readHostStates(session, installation.hosts) },
    decide: (facts, past) => decide(facts, installation, past),
    perform: action => perform(session, installation, action),
    advice: `no service runs yet: ${RESTORE_ADVICE}`,
  });

async function listOnlineNodes(session: Session): Promise<readonly string[]> {
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  if (!reply.ok || reply.output === undefined) return session.close().then(() => []);
  const { nodes, dc } = readClusterStatus({ cib: reply.output, now: instant(Date.now()) });
  return nodes
    .filter(({ online, pending }) => dc !== undefined && online && !pending)
    .map(({ name }) => name);
}

function decide(
  facts: Facts,
  { backup, hosts, usedHosts }: Installation,
  past: Past<Action>,
): Decision<Action> {
  if ('onlineNodes' in facts) {
    const missing = hosts.flatMap(({ name }) =>
      facts.onlineNodes.some(node => isSameNodeName(node, name)) ? [] : name,
    );
    if (missing.length === 0) return done(`The cluster runs. Online: ${facts.onlineNodes.join(', ')}`);
    return (
      waitAtMost(past, 'all nodes', START_TIMEOUT_MS) ??
      stop(
        `not online: ${missing.join(', ')}; see "crm corosync status", and "journalctl -u corosync -u pacemaker" there`,
      )
    );
  }
  const taken = facts.states.find(
    ({ name, isUsed, isActive }) => isUsed && (isActive || !usedHosts.includes(name)),
  );
  if (taken !== undefined) return stop(`since the plan, ${taken.name} has got a cluster with resources`);
  const preparations: readonly Decision<Action>[] = [
    ...(hosts.length > 1 ? [act({ kind: 'keys' } as const)] : []),
    ...hosts.map(host => act({ kind: 'files', host } as const, `write the files on ${host.name}`)),
    ...(backup.hosts.some(({ usesSbd }) => usesSbd) ? [act({ kind: 'sbd' } as const, 'prepare sbd')] : []),
  ];
  return preparations[past.attempts.length] ?? act({ kind: 'start' }, 'start the cluster');
}

async function perform(session: Session, installation: Installation, action: Action): Promise<ActionResult> {
  if (action.kind === 'files') {
    const { files } = selectHost(installation.backup, action.host.name);
    return writeFiles(
      session,
      action.host,
      files.filter(({ path }) => path !== COROSYNC_CONF && path !== AUTHKEY),
    );
  }
  // These print their errors.
  const run = { keys: connectHosts, sbd: prepareSbd, start: startHosts }[action.kind];
  return (await run(session, installation)) ? OK : { kind: 'failed', lines: [] };
}

const formatConfiguration = ({ corosync, addresses }: Installation): string =>
  formatDocument(corosync).replace(
    /^(\s*ring\d_addr\s*:\s*)(\S+)/gm,
    (_, key: string, address: string) => `${key}${addresses.get(address) ?? address}`,
  );

function connectHosts(session: Session, installation: Installation): Promise<boolean> {
  const nodes = readNodes(parseDocument(formatConfiguration(installation)).document);
  return exchangeKeys(
    session,
    installation.hosts.map((host, i) => ({ ...host, addresses: [...(nodes[i]?.addresses.values() ?? [])] })),
  );
}

async function startHosts(session: Session, installation: Installation): Promise<boolean> {
  const { backup, hosts, usedHosts, enabledUnits } = installation;
  const configuration = formatConfiguration(installation);
  const authkey = backup.hosts[0]?.files.find(({ path }) => path === AUTHKEY)?.content ?? '';
  // An interrupted restore has started some hosts already.
  const isStarted = ({ name, facts }: CandidateHost): boolean =>
    facts.configuration === configuration &&
    facts.units.activeUnits.includes('pacemaker') &&
    !usedHosts.includes(name);
  const starts = hosts
    .filter(host => !isStarted(host))
    .map(async host => {
      const outcome = await performOnNodes(session, [host], {
        kind: 'install-node',
        files: { configuration, authkey },
        enabledUnits: enabledUnits.get(host.name),
      });
      return printOutcome(session, outcome);
    });
  return !(await Promise.all(starts)).includes(false);
}

async function prepareSbd(session: Session, { backup, hosts, newDisks }: Installation): Promise<boolean> {
  const users = hosts.filter(({ name }) => selectHost(backup, name).usesSbd);
  const [first] = users;
  if (first === undefined) return true;
  const loadDriver =
    '[ ! -e /etc/modules-load.d/sbd-watchdog.conf ] || modprobe -a $(cat /etc/modules-load.d/sbd-watchdog.conf)';
  if (!(await runEverywhere(session, users, loadDriver, 'load the driver of the watchdog'))) return false;
  for (const host of users) {
    const file = selectHost(backup, host.name).files.find(({ path }) =>
      /^\/etc\/(?:default|sysconfig)\/sbd$/.test(path),
    );
    const variables = parseVariables(readContent(file));
    if (
      !(await checkDevices(
        session,
        [host],
        variables.SBD_WATCHDOG_DEV || '/dev/watchdog',
        readSbdSettings(variables).disks,
      ))
    )
      return false;
  }
  for (const disk of newDisks) {
    // The disk may have got a header or a file system since the plan.
    if ((await readDiskHeader(session, first, disk.path)) !== undefined) continue;
    if (
      !(await checkUnusedDisk(session, first, disk.path, { keepsHeader: true })) ||
      !(await createDisk(session, first, disk.path, disk))
    )
      return false;
  }
  return (
    (await checkSharedDisks(
      session,
      users,
      backup.sbdDisks.map(({ path }) => path),
    )) &&
    (await skipStartDelay(session, users)) &&
    runEverywhere(session, users, 'systemctl daemon-reload && systemctl --quiet enable sbd', 'enable sbd')
  );
}
