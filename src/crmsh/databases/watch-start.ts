/** The end of the set-up of Redis or Galera: it waits until the cluster has started all servers. */
import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import type { ServerFacts } from '../../databases/job.ts';
import { withRunContext } from '../cib/client.ts';
import type { Session } from '../session/session.ts';
import { type Host, queryStatus, type Request } from './request.ts';
import { canStartService } from './request-checks.ts';
import { type DatabaseKind, inspectServers } from './servers.ts';

const WATCH_MS = 180_000;
const PAUSE_MS = 1000;

interface Subject<Facts extends ServerFacts> {
  readonly kind: DatabaseKind<Facts>;
  readonly request: Request;
}

const listNodes = (instances: readonly ResourceStatus[]): readonly string[] =>
  instances.flatMap(({ activeOn }) => activeOn.map(({ name }) => name));

const isActive = (resource: ResourceStatus | undefined): boolean =>
  resource?.role === 'Started' && !resource.pendingAction;

function isHeldBack(status: ClusterStatus, id: string): boolean {
  const clone = status.resourceById.get(id);
  return clone === undefined || !clone.flags.managed || isStoppedOnPurpose(clone) || status.options.stopAll;
}

function findFailure(status: ClusterStatus, ids: readonly string[]): Failure | undefined {
  const failures = status.failures.filter(({ resource }) => ids.includes(stripInstanceNumber(resource)));
  return failWithAny(
    failures.map(
      ({ node, resource, record }) =>
        `${node.name}: the ${record.operation} of ${stripInstanceNumber(resource)} has failed; "crm cluster health" has the reason`,
    ),
  );
}

function readProgress<Facts extends ServerFacts>(
  { resourceById }: ClusterStatus,
  { kind, request }: Subject<Facts>,
  hosts: readonly Host[],
): { readonly primary: string | undefined; readonly isComplete: boolean } {
  const instances =
    resourceById.get(request.id)?.children.filter(({ pendingAction }) => !pendingAction) ?? [];
  const promoted = listNodes(instances.filter(({ role }) => role === 'Promoted'));
  const running = kind.hasReplicas ? listNodes(instances) : promoted;

  const hasServers = hosts.every(({ name }) => running.includes(name));
  const hasFurther = kind.listFurtherResources(request).every(id => isActive(resourceById.get(id)));
  return { primary: promoted[0], isComplete: hasServers && hasFurther };
}

async function watch<Facts extends ServerFacts>(
  session: Session,
  subject: Subject<Facts>,
  hosts: readonly Host[],
  context: RunContext,
): Promise<true | Failure> {
  const { kind, request } = subject;
  const { id, server } = request;
  let stragglers: readonly string[] = [];
  let hasPrimary = false;

  for (const end = context.elapsedMs() + WATCH_MS; context.elapsedMs() < end; await context.sleep(PAUSE_MS)) {
    if (context.isInterrupted())
      return failWith(`interrupted; the cluster continues with ${id}: see "crm cluster health"`);
    const status = await queryStatus(session);
    if (isExpectedFailure(status)) return status;
    if (isHeldBack(status, id)) {
      session.writeLine(`${id} is configured, and starts when the cluster may start resources.`);
      return true;
    }
    const failure = findFailure(status, [server, ...kind.listFurtherResources(request)]);
    if (failure !== undefined) return failure;

    const { primary, isComplete } = readProgress(status, subject, hosts);
    hasPrimary = primary !== undefined;
    if (primary === undefined || !isComplete) continue;

    const servers = kind.listStragglers === undefined ? [] : await inspectServers(session, subject, hosts);
    if (isExpectedFailure(servers)) return servers;
    stragglers = kind.listStragglers?.(servers, primary) ?? [];
    if (stragglers.length > 0) continue;

    session.writeLine(`${id} runs on ${hosts.map(({ name }) => name).join(', ')}.`);
    return true;
  }

  // The promotion of a server of Galera lasts as long as its copy, and has its own timeout.
  if (hasPrimary && !kind.hasReplicas) {
    session.writeLine('The other servers continue to copy the first one: see "crm cluster health".');
    return true;
  }
  return (
    failWithAny(stragglers) ??
    failWith(
      `${id} does not run on all nodes after ${WATCH_MS / 1000} s; the cluster continues with it: see "crm cluster health"`,
    )
  );
}

export function watchStart<Facts extends ServerFacts>(
  session: Session,
  subject: Subject<Facts>,
  hosts: readonly Host[],
): Promise<true | Failure> {
  const serving = hosts.filter(({ name }) => canStartService(subject.request, name));
  return withRunContext(session, context => watch(session, subject, serving, context));
}
