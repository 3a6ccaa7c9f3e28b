/** The dialogs for work on a host: its check, the reload of a unit, and the commands that need root. */

import { type ReactNode, useState } from 'react';
import type { UnitPlace } from '../../core/cib/reload-failures.ts';
import type { NodeSummary } from '../../core/health/overview.ts';
import { backend, useLive } from '../data/live.ts';
import { useRequest } from '../data/queries.ts';
import { Command } from '../parts/command.tsx';
import { State } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { PROBLEM_SYMBOLS } from '../parts/symbols.tsx';
import { LogButton } from '../resource-log/log-button.tsx';
import { isDown, listClusterCommands, listNodeCommands } from './host-commands.ts';

interface NodeProps {
  /** Absent: all nodes. */
  readonly node: string | undefined;
}

const useNodes = (): readonly NodeSummary[] => useLive().overview?.nodes ?? [];

export function HostCommandsDialog({ node: name }: NodeProps): ReactNode {
  const nodes = useNodes();
  const node = nodes.find(other => other.name === name);
  const commands = node === undefined ? listClusterCommands(nodes) : listNodeCommands(node);
  return (
    <Dialog
      title={name === undefined ? 'Add or reboot hosts' : `Commands for ${name}`}
      manual={
        node && !isDown(node) ? 'operating/maintenance.md#patch-and-reboot-a-server' : 'operating/nodes.md'
      }
    >
      <p className="hint">These need root on a host, which this page does not have.</p>
      {commands.map(({ title, explanation, command }) => (
        <div key={title} className="host-command">
          <h3>{title}</h3>
          <p>{explanation}</p>
          <Command text={command} />
        </div>
      ))}
    </Dialog>
  );
}

/** A check changes nothing on its host, so it begins at once. */
export function CheckDialog({ node }: NodeProps): ReactNode {
  const nodes = useNodes();
  // A node that joins while the dialog is open gets no check.
  const [names] = useState(() =>
    node === undefined
      ? nodes.filter(other => !other.isReplica && !isDown(other)).map(({ name }) => name)
      : [node],
  );
  return (
    <Dialog title={`Check of ${node ?? 'all nodes'}`} manual="operating/health.md#is-the-spare-node-ready">
      <div role="status" className="results">
        {names.map(name => (
          <CheckResult key={name} node={name} />
        ))}
      </div>
    </Dialog>
  );
}

interface NodeCheckReply {
  readonly findings: readonly { readonly severity: keyof typeof PROBLEM_SYMBOLS; readonly text: string }[];
}

function CheckResult({ node }: { readonly node: string }): ReactNode {
  const { answer, error } = useRequest<NodeCheckReply>(`POST nodes/${node}/check`);
  if (error !== undefined) return <State name="failed">{error}</State>;
  if (answer === undefined) return <State name="busy">{node} is being checked …</State>;
  if (answer.findings.length === 0) return <State name="running">{node} has no findings.</State>;

  return answer.findings.map(({ severity, text }) => (
    <State key={text} name={PROBLEM_SYMBOLS[severity]}>
      {text}
    </State>
  ));
}

const RELOAD_MANUAL = 'operating/own-application.md#change-its-configuration';

export function ReloadDialog({ resource }: { readonly resource: string }): ReactNode {
  const title = `Reload ${resource}`;
  const reload = async (): Promise<void> => {
    const { reloaded } = await backend.request<{ reloaded: readonly UnitPlace[] }>(
      `POST resources/${resource}/reload`,
    );
    dialogStore.set(
      <Dialog title={title} manual={RELOAD_MANUAL}>
        <div role="status" className="results">
          {reloaded.map(({ resource: id, node }) => (
            <State key={`${id} ${node}`} name="running">
              {id} is reloaded on {node}.
            </State>
          ))}
        </div>
      </Dialog>,
    );
  };

  const offerLog = (error: Error): void => {
    const failure = (error.cause as { readonly log?: UnitPlace } | undefined)?.log;
    if (failure === undefined) throw error;

    dialogStore.set(
      <Dialog title={title} manual={RELOAD_MANUAL}>
        <p role="alert">{error.message}.</p>
        <p>
          The log of {failure.resource} on {failure.node} can have the reason.{' '}
          <LogButton resource={failure.resource} node={failure.node} />
        </p>
      </Dialog>,
    );
  };

  return (
    <Dialog title={title} manual={RELOAD_MANUAL} action="Reload" onSubmit={() => reload().catch(offerLog)}>
      <p>
        The program reads its configuration again, by the <code>ExecReload=</code> of its unit. The cluster
        stops nothing. If the program ends because of a bad file, that is a failure.
      </p>
      <p className="hint">This acts at once, on one node after the other, and ends at the first error.</p>
      <Command text={`crm resource reload ${resource}`} />
    </Dialog>
  );
}
