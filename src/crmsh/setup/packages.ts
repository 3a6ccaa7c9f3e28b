/** Prepares the installation of packages on all nodes, with the package manager of the distribution. */

import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { OK } from '../../planning/procedures/decision.ts';
import type { Task } from '../../planning/procedures/setup/actions.ts';
import { listNames } from '../../planning/procedures/setup/facts.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOnEach } from '../hosts/operations.ts';
import { judgeResults, type Outcome } from '../hosts/outcome.ts';
import { findHostFailure } from '../hosts/run-on-hosts.ts';
import { TRIAL_PASSED } from '../hosts/scripts/daemon-trial.ts';
import { readChanges } from '../hosts/scripts/packages.ts';
import type { Session } from '../session/session.ts';

/** Folder on the nodes for package files. */
const PACKAGE_FOLDER = '/var/cache/crm';

/** Copies files to all nodes and keeps names. Returns the words for the package manager. */
export async function preparePackages(
  session: Session,
  hosts: readonly ClusterHost[],
  words: readonly string[],
): Promise<readonly string[] | Failure> {
  const packages: string[] = [];
  for (const word of words) {
    if (!/\/|\.(?:deb|rpm)$/.test(word)) {
      packages.push(word);
      continue;
    }
    const content = await readFile(word).catch((error: Error) => error);
    if (content instanceof Error) return failWith(`cannot read ${word}: ${content.message}`);
    const path = `${PACKAGE_FOLDER}/${basename(word)}`;
    const results = await runOnEach(session, hosts, { kind: 'write-file', path, content });
    const failure = findHostFailure(hosts, results, `write ${path}`);
    if (failure !== undefined) return failure;
    packages.push(path);
  }
  return packages;
}

/** Any other package that would be removed depends on one of these, and so is a part of the cluster: sbd, booth, agents, a shell. */
const CLUSTER_MANAGER = /^pacemaker(?:-ts)?(?:-cli|-cli-utils|-remote)?$/;

export interface Installation {
  readonly hasChanges: boolean;
  /** It removes the package of this project. */
  readonly goesBack: boolean;
}

/** Simulates the installation, and downloads the packages that it needs. Prints the changes. */
export async function simulateInstallation(
  session: Session,
  hosts: readonly ClusterHost[],
  packages: readonly string[],
): Promise<Installation | Failure> {
  const results = await runOnEach(session, hosts, { kind: 'simulate-packages', packages });
  const failure = findHostFailure(hosts, results, 'install the packages');
  if (failure !== undefined) return failure;
  const trials = results.map(({ output }) => readChanges(output));
  const hasChanges = trials.some(changes => changes?.installed.length !== 0 || changes.removed.length > 0);
  const goesBack = trials.some(changes => changes?.removed.includes('pacemaker-ts'));
  return reportTrials(session, hosts, trials) ?? { hasChanges, goesBack };
}

function reportTrials(
  session: Session,
  hosts: readonly ClusterHost[],
  trials: readonly ReturnType<typeof readChanges>[],
): Failure | undefined {
  for (const [index, changes] of trials.entries()) {
    const host = hosts[index]?.name;
    if (changes === undefined) return failWith(`${host}: cannot read the trial run of the package manager`);
    const parts = Object.entries({ installs: changes.installed, removes: changes.removed })
      .filter(([, names]) => names.length > 0)
      .map(([verb, names]) => `${verb} ${names.join(', ')}`);
    if (parts.length > 0) session.writeLine(`${host}: ${parts.join('; ')}`);
    const lost = changes.removed.filter(name => !CLUSTER_MANAGER.test(name));
    if (lost.length > 0) {
      return failWith(
        `${host}: the installation would remove ${lost.join(', ')}; nothing was changed. If the cluster does not need ` +
          'these packages, remove them first.',
      );
    }
  }
  return undefined;
}

export async function tryDaemons(
  session: Session,
  { hosts, packages }: Task<'try-daemons'>,
): Promise<Outcome> {
  const results = await runOnEach(session, hosts, { kind: 'try-daemons', packages });
  const outcome = judgeResults(
    hosts,
    results.map(result => ({ ...result, output: '' })),
    'start the new cluster manager in a trial',
  );
  if ('lines' in outcome)
    return { kind: 'refused', lines: [...outcome.lines, 'the present cluster manager continues to run'] };
  const tried = hosts.filter((_, i) => results[i]?.output.includes(TRIAL_PASSED));
  return { ...OK, notes: tried.length === 0 ? [] : [`${listNames(tried)}: ${TRIAL_PASSED}`] };
}
