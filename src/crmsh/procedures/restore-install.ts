import { type RunContext, type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { instant } from '../../core/base/time.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { formatDocument, parseDocument } from '../../core/corosync/document.ts';
import { readSbdSettings } from '../../core/model/sbd-settings.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { getWatchdog } from '../../observation/settings-file.ts';
import { OK } from '../../planning/procedures/decision.ts';
import { RESTORE_ADVICE } from '../../planning/procedures/restore/steps.ts';
import {
  decideInstallation,
  type InstallAction,
  type InstallFacts,
} from '../../planning/procedures/setup/install-steps.ts';
import { parseEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { performOnNodes, performOperation } from '../hosts/operations.ts';
import { combineOutcomes, type Outcome, performInTurn, printNotes } from '../hosts/outcome.ts';
import { AUTHKEY } from '../hosts/scripts/nodes.ts';
import type { Session } from '../session/session.ts';
import type { CandidateHost } from '../setup/candidates.ts';
import { readDiskHeader } from '../setup/sbd/hosts.ts';
import {
  checkDevices,
  checkSharedDisks,
  checkUnusedDisks,
  createDisk,
  skipStartDelay,
} from '../setup/sbd/tasks.ts';
import { exchangeKeys } from '../setup/ssh-access.ts';
import { type Backup, readContent, selectHost } from './backup-file.ts';
import { writeFiles } from './host-files.ts';
import { type Installation, readHostStates } from './restore-hosts.ts';

/** Can be repeated. */
export const installHosts = (
  session: Session,
  context: RunContext,
  installation: Installation,
): Promise<RunResult> =>
  runSteps<InstallFacts, InstallAction>(context, {
    observe: async ({ attempts }) =>
      attempts.at(-1)?.action.kind === 'start'
        ? { onlineNodes: await listOnlineNodes(session) }
        : { states: await readHostStates(session, installation.hosts) },
    decide: (facts, past) =>
      decideInstallation(
        facts,
        { ...installation, usesSbd: installation.backup.hosts.some(({ usesSbd }) => usesSbd) },
        past,
      ),
    perform: async action => printNotes(session, await perform(session, installation, action)),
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

function perform(session: Session, installation: Installation, action: InstallAction): Promise<Outcome> {
  if (action.kind === 'files') {
    const { files } = selectHost(installation.backup, action.host.name);
    return writeFiles(
      session,
      action.host,
      files.filter(({ path }) => path !== COROSYNC_CONF && path !== AUTHKEY),
    );
  }
  return { keys: connectHosts, sbd: prepareSbd, start: startHosts }[action.kind](session, installation);
}

const formatConfiguration = ({ corosync, addresses }: Installation): string =>
  formatDocument(corosync).replace(
    /^(\s*ring\d_addr\s*:\s*)(\S+)/gm,
    (_, key: string, address: string) => `${key}${addresses.get(address) ?? address}`,
  );

function connectHosts(session: Session, installation: Installation): Promise<Outcome> {
  const nodes = readNodes(parseDocument(formatConfiguration(installation)).document);
  return exchangeKeys(
    session,
    installation.hosts.map((host, i) => ({ ...host, addresses: [...(nodes[i]?.addresses.values() ?? [])] })),
  );
}

async function startHosts(session: Session, installation: Installation): Promise<Outcome> {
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
    .map(host =>
      performOnNodes(session, [host], {
        kind: 'install-node',
        files: { configuration, authkey },
        enabledUnits: enabledUnits.get(host.name),
      }),
    );
  return combineOutcomes(await Promise.all(starts));
}

async function prepareSbd(session: Session, { backup, hosts, newDisks }: Installation): Promise<Outcome> {
  const users = hosts.filter(({ name }) => selectHost(backup, name).usesSbd);
  const [first] = users;
  if (first === undefined) return OK;
  return performInTurn(
    () => performOperation(session, users, { kind: 'load-saved-driver' }, 'load the driver of the watchdog'),
    ...users.map(host => () => checkSavedDevices(session, host, backup)),
    ...newDisks.map(disk => () => restoreDisk(session, first, disk)),
    () =>
      checkSharedDisks(
        session,
        users,
        backup.sbdDisks.map(({ path }) => path),
      ),
    () => skipStartDelay(session, users),
    () => performOperation(session, users, { kind: 'enable-restored-sbd' }, 'enable sbd'),
  );
}

function checkSavedDevices(session: Session, host: ClusterHost, backup: Backup): Promise<Outcome> {
  const file = selectHost(backup, host.name).files.find(({ path }) =>
    /^\/etc\/(?:default|sysconfig)\/sbd$/.test(path),
  );
  const variables = parseEnvironmentFile(readContent(file));
  return checkDevices(session, [host], getWatchdog({ variables }), readSbdSettings(variables).disks);
}

/** The disk may have got a header or a file system since the plan. */
async function restoreDisk(
  session: Session,
  host: ClusterHost,
  disk: Backup['sbdDisks'][number],
): Promise<Outcome> {
  if ((await readDiskHeader(session, host, disk.path)) !== undefined) return OK;
  return performInTurn(
    () => checkUnusedDisks(session, [host], [disk.path], { keepsHeader: true }),
    () => createDisk(session, [host], disk.path, disk),
  );
}
