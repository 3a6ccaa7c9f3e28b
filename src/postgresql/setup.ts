/** The part of the scripts for PostgreSQL that runs on each host. Each step can be repeated. */
import { existsSync, lchownSync, mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Address } from '../core/postgresql/decision.ts';
import { type Access, findRefusal, grantAccess, listSourceAddresses } from './access.ts';
import { awaitAs, runAsRoot } from './account.ts';
import { type Audit, auditHost } from './audit.ts';
import { getSidePath, hasSideFile } from './data-folder.ts';
import { saveVariables, selectUnsaved } from './environment.ts';
import { deleteDurably } from './files.ts';
import { requestFreeTimeline } from './free-timeline.ts';
import { type CopyFacts, inspectCopy, listLostOptions } from './host-facts.ts';
import { findInstance, type Instance, listDataFolders, type Parameters } from './instance.ts';
import { acceptTimelines, giveUpData } from './manual-work.ts';
import { archivePresentWal, beginRecovery } from './restored-copy.ts';
import { stopServer } from './server.ts';
import { disableOwnUnits, findVariables, listStarters } from './units.ts';

interface Questions {
  readonly audits?: boolean;
  /** The cluster is about to manage the server. */
  readonly checksOptions?: boolean;
  /** The addresses or names of the other nodes. */
  readonly routesTo?: readonly string[];
  readonly connectsTo?: Address | undefined;
}

/** In the order in which they are made. */
interface Changes {
  readonly access?: Access;
  /** The cluster does not manage this server yet. */
  readonly stopsServer?: boolean;
  readonly restoreStep?: 'archive' | 'recover' | 'stop';
  /** The archive can have timelines that this copy lacks. */
  readonly seeksFreeTimeline?: boolean;
  readonly givesUp?: 'data' | 'mark' | undefined;
  /** The data that are given up are deleted before their copy. */
  readonly deletesOld?: boolean;
  /** The timelines of the copy are no longer a conflict. */
  readonly accepts?: boolean;
}

export type SetupJob = Parameters & Questions & Changes;

export interface HostFacts extends CopyFacts {
  readonly audit?: Audit | undefined;
  /** The answer to `routesTo`: the addresses from which the host connects. */
  readonly sources?: readonly string[];
  /** The answer to `connectsTo`: why the connection has failed. */
  readonly refusal?: string | undefined;
}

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
    const copy = inspectCopy(instance, pgdata);
    const facts = {
      ...copy,
      problems: job.checksOptions && copy.problems.length === 0 ? listLostOptions(instance) : copy.problems,
      sources,
      audit: job.audits ? auditHost(instance) : undefined,
      refusal: job.connectsTo && findRefusal(instance, job.connectsTo),
    };
    await makeChanges(instance, job);
    return facts;
  });
}

async function makeChanges(instance: Instance, job: Changes): Promise<void> {
  if (job.access !== undefined || job.stopsServer) createSideFolder(instance);
  if (job.access !== undefined) grantAccess(instance, job.access);
  if (job.stopsServer) await takeFromSystemd(instance);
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

async function takeFromSystemd(instance: Instance): Promise<void> {
  const starters = listStarters(instance);
  // The variables are first, because only the running server may have them.
  saveVariables(instance, selectUnsaved(instance, findVariables(instance, starters)));
  disableOwnUnits(instance, starters);
  await stopServer(instance, STOP_PATIENCE_MS);
}
