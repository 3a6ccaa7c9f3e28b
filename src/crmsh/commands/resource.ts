import { assert } from '../../core/base/assert.ts';
import { failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { listOwnParts } from '../../core/cib/service-parts.ts';
import { getAttributeValue, setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import {
  type ChangeResult,
  type CrmObject,
  getMemberIds,
  isContainer,
  isResource,
  listObjects,
} from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { isEqualTree } from '../../core/xml/edit.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  type AttributeVerb,
  isAttributeVerb,
  type Step,
  VERB_ATTRIBUTES,
  type Verb,
} from '../../planning/base/steps.ts';
import { hostTime } from '../../system/clock.ts';
import { changeConfiguration } from '../cib/commit.ts';
import { listNodes, listResources } from '../cib/list-ids.ts';
import { runTool, waitIfRequested } from '../cib/tool.ts';
import type { Command, Effect, Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { createAttributeCommand } from './attribute-command.ts';
import { FAIL_COUNT_USAGE, runFailCount } from './fail-count.ts';
import { parseLifetime, reportMoveConstraints } from './move-constraints.ts';
import { requestRetry } from './retry.ts';
import { SECRET_COMMAND } from './secret.ts';
import { TRACE_COMMANDS } from './trace.ts';

/** Creates a command that sets a meta attribute of resources. */
const createMetaCommand = (verb: AttributeVerb, effect: Effect, summary: string): Command => ({
  usage: 'RSC …',
  summary,
  effect,
  hasPlan: true,
  disturbsProcedures: verb !== 'start',
  run: async (session, { words }) => {
    const [command, ...ids] = words;
    if (ids.length === 0) return session.error(`usage: ${command} RSC …`);
    return changeMetaAttribute(session, ids, verb);
  },
  complete: listResources,
});

async function resolveNames(cib: XmlElement, ids: readonly string[], verb: Verb): Promise<readonly Step[]> {
  const { findServiceSteps } = await import('../../planning/base/service-steps.ts');
  return ids.flatMap(subject => findServiceSteps({ cib, ...hostTime() }, { verb, subject }));
}

/** Sets the meta attribute of a verb, unless that would have no effect. */
export const changeMetaAttribute = (
  session: Session,
  names: readonly string[],
  namedVerb: AttributeVerb,
): Promise<boolean> =>
  changeConfiguration(session, async present => {
    const { checkMetaEffect } = await import('./meta-effect.ts');
    let cib = present;
    // A promotion starts the stopped parts.
    for (const [verb, steps] of Map.groupBy(
      await resolveNames(present, names, namedVerb),
      step => step.verb,
    )) {
      assert(isAttributeVerb(verb), 'a part has a verb without an attribute');
      const ids = steps.map(({ subject }) => subject);
      const chosen = await chooseMetaChange(session, cib, ids, verb);
      if (isExpectedFailure(chosen)) return chosen;

      const result = checkMetaEffect(session, chosen.cib, { ids, ...VERB_ATTRIBUTES[verb] });
      if (isExpectedFailure(result)) return result;
      cib = result.cib;
    }
    return { cib };
  });

/** The option `manage-children` decides about other values of members. */
async function chooseMetaChange(
  session: Session,
  cib: XmlElement,
  ids: readonly string[],
  verb: AttributeVerb,
): Promise<ChangeResult> {
  const { manageChildren } = session.options;
  const withMembers = setMetaAttribute(cib, ids, verb, { changesMembers: true });
  if (manageChildren === 'always' || isExpectedFailure(withMembers)) return withMembers;
  const alone = setMetaAttribute(cib, ids, verb, { changesMembers: false });
  if (manageChildren === 'never' || isExpectedFailure(alone) || isEqualTree(alone.cib, withMembers.cib))
    return alone;
  return (await session.confirm(`Members have another ${VERB_ATTRIBUTES[verb].name}. Delete it`))
    ? withMembers
    : alone;
}

/** A resource is also in maintenance if its container is, or the cluster. Only its own maintenance and that of its members end. */
async function endMaintenance(session: Session, ids: readonly string[]): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;
  const objects = listObjects(cib);
  const resources = objects.filter(({ kind }) => isResource(kind));
  const listWithMembers = (resource: CrmObject) => [resource, ...listNestedMembers(resource, objects)];
  const parts = (await resolveNames(cib, ids, 'ready')).map(({ subject }) => subject);
  const targets = resources
    .filter(({ id }) => parts.includes(id))
    .flatMap(resource => listWithMembers(findClone(resource, objects) ?? resource));
  const endedIds: string[] = [];
  const maintained = resources.filter(({ element }) =>
    isTrue(getAttributeValue(element, 'meta_attributes', 'maintenance')),
  );

  // The answer for a service also holds for its own parts.
  const followers = maintained.flatMap(({ id }) => (ids.includes(id) ? listOwnParts(cib, id) : []));
  for (const resource of maintained.filter(({ id }) => !followers.includes(id))) {
    const { id } = resource;
    if (targets.includes(resource) && (await session.confirm(`${id} is in maintenance. End it`)))
      endedIds.push(id);
    else if (listWithMembers(resource).some(member => targets.includes(member)))
      session.warn(`${id} is in maintenance and stays unmanaged; "resource maintenance ${id} off" ends that`);
  }
  const properties = sectionOf(cib, 'crm_config');
  if (
    properties !== undefined &&
    isTrue(getAttributeValue(properties, 'cluster_property_set', 'maintenance-mode'))
  )
    session.warn(
      'the cluster is in maintenance mode, so all resources stay unmanaged; "maintenance off" ends that',
    );
  return endedIds.length === 0 || changeMetaAttribute(session, endedIds, 'ready');
}

/** Sets the attribute of the resources or, for members of clones, of their clones. */
function setMetaAttribute(
  cib: XmlElement,
  ids: readonly string[],
  verb: AttributeVerb,
  { changesMembers }: { readonly changesMembers: boolean },
): ChangeResult {
  const { name, value } = VERB_ATTRIBUTES[verb];
  const needsPrimary = verb === 'promote' || verb === 'demote';
  const set = 'meta_attributes';
  let changedCib = cib;
  for (const id of ids) {
    const objects = listObjects(changedCib);
    const resource = objects.find(object => object.id === id && isResource(object.kind));
    if (resource === undefined) return failWith(`resource ${id} does not exist`);
    const target = findClone(resource, objects) ?? resource;
    if (needsPrimary && !isPromotable(target)) return failWith(`${id} is not a promotable clone`);
    changedCib = setAttributeValue(changedCib, { kind: target.kind, object: target.id, set, name }, value);
    for (const member of changesMembers ? listNestedMembers(target, objects) : []) {
      const memberValue = getAttributeValue(member.element, set, name);
      if (memberValue === undefined) continue;
      const location = { kind: member.kind, object: member.id, set, name };
      changedCib = setAttributeValue(changedCib, location, memberValue === value ? value : undefined);
    }
  }
  return { cib: changedCib };
}

const findClone = (resource: CrmObject, objects: readonly CrmObject[]): CrmObject | undefined =>
  objects.find(
    object => (object.kind === 'clone' || object.kind === 'ms') && getMemberIds(object).includes(resource.id),
  );

const isPromotable = ({ kind, element }: CrmObject): boolean =>
  kind === 'ms' ||
  kind === 'bundle' ||
  (kind === 'clone' && isTrue(getAttributeValue(element, 'meta_attributes', 'promotable')));

/** The members of a group, clone or bundle, and their members. */
function listNestedMembers(container: CrmObject, objects: readonly CrmObject[]): readonly CrmObject[] {
  if (!isContainer(container.kind)) return [];
  const members = objects.filter(object => getMemberIds(container).includes(object.id));
  return members.flatMap(member => [member, ...listNestedMembers(member, objects)]);
}

interface ToolCommand extends Omit<Command, 'run' | 'complete'> {
  readonly verb: 'move' | 'ban' | 'clear' | 'cleanup' | 'refresh';
}

/** Creates a command that runs `crm_resource`. The operand `force` becomes the option `--force`. */
const createToolCommand = ({ verb, ...description }: ToolCommand): Command => ({
  ...description,
  run: async (session, { words: [command, ...words] }) => {
    const isForce = (word: string) => word === 'force' || word === '--force';
    const isMove = verb === 'move' || verb === 'ban';
    const [subject, ...others] = words.filter(word => !isForce(word));
    const operands = isMove ? readMoveOperands(others) : readNodeOperand(others);
    const needsResource = isMove || verb === 'clear';
    if (operands === undefined || (needsResource && subject === undefined))
      return session.error(`usage: ${command} ${description.usage}`);

    const { node, options } = operands;
    const force = session.options.force || words.some(isForce) ? ['--force'] : [];
    const createArgs = (id?: string) => [`--${verb}`, ...createSelectionArgs(id, node), ...options, ...force];
    if (subject === undefined)
      return (await runTool(session, 'crm_resource', createArgs())) && waitIfRequested(session);

    const { runForService } = await import('./service-tool.ts');
    const parts = await runForService(session, { step: { verb, subject, node }, createArgs });
    if (parts === undefined) return false;

    for (const resource of isMove ? parts : [])
      await reportMoveConstraints(session, { resource, name: subject });
    return waitIfRequested(session);
  },
  complete: completeResourceThenNode,
});

async function completeResourceThenNode(
  session: Session,
  words: readonly string[],
): Promise<readonly string[]> {
  if (words.length === 1) return listResources(session);
  return words.length === 2 ? listNodes(session) : [];
}

/** The operands after the resource. */
interface ToolOperands {
  readonly node: string | undefined;
  /** Further arguments of `crm_resource`. */
  readonly options: readonly string[];
}

/** Reads `[NODE] [LIFETIME]`. Returns nothing if there are further words. */
function readMoveOperands(operands: readonly string[]): ToolOperands | undefined {
  const lifetime = operands.find(word => parseLifetime(word) !== undefined);
  const [node, ...extraWords] = operands.filter((_, index) => index !== operands.indexOf(lifetime ?? ''));
  if (extraWords.length > 0) return undefined;
  return {
    node,
    options: ['--quiet', ...(lifetime === undefined ? [] : [`--lifetime=${parseLifetime(lifetime)}`])],
  };
}

const readNodeOperand = ([node, ...extraWords]: readonly string[]): ToolOperands | undefined =>
  extraWords.length > 0 ? undefined : { node, options: [] };

function createSelectionArgs(resource: string | undefined, node: string | undefined): readonly string[] {
  return [
    ...(resource === undefined ? [] : ['--resource', resource]),
    ...(node === undefined ? [] : ['--node', node]),
  ];
}

const LIFETIME_HELP = `LIFETIME is a duration such as 90s, 30m, 2h, 1d, or PT5M (ISO 8601). Without it, the constraint does not expire.`;

const MAINTENANCE_USAGE = 'RSC [on | off]';

export const RESOURCE_LEVEL: Level = {
  name: 'resource',
  commands: {
    start: createMetaCommand('start', 'up', 'start resources'),
    stop: createMetaCommand('stop', 'off', 'stop resources'),
    promote: createMetaCommand('promote', 'up', 'let the cluster promote instances of promotable clones'),
    demote: createMetaCommand('demote', 'idle', 'demote all instances of promotable clones'),
    manage: {
      usage: 'RSC …',
      summary: 'let the cluster start and stop resources again',
      effect: 'up',
      hasPlan: true,
      disturbsProcedures: false,
      help: 'Offers to end the maintenance of the resources, which would keep them unmanaged. "crm --yes" ends it.',
      run: async (session, { words: [, ...ids] }) =>
        ids.length === 0
          ? session.error('usage: manage RSC …')
          : (await changeMetaAttribute(session, ids, 'manage')) && endMaintenance(session, ids),
      complete: listResources,
    },
    unmanage: createMetaCommand(
      'unmanage',
      'hands-off',
      'prevent the cluster from starting and stopping resources',
    ),
    maintenance: {
      usage: MAINTENANCE_USAGE,
      otherWords: ['true', 'false', 'yes', 'no'],
      summary: 'begin or end the maintenance of a resource: it is not started, stopped or monitored',
      effect: 'hands-off',
      hasPlan: true,
      disturbsProcedures: true,
      run: async (session, { words }) => {
        const [, id, state = 'on'] = words;
        if (id === undefined || !/^(on|off|true|false|yes|no)$/.test(state)) {
          return session.error(`usage: maintenance ${MAINTENANCE_USAGE}`);
        }
        return changeMetaAttribute(session, [id], isTrue(state) ? 'maintenance' : 'ready');
      },
      complete: (session, words) => (words.length === 1 ? listResources(session) : ['on', 'off']),
    },
    restart: {
      usage: '{RSC … | RSC NODE}',
      summary: 'stop resources and start them again',
      effect: 'restarted',
      help: `With a node, restarts only the copy of a clone on that node. An address or a primary that is there moves to another copy.
For ocf:pacemaker:PostgreSQL and MariaDB, first restarts the synchronous standby alone, and leaves the primary running
if that fails. --force restarts all copies at once. The restart refuses while an unlogged table has rows,
unless --may-empty gives them up. On the node of its primary, the restart moves the primary.`,
      hasPlan: false,
      disturbsProcedures: true,
      run: async (session, { words: [, ...operands] }) =>
        (await import('./restart.ts')).restartResources(session, operands),
      complete: async (session, words) => [
        ...(await listResources(session)),
        ...(words.length === 2 ? await listNodes(session) : []),
      ],
    },
    reload: {
      usage: 'RSC',
      summary: 'let a systemd unit read its configuration again where it is active, without a restart',
      effect: 'on-hosts',
      help: 'For a group or a clone: its units, one after the other, until a reload fails. Other hosts are reached by ssh.',
      hasPlan: false,
      disturbsProcedures: true,
      run: async (session, { words: [, id] }) =>
        id === undefined
          ? session.error('usage: reload RSC')
          : (await import('./reload.ts')).reloadUnits(session, id),
      complete: listResources,
    },
    log: {
      usage: 'RSC [NODE]',
      summary: "show the journal of a resource's unit, or the last output of its agent, from any node",
      effect: 'none',
      help: [
        'The default for NODE is the node of the last failure, or else one where the resource is active.',
        'For a group, the log is that of the member that has failed last, or else of its unit.',
        'The command needs no ssh, but the permission to configure resources. It shows at most 32 KB, and masks secrets.',
        'For MariaDB, it includes the end of the error log.',
        'For ocf:pacemaker:PostgreSQL, it also reads the end of the log of the server, which needs ssh.',
      ].join('\n'),
      hasPlan: false,
      disturbsProcedures: false,
      yieldsAbbreviations: true,
      run: async (session, { words: [, id, node] }) =>
        id === undefined
          ? session.error('usage: log RSC [NODE]')
          : (await import('./resource-log.ts')).showResourceLog(session, id, node),
      complete: (session, words) => (words.length === 1 ? listResources(session) : listNodes(session)),
    },
    move: createToolCommand({
      usage: 'RSC [NODE] [LIFETIME] [force]',
      summary: 'move a resource to another node, by a constraint that remains until "clear"',
      effect: 'there',
      hasPlan: true,
      disturbsProcedures: true,
      help: LIFETIME_HELP,
      aliases: ['migrate'],
      verb: 'move',
    }),
    ban: createToolCommand({
      usage: 'RSC [NODE] [LIFETIME] [force]',
      summary: 'ban a resource from a node, by a constraint that remains until "clear"',
      effect: 'vacated',
      hasPlan: true,
      disturbsProcedures: true,
      help: LIFETIME_HELP,
      verb: 'ban',
    }),
    clear: createToolCommand({
      usage: 'RSC [NODE]',
      otherWords: ['force'],
      summary: 'delete the constraints that "move" and "ban" have created',
      effect: 'up',
      hasPlan: true,
      disturbsProcedures: false,
      aliases: ['unmove', 'unmigrate', 'unban'],
      verb: 'clear',
    }),
    cleanup: createToolCommand({
      usage: '[RSC] [NODE] [force]',
      summary: 'delete failures from the history; the cluster then probes the resources again',
      effect: 'clean',
      hasPlan: false,
      disturbsProcedures: false,
      verb: 'cleanup',
    }),
    retry: {
      usage: 'RSC',
      summary: 'end the pause before the next attempt of self-heal; unlike a cleanup, it interrupts nothing',
      effect: 'up',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words: [, ...ids] }) => requestRetry(session, ids),
      complete: listResources,
    },
    refresh: createToolCommand({
      usage: '[RSC] [NODE] [force]',
      summary: 'delete the whole operation history; the cluster then probes the resources again',
      effect: 'clean',
      hasPlan: false,
      disturbsProcedures: false,
      aliases: ['reprobe'],
      verb: 'refresh',
    }),
    status: {
      usage: '[RSC …]',
      summary: 'show the status of all resources, or the nodes where some are active',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      aliases: ['show', 'list'],
      run: (session, { words: [, ...ids] }) =>
        ids.length === 0 ? runTool(session, 'crm_resource', ['--list']) : locateResources(session, ids),
      complete: listResources,
    },
    locate: {
      usage: '[RSC …]',
      summary: 'show the nodes where resources are active',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      run: async (session, { words: [, ...ids] }) =>
        locateResources(session, ids.length === 0 ? await listOutermostResources(session) : ids),
      complete: listResources,
    },
    operations: {
      usage: '[RSC] [NODE]',
      summary: 'show the operation history of resources',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words: [, resource, node] }) => {
        const selection = createSelectionArgs(resource, node);
        return runTool(session, 'crm_mon', ['-1', '--include', 'none,operations', ...selection]);
      },
      complete: completeResourceThenNode,
    },
    constraints: {
      usage: 'RSC',
      summary: 'show the constraints of a resource',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      run: async (session, { words: [, id] }) => {
        if (id === undefined) return session.error('usage: constraints RSC');
        const { printConstraints } = await import('../cib/show.ts');
        return printConstraints(session, id);
      },
      complete: listResources,
    },
    scores: {
      usage: '',
      summary: 'show the allocation scores of all resources',
      hasPlan: true,
      disturbsProcedures: false,
      run: session => runTool(session, 'crm_simulate', ['-sUL']),
    },
    failcount: {
      usage: FAIL_COUNT_USAGE,
      summary: 'show, set or delete the fail count of a resource on a node',
      effect: 'none',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words }) => runFailCount(session, words.slice(1)),
      complete: (session, words) => {
        if (words.length === 1) return listResources(session);
        return words.length === 2 ? ['show', 'set', 'delete'] : listNodes(session);
      },
    },
    secret: SECRET_COMMAND,
    ...TRACE_COMMANDS,
    param: createAttributeCommand({ target: 'resource', set: 'instance_attributes', term: 'parameter' }),
    meta: createAttributeCommand({ target: 'resource', set: 'meta_attributes', term: 'meta attribute' }),
    utilization: createAttributeCommand({
      target: 'resource',
      set: 'utilization',
      term: 'utilization attribute',
    }),
  },
};

async function locateResources(session: Session, ids: readonly string[]): Promise<boolean> {
  let ok = true;
  for (const id of ids) ok = (await runTool(session, 'crm_resource', ['--locate', '--resource', id])) && ok;
  return ok;
}

/** Resources outside of clones and bundles, whose members are located together with them. */
async function listOutermostResources(session: Session): Promise<readonly string[]> {
  const cib = await session.queryCib();
  const resources = cib === undefined ? [] : listObjects(cib).filter(object => isResource(object.kind));
  const members = new Set(
    resources
      .filter(resource => resource.kind !== 'group')
      .flatMap(resource => listNestedMembers(resource, resources)),
  );
  return resources.filter(resource => !members.has(resource)).map(resource => resource.id);
}
