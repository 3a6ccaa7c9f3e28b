import { failWith, isExpectedFailure } from '../../../core/base/failure.ts';
import { withoutMark } from '../../../core/crm-language/advised-values.ts';
import type { Draft } from '../../../core/crm-language/draft.ts';
import { getAttributeValue, setAttributeValue } from '../../../core/crm-language/edit/attribute-values.ts';
import { addGroupMember, removeGroupMember } from '../../../core/crm-language/edit/group-members.ts';
import { eraseObjects, removeObjects } from '../../../core/crm-language/edit/remove-objects.ts';
import { renameObject } from '../../../core/crm-language/edit/rename-object.ts';
import { type ChangeResult, listObjects, replaceObject } from '../../../core/crm-language/objects.ts';
import { parseInterval } from '../../../core/model/interval.ts';
import { listOptionNames } from '../../../core/model/options/renamed-options.ts';
import { updateElementAt } from '../../../core/xml/edit.ts';
import { attribute, withAttribute, type XmlElement } from '../../../core/xml/element.ts';
import { keepLimit } from '../../../planning/risks/access.ts';
import { admitChange } from '../../cib/admit.ts';
import { openDraft } from '../../cib/commit.ts';
import { sendChange } from '../../cib/stop-before-delete.ts';
import type { Command } from '../../session/command.ts';
import type { Session } from '../../session/session.ts';

const GROUP_USAGE = 'GROUP {add RSC [after RSC | before RSC] | remove RSC}';
const SET_USAGE = 'ID.[OPERATION[INTERVAL].]NAME VALUE';

/** Commands of the level `configure` that change existing objects of the draft. */
export const EDIT_COMMANDS: Readonly<Record<string, Command>> = {
  delete: {
    usage: '[--force] ID …',
    summary: 'delete objects and the constraints that refer to them',
    effect: 'gone',
    hasPlan: true,
    disturbsProcedures: true,
    help: `The members of a deleted group or clone are kept, and each of them gets its constraints.
An active resource is deleted only with --force. The commit then stops it first; the resources that depended on it continue.`,
    aliases: ['remove', 'rm'],
    run: (session, { words }) => deleteObjects(session, words.slice(1)),
    complete: listIds,
  },
  rename: {
    usage: 'OLD NEW',
    summary: 'change the id of an object and all references to it',
    effect: 'same',
    hasPlan: true,
    disturbsProcedures: false,
    run: async (session, { words }) => {
      const [, from, to, ...extraWords] = words;
      if (from === undefined || to === undefined || extraWords.length > 0) {
        return session.error('usage: rename OLD NEW');
      }
      return editDraft(session, draft => renameResource(session, draft, { from, to }));
    },
    complete: listIds,
  },
  erase: {
    usage: '[nodes]',
    summary: 'delete the whole configuration except the nodes; with "nodes", delete them, too',
    hasPlan: true,
    disturbsProcedures: false,
    run: (session, { words }) =>
      editDraft(session, draft => {
        session.hasLoadedText = true;
        return keepLimit(draft.cib, eraseObjects(draft.cib, { nodes: words[1] === 'nodes' }));
      }),
  },
  refresh: {
    usage: '',
    summary: 'discard all uncommitted changes',
    hasPlan: true,
    disturbsProcedures: false,
    run: session => {
      session.draft = undefined;
      return true;
    },
  },
  modgroup: {
    usage: GROUP_USAGE,
    summary: 'add a member to a group or remove one',
    hasPlan: true,
    disturbsProcedures: false,
    run: (session, { words }) => changeGroup(session, words.slice(1)),
    complete: listIds,
  },
  set: {
    usage: SET_USAGE,
    summary: 'change the value of a parameter, a meta attribute or an attribute of an operation',
    hasPlan: true,
    disturbsProcedures: false,
    help: 'The value must already be set. Examples: "set web.port 8080", "set web.monitor10s.timeout 30s".',
    run: (session, { words }) => setValue(session, words.slice(1)),
  },
  schema: {
    usage: '[SCHEMA]',
    summary: 'show or set the schema version of the configuration',
    hasPlan: true,
    disturbsProcedures: false,
    run: async (session, { words }) => {
      const draft = await openDraft(session);
      if (draft === undefined) return false;
      const [, schema] = words;
      if (schema === undefined) session.writeLine(attribute(draft.cib, 'validate-with') ?? 'none');
      else draft.cib = withAttribute(draft.cib, 'validate-with', schema);
      return true;
    },
  },
  upgrade: {
    usage: '',
    otherWords: ['force'],
    summary: 'convert the configuration to the newest schema version',
    hasPlan: true,
    disturbsProcedures: false,
    run: (session, { words }) => upgradeSchema(session, words),
  },
};

async function upgradeSchema(session: Session, words: readonly string[]): Promise<boolean> {
  const isConfirmed =
    words.includes('force') ||
    words.includes('--force') ||
    (await session.confirm('An upgrade cannot be undone. Continue'));
  if (!isConfirmed) return session.error('an upgrade cannot be undone; "crm --yes" confirms it');
  if (session.draft?.isChanged)
    return session.error('there are uncommitted changes; "commit" or "refresh" them before the upgrade');

  // The converted configuration means the same.
  const write = { kind: 'cib', operation: 'upgrade', force: true } as const;
  const cib = await session.queryCib();
  const admitted = cib && (await admitChange(session, { before: cib, after: cib, write }));
  session.draft = undefined;
  return (
    admitted !== undefined &&
    sendChange(session, admitted, ({ message }) => `the cluster refused the upgrade: ${message}`)
  );
}

async function renameResource(
  session: Session,
  draft: Draft,
  ids: { readonly from: string; readonly to: string },
): Promise<ChangeResult> {
  const [active] = await findActiveResources(session, [ids.from]);
  if (active === undefined) return renameObject(draft.cib, ids);

  const state = `resource ${ids.from} is active on node ${active.node}`;
  const effect = active.hasMembers
    ? 'while its members continue'
    : 'which restarts it and the resources that depend on it';
  return (await session.confirm(`The ${state}. Rename it, ${effect}`))
    ? renameObject(draft.cib, ids)
    : failWith(`${state}; "crm --yes" renames it anyway, ${effect}`);
}

async function listIds(session: Session): Promise<readonly string[]> {
  const draft = await openDraft(session);
  return draft === undefined ? [] : listObjects(draft.cib).map(object => object.id);
}

async function editDraft(
  session: Session,
  change: (draft: Draft) => ChangeResult | Promise<ChangeResult>,
): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const result = await change(draft);
  if (isExpectedFailure(result)) return session.error(result.message);
  draft.cib = result.cib;
  for (const note of result.notes ?? []) session.info(note);
  for (const warning of result.warnings ?? []) session.warn(warning);
  return true;
}

async function deleteObjects(session: Session, words: readonly string[]): Promise<boolean> {
  const isForced = session.options.force || words.includes('--force') || words.includes('-f');
  const ids = words.filter(word => !['--force', '-f', '-F'].includes(word));
  if (ids.length === 0) return session.error('usage: delete [--force] ID …');
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const { cib, missingIds, dependents } = removeObjects(draft.cib, ids);
  // The primitives of a template are deleted with it.
  const primitiveIds = dependents.filter(({ kind }) => kind === 'primitive').map(({ id }) => id);
  const activeResources = isForced ? [] : await findActiveResources(session, [...ids, ...primitiveIds]);
  // The advice to stop it first would interrupt the later members of its group, and all other dependents.
  for (const { id, node, hasMembers } of activeResources) {
    const effect = hasMembers
      ? 'deletes it, and keeps its members'
      : 'ends and deletes it, while the resources that depend on it continue';
    session.error(`resource ${id} is active on node ${node}; --force ${effect}`);
  }
  for (const id of missingIds) session.error(`object ${id} does not exist`);
  if (activeResources.length > 0 || missingIds.length > 0) return false;
  for (const { kind, id } of dependents) session.info(`also deleted: ${kind} ${id}`);
  draft.cib = cib;
  return true;
}

const reportGroupUsage = (session: Session): false => session.error(`usage: modgroup ${GROUP_USAGE}`);

async function changeGroup(session: Session, words: readonly string[]): Promise<boolean> {
  const [group, action, resource, side, neighbor] = words;
  if (group === undefined || resource === undefined) return reportGroupUsage(session);
  if ((await openDraft(session)) === undefined) return false;
  // As with a text, the end of a stop or a ban of the member is not the purpose of the command.
  session.hasLoadedText = true;
  if (action === 'remove') {
    return editDraft(session, draft => removeGroupMember(draft.cib, group, resource));
  }
  if (action !== 'add') return reportGroupUsage(session);
  if (side === undefined) return editDraft(session, draft => addGroupMember(draft.cib, group, resource));
  if ((side !== 'before' && side !== 'after') || neighbor === undefined) return reportGroupUsage(session);
  return editDraft(session, draft => addGroupMember(draft.cib, group, resource, { side, neighbor }));
}

function setValue(session: Session, words: readonly string[]): Promise<boolean> | boolean {
  const [path = '', value] = words;
  if (!path.includes('.') || value === undefined) return session.error(`usage: set ${SET_USAGE}`);
  return editDraft(session, draft => {
    // An id can contain dots.
    const [object] = listObjects(draft.cib)
      .filter(({ id }) => path.startsWith(`${id}.`))
      .sort((left, right) => right.id.length - left.id.length);
    if (object === undefined) return failWith(`object ${path.split('.')[0]} does not exist`);
    const { id } = object;
    const names = path.slice(id.length + 1).split('.');
    const name = names.pop() ?? '';
    const operation = names.join('.');
    const set = 'meta_attributes';
    const isRenamed = operation === '' && listOptionNames(set, name).length > 1;
    if (isRenamed && getAttributeValue(object.element, set, name) !== undefined)
      return { cib: setAttributeValue(draft.cib, { kind: object.kind, object: id, set, name }, value) };
    const element =
      operation === ''
        ? setNamedValue(object.element, name, value)
        : setOperationValue(object.element, operation, name, value);
    return element === undefined
      ? failWith(`object ${id} has no value ${path.slice(id.length + 1)}`)
      : { cib: replaceObject(draft.cib, { ...object, element }) };
  });
}

/** Changes the first `nvpair` with this name or, if there is none, the XML attribute. */
function setNamedValue(element: XmlElement, name: string, value: string): XmlElement | undefined {
  for (const [setIndex, set] of element.children.entries()) {
    const index = set.children.findIndex(
      child => child.name === 'nvpair' && attribute(child, 'name') === name,
    );
    if (index >= 0) {
      return updateElementAt(element, [setIndex, index], nvpair => withAttribute(nvpair, 'value', value));
    }
  }
  return attribute(element, name) === undefined ? undefined : withAttribute(element, name, value);
}

/** `operation` is the name of the operation, optionally with its interval: `monitor`, `monitor10s` or `monitor.10s`. */
function setOperationValue(
  primitive: XmlElement,
  operation: string,
  name: string,
  value: string,
): XmlElement | undefined {
  const listIndex = primitive.children.findIndex(child => child.name === 'operations');
  const index =
    primitive.children[listIndex]?.children.findIndex(element => isNamedOperation(element, operation)) ?? -1;
  if (index < 0) return undefined;
  return updateElementAt(
    primitive,
    [listIndex, index],
    element => setNamedValue(withoutMark(element, name), name, value) ?? withAttribute(element, name, value),
  );
}

/** `10` and `10s` are the same interval. */
function isNamedOperation(operation: XmlElement, text: string): boolean {
  const [name, interval = '0'] = [attribute(operation, 'name'), attribute(operation, 'interval')];
  if (name === undefined || !text.startsWith(name)) return false;
  const given = text.slice(name.length).replace(/^\./, '');
  return (
    given === '' || given === interval || (parseInterval(given) ?? Number.NaN) === parseInterval(interval)
  );
}

/** The active resources among the given ones, each with a node. */
async function findActiveResources(
  session: Session,
  ids: readonly string[],
): Promise<readonly { readonly id: string; readonly node: string; readonly hasMembers: boolean }[]> {
  const cib = await session.queryCib();
  if (cib === undefined || !listObjects(cib).some(object => ids.includes(object.id))) return [];
  const [{ readClusterStatus }, { hostTime }] = await Promise.all([
    import('../../../core/status/read-cluster-status.ts'),
    import('../../../system/clock.ts'),
  ]);
  const status = readClusterStatus({ cib, ...hostTime() });
  return ids.flatMap(id => {
    const { kind, activeOn: [node] = [] } = status.resourceById.get(id) ?? {};
    return node === undefined
      ? []
      : [{ id, node: node.name, hasMembers: kind === 'group' || kind === 'clone' }];
  });
}
