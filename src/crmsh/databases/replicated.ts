/** The parts that the scripts for PostgreSQL and MariaDB share, because their agents share the election. */
import { type Failure, failWith } from '../../core/base/failure.ts';
import { nameCopyAttributes } from '../../core/cib/copy-attributes.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import type { Template } from '../../core/crm-language/recipes/definition.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { nodeName, resourceId, stripInstanceNumber } from '../../core/model/names.ts';
import { createRecordWrite, type DatabaseRecord, findRecord } from '../../core/replication/record.ts';
import { readPairs } from '../hosts/run-jobs.ts';
import type { Session } from '../session/session.ts';
import type { Request } from './request.ts';
import { findChangedValue, findFirstRunProblem } from './request-checks.ts';

interface Script {
  readonly script: string;
  readonly program: string;
  readonly recipe: Template;
}

export function findSetUpProblem(
  request: Request,
  { script, program, recipe }: Script,
  values: Values,
): string | undefined {
  const { id, parameters, primary, status } = request;
  if (!status.options.fencingEnabled || !status.options.haveFencing)
    return `a failover of ${program} needs fencing: configure that first`;

  if (parameters !== undefined) {
    const address = status.resourceById.get(`${id}-address`);
    const present: Values = { strict: 'false', ...parameters, ...(address && readPairs(address.xml)) };
    const keys = ['ip', 'cidr_netmask', 'strict', 'pgdata', 'bindir'];
    return findChangedValue(request, recipe, { given: values, present, keys });
  }

  const missing = [
    ...(values.ip === undefined ? ['ip (IP address for the clients)'] : []),
    ...(primary === undefined ? ['primary (node that has the data)'] : []),
  ];
  if (missing.length > 0) return `${script} needs values for: ${missing.join(', ')}`;
  return findFirstRunProblem(request, values);
}

/** Fails if the record has changed since it was read. */
export async function writeRecord(
  session: Session,
  { status, server }: Request,
  { system, primary }: Pick<DatabaseRecord, 'system' | 'primary'>,
): Promise<true | Failure> {
  const record = findRecord(status, server);
  const next = { system, generation: record?.generation ? record.generation + 1 : 0, primary };
  const properties = sectionOf(status.cib, 'crm_config') ?? status.cib;

  const reply = await session.requestUnjudged({
    kind: 'cib',
    ...createRecordWrite(properties, server, next),
  });
  const problem = reply.ok ? reply.provisional : reply.message;
  return (
    problem === undefined ||
    failWith(`the new record of the primary is not confirmed; repeat the command (${problem})`)
  );
}

/** A node in standby runs no monitor, so the mark in its last report would prevent each promotion. */
export async function deleteReports(
  session: Session,
  server: string,
  nodes: readonly string[],
): Promise<true | Failure> {
  for (const node of nodes) {
    const name = nameCopyAttributes(server).report;
    const reply = await session.request({
      kind: 'attribute',
      operation: 'delete',
      name,
      node: nodeName(node),
      private: true,
    });
    if (!reply.ok)
      return failWith(`cannot delete the report of ${node}; repeat the command (${reply.message})`);
  }
  return true;
}

export const listFailedStarts = ({ status, server }: Request): readonly string[] =>
  status.failures
    .filter(
      ({ resource, record }) => stripInstanceNumber(resource) === server && record.operation === 'start',
    )
    .map(({ node }) => node.name);

/** Only a started instance makes its copy. A start that has failed on the old data would delay that until an attempt, or for ever. */
export async function clearFailedStarts(session: Session, request: Request): Promise<void> {
  const { server, replaced } = request;
  for (const node of listFailedStarts(request).filter(name => replaced.includes(name))) {
    const reply = await session.request({
      kind: 'controller',
      operation: 'refresh',
      failuresOnly: true,
      resource: resourceId(server),
      node: nodeName(node),
    });
    if (!reply.ok) session.warn(`run "crm resource cleanup ${server} ${node}" (${reply.message})`);
  }
}

export const describeLostCommits = (target: string, holders: readonly string[]): string =>
  `Each commit that was confirmed on ${holders.join(' or ')}, and that ${target} lacks, is lost.`;

export const LOSS_OF_OWN_COMMITS = 'Each confirmed commit that its present data lack is lost.';

export async function askForConsent(
  session: Session,
  loss: string | undefined,
): Promise<Failure | undefined> {
  const [question, effect] =
    loss === undefined ? ['Continue', 'confirms the plan'] : ['Accept that loss', 'accepts the loss'];
  if (await session.confirm(question)) return undefined;
  return failWith(`nothing was changed; "crm --yes" ${effect}`);
}
