/** Runs an action of a primitive's agent on a host, without the cluster. */

import { join } from 'node:path';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { runOnHost } from '../../observation/host-access.ts';
import { getName, getTimeout, type Primitive } from '../../planning/agents/primitives.ts';
import { findCommandFolder } from '../../system/project-folder.ts';
import { type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';

export interface Trial {
  readonly session: Session;
  readonly cib: XmlElement;
  readonly host: ClusterHost;
}

export const THIS_HOST: ClusterHost = { name: 'this host' };
const ACTION_OPTIONS = {
  start: '--force-start',
  monitor: '--force-check',
  stop: '--force-stop',
  'validate-all': '--validate',
};
export type Action = keyof typeof ACTION_OPTIONS;
/** Time for ssh and `crm_resource`, in addition to the timeout of the action. */
const MARGIN_SECONDS = 30;

export const formatOutput = ({ output, errors }: HostResult): string => `${output}${errors}`.trim();

/** The draft is the standard input, so that no password appears in a list of processes. */
export function runAction(
  { session, cib, host }: Trial,
  primitive: Primitive,
  action: Action,
): Promise<HostResult> {
  const program = host.host === undefined ? join(findCommandFolder(), 'crm_resource') : 'crm_resource';
  const timeout = getTimeout(
    primitive,
    primitive.operations.find(operation => getName(operation) === action) ?? element('op', { name: action }),
  );
  const words = [program, ACTION_OPTIONS[action], `--resource=${primitive.id}`, `--timeout=${timeout}`];
  const operation = { kind: 'run-agent', resource: primitive.id, action };
  return runOnHost(session, host, {
    operation,
    script: `CIB_shadow= CIB_file=- ${words.map(quoteForShell).join(' ')}`,
    input: formatXml(cib),
    timeoutSeconds: parseIntervalOrZero(timeout) / 1000 + MARGIN_SECONDS,
  });
}
