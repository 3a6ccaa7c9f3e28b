import { join } from 'node:path';
import type { Failure } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { attribute, childrenNamed, type XmlElement } from '../../core/xml/element.ts';
import { runOnHost } from '../../observation/host-access.ts';
import type { GLANCE } from '../../observation/observe.ts';
import { findProjectFolder } from '../../system/project-folder.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';
import { findHostFailure } from './run-on-hosts.ts';

interface JobOptions extends Partial<typeof GLANCE> {
  /** A program of `bin/launch`, with its arguments. */
  readonly command: string;
  /** Completes "cannot …". */
  readonly purpose: string;
}

/** Returns the output of each host. The job is the input of the command, because it can have a password. */
export async function runJobs<Target extends ClusterHost>(
  session: Session,
  hosts: readonly Target[],
  createJob: (host: Target) => object,
  { command, purpose, ...limits }: JobOptions,
): Promise<readonly string[] | Failure> {
  const script = `${quoteForShell(join(findProjectFolder(), 'bin/launch'))} ${command}`;
  const results = await Promise.all(
    hosts.map(host =>
      runOnHost(session, host, {
        script,
        purpose,
        input: JSON.stringify(createJob(host)),
        timeoutSeconds: 600,
        ...limits,
      }),
    ),
  );
  return findHostFailure(hosts, results, purpose) ?? results.map(({ output }) => output);
}

/** The parameters of a primitive, for its job. */
export const readPairs = (primitive: XmlElement): Values =>
  Object.fromEntries(
    childrenNamed(primitive, 'instance_attributes').flatMap(set =>
      set.children.map(pair => [attribute(pair, 'name'), attribute(pair, 'value')]),
    ),
  );
