/** The refusals that the set-ups of all databases share. */

import type { Starter } from '../../agents/starter.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type { Template } from '../../core/crm-language/recipes/definition.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { MINUS_INFINITY } from '../../core/model/score.ts';
import { findLocationScores } from '../../core/report/simulation/location-scores.ts';
import { attribute, idOf, walk } from '../../core/xml/element.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Request } from './request.ts';

/** A repeated run changes no value. `present` has those of the existing resources, and `keys` names the ones to compare. */
export function findChangedValue(
  { id }: Request,
  { parameters }: Template,
  {
    given,
    present,
    keys,
  }: { readonly given: Values; readonly present: Values; readonly keys: readonly string[] },
): string | undefined {
  const read = (pairs: Values, key: string) => parameters[key]?.type.read(pairs[key] ?? '', pairs);
  const changed = keys.find(key => key in given && read(given, key) !== read(present, key));
  return changed && `${id} exists with another value of ${changed}; "crm configure edit" changes it`;
}

export function canStartService({ status }: Request, name: string): boolean {
  const node = status.nodeByName.get(name);
  return node?.online === true && !node.standby && !node.maintenance;
}

/** The nodes that a constraint keeps the clone away from. */
export const listExcludedNodes = ({ status, id }: Request): readonly string[] =>
  findLocationScores(status).flatMap(({ resource, node, score, promotedOnly }) =>
    resource === id && score === MINUS_INFINITY && !promotedOnly ? node.name : [],
  );

export function findFirstRunProblem(request: Request, { ip }: Values): string | undefined {
  const { hosts, primary } = request;
  if (hosts.some(({ address }) => address === ip)) return `ip=${ip} is no free IP address`;
  if (primary !== undefined && !canStartService(request, primary))
    return `${primary} cannot start a service now`;
  return undefined;
}

export interface Rivalry {
  readonly program: string;
  /** Whether a primitive with this agent and these parameters runs the same server. */
  readonly managesServer: (type: string, pairs: Values) => boolean;
}

/** Two resources must not manage one server, or one address. */
export function listRivals(
  { status }: Request,
  { program, managesServer }: Rivalry,
  { ip }: Values,
): readonly string[] {
  return [...walk(sectionOf(status.cib, 'resources') ?? status.cib)].flatMap(primitive => {
    const pairs = readPairs(primitive);
    const type = attribute(primitive, 'type') ?? '';
    const hasServer = managesServer(type, pairs);
    const hasAddress = ip !== undefined && type.startsWith('IPaddr') && pairs.ip === ip;
    return hasServer || hasAddress
      ? `${idOf(primitive)} manages ${hasServer ? program : ip} already: remove it first, with "crm configure delete --force ${idOf(primitive)}"`
      : [];
  });
}

export const BOOT_DANGER = 'at boot, where it can become a second primary';

/** Such a service starts the unit also while that is disabled. */
export const describeDependents = ({ name, dependents }: Starter): readonly string[] =>
  dependents.map(other => `${other} starts ${name} ${BOOT_DANGER}; delete that dependency`);
