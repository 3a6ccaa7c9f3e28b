/**
 * Replaces the distribution's agent for Redis by ours, while all servers run on.
 *
 * 1. From the mark to the new probes, the clone is in maintenance. Otherwise the scheduler would restart it for its new agent.
 * 2. The record is written before the agent changes, and names the running primary by its `run_id`.
 * 3. The maintenance is a set of its own, so that of an administrator stays. After a kill, it shows that the probes can be missing.
 */
import { formatList } from '../../../core/base/text.ts';
import { findRecordPair } from '../../../core/cib/agent-record.ts';
import { nameCopyAttributes, parseState } from '../../../core/cib/copy-attributes.ts';
import { isTrue } from '../../../core/model/boolean.ts';
import { resourceId } from '../../../core/model/names.ts';
import { listPreviousNodes } from '../../../core/previous-release/misread-changes.ts';
import { AGENT, STOCK_AGENT } from '../../../core/redis/attributes.ts';
import type { Mark } from '../../../core/redis/mark.ts';
import { getProperties } from '../../../core/redis/record.ts';
import { getActiveNodes, hasPart } from '../../../core/report/status/resource-properties.ts';
import { appendChildren, findPath, updateElementAt } from '../../../core/xml/edit.ts';
import {
  attribute,
  child,
  element,
  idOf,
  walk,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../../core/xml/element.ts';
import { createWrite } from '../../change.ts';
import { done, stop, waitAtMost, waitFor } from '../decision.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  findPromotedNode,
  type Request,
  runOnce,
} from './facts.ts';
import {
  createRecordRequest,
  hasWritten,
  listUnenrolled,
  type RedisServer,
  type RedisStep,
  write,
} from './redis-servers.ts';

export interface ChangeOverGoal {
  /** An earlier attempt can have left a mark, which stale replicas have, too. So each one has a new name. */
  readonly mark: Mark;
}

type Decision = DatabaseDecision<RedisStep>;

const KEPT_PARAMETERS = ['bin', 'config', 'user', 'rundir', 'port'];
const DROPPED_PARAMETERS = ['wait_last_known_master', 'client_bin'];
/** A replica that streams gets the mark at once. */
const MARK_PATIENCE_MS = 10_000;

export const hasStockAgent = ({ agent }: Request): boolean => agent?.provider === STOCK_AGENT.provider;

/** The stock agent's record of the last primary. It outlasts the deletion of the resource. */
export const findStockRecord = ({ status, server }: Request): XmlElement | undefined =>
  findRecordPair(getProperties(status.cib), `${server}_REPL_INFO`);

const nameHold = ({ id }: Request): string => `cli-change-over-${id}`;

export function isHeld(request: Request): boolean {
  const clone = request.status.resourceById.get(request.id);
  return clone !== undefined && child(clone.xml, 'meta_attributes', nameHold(request)) !== undefined;
}

function updateElement(
  cib: XmlElement,
  { name, id }: { readonly name: string; readonly id?: string },
  update: (xml: XmlElement) => XmlElement,
): XmlElement {
  const path = findPath(cib, xml => xml.name === name && idOf(xml) === id);
  return path === undefined ? cib : updateElementAt(cib, path, update);
}

function writeHold(request: Request, purpose: 'hold' | 'release'): DatabaseDecision<never> {
  const id = nameHold(request);
  const pair = element('nvpair', { id: `${id}-maintenance`, name: 'maintenance', value: 'true' });
  const update = (clone: XmlElement): XmlElement =>
    purpose === 'hold'
      ? appendChildren(clone, element('meta_attributes', { id, score: 'INFINITY' }, [pair]))
      : withChildren(
          clone,
          clone.children.filter(part => idOf(part) !== id),
        );

  const { cib } = request.status;
  return write(purpose, createWrite(cib, updateElement(cib, { name: 'clone', id: request.id }, update)));
}

/** Deletes the pairs that match, and each set that has no other. */
const deletePairs = (parent: XmlElement, isDeleted: (pair: XmlElement) => boolean): XmlElement =>
  withChildren(
    parent,
    parent.children.flatMap(set => {
      const kept = set.children.filter(pair => !isDeleted(pair));
      if (kept.length === set.children.length) return set;
      return kept.length === 0 ? [] : withChildren(set, kept);
    }),
  );

function swapAgent(request: Request): DatabaseDecision<never> {
  const { cib } = request.status;
  const isDropped = (pair: XmlElement): boolean => DROPPED_PARAMETERS.includes(attribute(pair, 'name') ?? '');
  const swapped = updateElement(cib, { name: 'primitive', id: request.server }, primitive =>
    deletePairs(withAttributes(primitive, AGENT), isDropped),
  );
  const cleaned = updateElement(swapped, { name: 'crm_config' }, properties =>
    deletePairs(properties, pair => pair === findStockRecord(request)),
  );
  return write('swap', createWrite(cib, cleaned));
}

/** The reasons against a change-over that the CIB shows. */
export function listChangeOverObstacles(request: Request): readonly string[] {
  const { id, server, status, hosts, parameters = {} } = request;
  const older = listPreviousNodes(status.cib).toSorted();
  const unready = hosts
    .map(({ name }) => name)
    .filter(name => {
      const node = status.nodeByName.get(name);
      return !node?.online || node.maintenance;
    });
  const unknown = Object.keys(parameters).filter(
    name => ![...KEPT_PARAMETERS, ...DROPPED_PARAMETERS].includes(name),
  );
  const clone = status.resourceById.get(id);
  const outsiders = (clone === undefined ? [] : getActiveNodes(clone)).filter(
    node => !hosts.some(({ name }) => name === node.name),
  );

  return [
    older.length > 0 &&
      `the release on ${formatList(older)} lacks the new agent; first install this release there`,
    unready.length > 0 && `all nodes must be online and out of maintenance, also ${formatList(unready)}`,
    outsiders.length > 0 && `the new agent runs on no remote node, such as ${outsiders[0]?.name}`,
    unknown.length > 0 && `${server} has the parameter ${formatList(unknown)}, which the new agent lacks`,
    !isTrue(clone?.meta.get('notify') ?? '') && `the new agent needs notify=true on ${id}`,
    findPromotedNode(request) === undefined && `${id} has no primary; start it first`,
  ].filter(obstacle => obstacle !== false);
}

/** The steps under the stock agent. */
function recordStore(
  { mark }: ChangeOverGoal,
  { request, servers, silences }: DatabaseFacts<RedisServer>,
  past: DatabasePast<unknown>,
): Decision {
  const obstacles = [...listChangeOverObstacles(request), ...silences.map(({ message }) => message)];
  if (obstacles.length > 0) return stop(...obstacles);

  const enrolment = runOnce(past, 'enrol', listUnenrolled(request, servers));
  if (enrolment !== undefined) return enrolment;
  if (!isHeld(request))
    return hasWritten(past, 'hold')
      ? stop(`another command has ended the maintenance of ${request.id}`)
      : writeHold(request, 'hold');

  const clone = request.status.resourceById.get(request.id);
  if (clone && hasPart(clone, ({ pendingAction }) => Boolean(pendingAction)))
    return waitFor(`the running actions of ${request.id}`);

  const primary = servers.find(({ name }) => name === findPromotedNode(request));
  if (!primary?.process?.isWritable) return stop(`the server on ${primary?.name} is no longer the primary`);
  const marking = runOnce(past, 'mark', [primary]);
  if (marking !== undefined) return marking;

  const isMarked = ({ process }: RedisServer): boolean => process?.mark?.store === mark.store;
  if (!isMarked(primary)) return stop(`the server on ${primary.name} has lost its mark`);
  const isLate = servers.some(server => server.process?.isReplicating && !isMarked(server));
  const wait = isLate ? waitAtMost(past, 'the mark on the replicas', MARK_PATIENCE_MS) : undefined;
  if (wait !== undefined) return wait;

  if (hasWritten(past, 'record')) return swapAgent(request);
  const replicas = servers
    .filter(server => server !== primary && isMarked(server))
    .map(({ name }) => name)
    .toSorted();
  const record = {
    store: mark.store,
    generation: mark.generation,
    primary: primary.name,
    run: primary.process.run,
    mark,
    replicas,
  };
  return write('record', createRecordRequest(request, record));
}

/** Whether the new agent has reported the server of this node, and no history of the old one is left there. */
function isProbed({ status, server }: Request, name: string): boolean {
  const state = child(status.cib, 'status')?.children.find(node => attribute(node, 'uname') === name);
  const history = state && [...walk(state)].find(xml => xml.name === 'lrm_resource' && idOf(xml) === server);
  const hasResult = history?.children.some(record => attribute(record, 'op-status') !== '-1') === true;
  const { condition } = parseState(
    status.nodeByName.get(name)?.attributes.get(nameCopyAttributes(server).state) ?? '',
  );
  return hasResult && history !== undefined && attribute(history, 'type') === AGENT.type && condition !== '';
}

function awaitProbes(request: Request, past: DatabasePast<unknown>): DatabaseDecision<never> {
  const { id, status, hosts } = request;
  if (!isHeld(request)) return done();

  const unprobed = hosts.filter(
    ({ name }) => status.nodeByName.get(name)?.online && !isProbed(request, name),
  );
  if (unprobed.length === 0) return writeHold(request, 'release');
  return hasWritten(past, 'refresh')
    ? waitFor(`the probes of ${id}`)
    : write('refresh', {
        kind: 'controller',
        operation: 'refresh',
        failuresOnly: false,
        resource: resourceId(request.server),
      });
}

export function decideChangeOver(
  goal: ChangeOverGoal,
  facts: DatabaseFacts<RedisServer>,
  past: DatabasePast<unknown>,
): Decision {
  const { request } = facts;
  if (request.agent === undefined) return stop(`another command has deleted ${request.id}`);
  return hasStockAgent(request) ? recordStore(goal, facts, past) : awaitProbes(request, past);
}

/** Ends the maintenance, in which no failover would happen. After the swap, that needs the probes. */
export function giveBackChangeOver(
  { request }: DatabaseFacts<unknown>,
  past: DatabasePast<unknown>,
): DatabaseDecision<never> {
  if (!isHeld(request)) return done(`${request.id} runs on: correct that, and repeat the command`);
  return hasStockAgent(request) ? writeHold(request, 'release') : awaitProbes(request, past);
}
