import type { Draft } from '../../../core/crm-language/draft.ts';
import { applyStatements } from '../../../core/crm-language/edit/apply-statements.ts';
import { listObjects } from '../../../core/crm-language/objects.ts';
import { parseIntervalOrZero } from '../../../core/model/interval.ts';
import { mayBeUnit } from '../../../core/model/known-agents.ts';
import { appendChildren } from '../../../core/xml/edit.ts';
import {
  attribute,
  child,
  element,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../core/xml/element.ts';
import { findAdvisedTimeout, formatAgent } from '../../../planning/agents/metadata-checks.ts';
import { getName, getTimeout, listPrimitives, type Primitive } from '../../../planning/agents/primitives.ts';
import { readMetadata } from '../../agents/installed.ts';
import { openDraft, reportProblems } from '../../cib/commit.ts';
import { listResources } from '../../cib/list-ids.ts';
import type { Command } from '../../session/command.ts';
import type { Session } from '../../session/session.ts';

/** Creates a command that handles each of the named primitives of the draft. */
const createPrimitiveCommand = (
  summary: string,
  handle: (session: Session, draft: Draft, primitive: Primitive) => Promise<boolean>,
): Omit<Command, 'hasPlan' | 'disturbsProcedures'> => ({
  usage: 'PRIMITIVE …',
  summary,
  complete: listResources,
  run: async (session, { words: [command, ...ids] }) => {
    if (ids.length === 0) return session.error(`usage: ${command} PRIMITIVE …`);
    const draft = await openDraft(session);
    if (draft === undefined) return false;
    const primitives = listPrimitives(draft.cib).filter(({ id }) => ids.includes(id));
    const unknownId = ids.find(id => !primitives.some(primitive => primitive.id === id));
    if (unknownId !== undefined) return session.error(`primitive ${unknownId} does not exist`);
    let ok = true;
    for (const primitive of primitives) ok = (await handle(session, draft, primitive)) && ok;
    return ok;
  },
});

/** Commands of the level `configure` that run the agents of resources, also before a commit. */
export const AGENT_COMMANDS: Readonly<Record<string, Command>> = {
  'default-timeouts': {
    hasPlan: true,
    disturbsProcedures: false,
    ...createPrimitiveCommand(
      'raise the timeouts of operations to those that the agent advises, or that the unit needs',
      raiseTimeouts,
    ),
    aliases: ['default_timeouts'],
  },
  'validate-all': {
    hasPlan: false,
    disturbsProcedures: false,
    ...createPrimitiveCommand(
      'let the agent check the parameters on this host',
      async (session, { cib }, primitive) =>
        (await import('./test-resources.ts')).validateResource(session, cib, primitive),
    ),
    aliases: ['validate_all'],
  },
  rsctest: {
    usage: 'RSC … [NODE …]',
    summary: 'start, monitor and stop resources on one node after the other, without the cluster',
    hasPlan: false,
    disturbsProcedures: false,
    help: `The resources start in the given order and stop in the opposite order. They must be uncommitted or stopped with
"resource stop", and inactive on all nodes. With CIB_file or PCMK_node_folder, only this host is checked and tested.`,
    run: async (session, { words }) =>
      (await import('./test-resources.ts')).testResources(session, words.slice(1)),
    complete: listResources,
  },
};

/** The cluster runs these operations even if they are not configured. */
const IMPLICIT_OPERATIONS = ['start', 'stop', 'promote', 'demote', 'migrate_to', 'migrate_from'];

async function raiseTimeouts(session: Session, draft: Draft, primitive: Primitive): Promise<boolean> {
  const { id, agent } = primitive;
  const metadata = await readMetadata(session, agent);
  if (!metadata.ok) return session.error(`${id}: no metadata of ${formatAgent(agent)}: ${metadata.message}`);
  const resource = listObjects(draft.cib).find(
    object => object.kind === 'primitive' && object.id === id,
  )?.element;
  if (resource === undefined) return session.error(`primitive ${id} does not exist`);
  const operations = child(resource, 'operations') ?? element('operations');
  const source = attribute(operations, 'id-ref') ?? attribute(resource, 'template');
  if (source !== undefined)
    return session.error(`${id} has the operations of ${source}; set the timeouts there`);
  const { requestAdvice } = await import('../../agents/new-primitives.ts');
  // The metadata are the same for all units, but their limits differ.
  const ofUnit = mayBeUnit(agent) ? await requestAdvice(session, draft, agent) : undefined;
  const findAdvised = (operation: XmlElement): string | undefined =>
    ofUnit?.operations.find(({ name }) => name === getName(operation))?.timeout ??
    findAdvisedTimeout(metadata.root, operation);
  const raised = listRaisedOperations(primitive, findAdvised);
  if (raised.length === 0) return true;
  const rest = withChildren(
    resource,
    resource.children.filter(part => part !== operations),
  );
  const statement = { element: appendChildren(rest, withChildren(operations, raised)), line: 1 };
  const { cib, problems } = applyStatements(draft.cib, [statement], 'update');
  if (problems.length === 0) draft.cib = cib;
  return reportProblems(session, problems);
}

/** The configured operations, and the implicit ones for which the default timeout is too short. */
function listRaisedOperations(
  primitive: Primitive,
  findAdvised: (operation: XmlElement) => string | undefined,
): readonly XmlElement[] {
  const raise = (operation: XmlElement) => {
    const advised = findAdvised(operation);
    const isShort = parseIntervalOrZero(getTimeout(primitive, operation)) < parseIntervalOrZero(advised);
    return isShort ? withAttribute(operation, 'timeout', advised) : operation;
  };
  const added = IMPLICIT_OPERATIONS.filter(name => !primitive.operations.map(getName).includes(name))
    .map(name => raise(element('op', { name, interval: '0' })))
    .filter(operation => attribute(operation, 'timeout') !== undefined);
  return [...primitive.operations.map(raise), ...added];
}
