/** The part of the scripts for PostgreSQL that runs on each host. Each step can be repeated. */

import { existsSync, lchownSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { awaitAs, runAsRoot } from '../agents/account.ts';
import { listSourceAddresses } from '../agents/addresses.ts';
import { deleteDurably } from '../agents/files.ts';
import { findRefusal, grantAccess } from './access.ts';
import { auditHost } from './audit.ts';
import { createSettingsReader } from './configured-settings.ts';
import { getSidePath, hasSideFile } from './data-folder.ts';
import { saveVariables, selectUnsaved } from './environment.ts';
import { requestFreeTimeline } from './free-timeline.ts';
import { inspectCopy, listLostOptions } from './host-facts.ts';
import { findInstance, type Instance, listDataFolders } from './instance.ts';
import { readLogEnd } from './log.ts';
import { acceptTimelines, giveUpData } from './manual-work.ts';
import { archivePresentWal, beginRecovery } from './restored-copy.ts';
import { isStartedByAgent, stopServer } from './server.ts';
import type { HostFacts, SetupJob } from './setup-messages.ts';
import { disableOwnUnits, findVariables, listStarters } from './units.ts';

const STOP_PATIENCE_MS = 120_000;

/** Returns the facts from before its changes. */
export async function performSetup(job: SetupJob): Promise<HostFacts> {
  const folders = job.pgdata === undefined ? listDataFolders() : [job.pgdata];
  const [pgdata] = folders;
  if (pgdata === undefined || folders.length > 1)
    throw new Error(`name the data folder with pgdata=; found: ${folders.join(', ') || 'none'}`);
  const instance = findInstance({ ...job, pgdata });
  if (typeof instance === 'string') throw new Error(instance);
  if (instance.programs === '')
    throw new Error(
      `the program postgres is missing${job.bindir ? ` in ${job.bindir}` : ''}: install PostgreSQL, or name its folder with bindir=`,
    );
  const sources = (await Promise.all((job.routesTo ?? []).map(listSourceAddresses))).flat();
  return awaitAs(instance.account, async () => {
    checkFolder(instance);
    const readSetting = createSettingsReader(instance);
    const copy = inspectCopy(instance, pgdata, readSetting);
    const facts = {
      ...copy,
      problems: job.checksOptions && copy.problems.length === 0 ? listLostOptions(instance) : copy.problems,
      sources,
      audit: job.audits ? auditHost(instance, readSetting) : undefined,
      log: job.readsLog ? { path: instance.log, lines: readLogEnd(instance) } : undefined,
      refusal: job.connectsTo && findRefusal(instance, job.connectsTo),
    };
    await makeChanges(instance, job);
    return facts;
  });
}

async function makeChanges(instance: Instance, job: SetupJob): Promise<void> {
  if (job.access !== undefined || job.stopsServer) createSideFolder(instance);
  if (job.access !== undefined) grantAccess(instance, job.access);
  if (job.stopsServer) await takeFromSystemd(instance, { isFirstRun: job.accepts === true });
  if (job.restoreStep === 'archive') await archivePresentWal(instance);
  if (job.restoreStep === 'recover') await beginRecovery(instance);
  if (job.restoreStep === 'stop') await stopServer(instance, STOP_PATIENCE_MS);
  // Each of the following changes can lead to a promotion at once.
  if (job.seeksFreeTimeline) requestFreeTimeline(instance);
  if (job.givesUp === 'data') giveUpData(instance, { keepsOld: !job.deletesOld });
  if (job.givesUp === 'mark' && hasSideFile(instance, 'mark')) deleteDurably(getSidePath(instance, 'mark'));
  if (job.accepts) acceptTimelines(instance);
}

function checkFolder({ data, account }: Instance): void {
  const folder = existsSync(data) ? data : dirname(data);
  if (statSync(folder, { throwIfNoEntry: false })?.uid !== account.uid)
    throw new Error(`${folder} must be a folder of ${account.name}, who writes the data there`);
}

/** The folder above a mount point usually belongs to root. */
function createSideFolder({ side, account }: Instance): void {
  if (existsSync(side)) return;
  if (statSync(dirname(side)).uid === account.uid) mkdirSync(side, 0o700);
  else
    runAsRoot(() => {
      mkdirSync(side, 0o700);
      lchownSync(side, account.uid, account.gid);
    });
}

async function takeFromSystemd(
  instance: Instance,
  { isFirstRun }: { readonly isFirstRun: boolean },
): Promise<void> {
  const starters = listStarters(instance);
  // The variables are first, because only the running server may have them.
  saveVariables(instance, selectUnsaved(instance, findVariables(instance, starters)));
  disableOwnUnits(instance, starters);
  // The monitor would report the stop of a server that the cluster has started as a failure.
  if (isFirstRun || !isStartedByAgent(instance)) await stopServer(instance, STOP_PATIENCE_MS);
}
