/** Resources with data for which somebody has declared `self-heal=true`, that is, that a start can harm no data. */

import { type Flaw, listServices } from '../../core/health/settings.ts';
import { indexResources, listTies, reverseTie, traceDependents } from '../../core/health/ties.ts';
import {
  blocksDonor,
  isSafeToRetry,
  isStorageAgent,
  mayBeUnit,
  overwritesReplicas,
} from '../../core/model/known-agents.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { findSettingOwner, hasOwnSetting } from '../../core/status/healing-settings.ts';

const isStorage = ({ agent }: ResourceStatus): boolean => isStorageAgent(agent);

const listGroupMembers = ({ parent }: ResourceStatus): readonly ResourceStatus[] =>
  parent?.kind === 'group' ? parent.children : [];

/** The storage in the group of a resource, or one that a constraint makes it depend on. */
function findDisk(status: ClusterStatus, id: string, service: ResourceStatus): ResourceStatus | undefined {
  const required = [...traceDependents(listTies(status).map(reverseTie))([id])]
    .filter(other => other !== id)
    .flatMap(other => indexResources(status).get(other) ?? []);
  return [...listGroupMembers(service), ...required].find(isStorage);
}

function describeDanger(status: ClusterStatus, id: string, service: ResourceStatus): string | undefined {
  const { agent } = service;
  if (agent === undefined) return undefined;
  if (overwritesReplicas(agent)) return 'it can start without its files, and overwrite its replicas';
  if (blocksDonor(agent)) return 'a server can join again and again, and block all writes';

  // The agent of a mail or a gate can stand beside a disk without using it. A mount has its own declaration, unless a group gives it one.
  const isInheritingDisk = isStorage(service) && findSettingOwner(status, service)?.kind === 'group';
  const mayUseDisk = isInheritingDisk || (mayBeUnit(agent) && !isSafeToRetry(agent));
  const disk = mayUseDisk ? findDisk(status, id, service) : undefined;
  return (
    disk && `it can start while you repair the data on ${stripInstanceNumber(disk.id)}, and destroy them`
  );
}

export const listHealedData = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    const danger = hasOwnSetting(status, service) ? describeDanger(status, object, service) : undefined;
    if (danger === undefined) return [];

    const remedy = 'leave self-heal out, and use "crm resource retry" after a repair';
    return { object, message: `with self-heal=true, ${danger}; ${remedy}` };
  });
