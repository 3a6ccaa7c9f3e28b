/** The tasks of a restart in maintenance mode: they save the status that the stop deletes, give it back, and check the result. */

import { type RunContext, waitFor } from '../../client/procedure-runner.ts';
import { PROCEDURE_PROPERTY } from '../../core/cib/procedure-records.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { OK } from '../../planning/procedures/decision.ts';
import type { RestartBegin, Task } from '../../planning/procedures/setup/actions.ts';
import { type CibEdit, setProperty } from '../../planning/procedures/setup/operations.ts';
import {
  compareActiveResources,
  formatTickets,
  listActiveResources,
  listInterventions,
  listNodeAttributes,
  type TakeoverRecord,
} from '../../planning/procedures/setup/takeover-record.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { LOCAL_HOST, runOperation } from '../hosts/operations.ts';
import { combineOutcomes, failAction, judgeResult, type Outcome, performInTurn } from '../hosts/outcome.ts';
import type { Session } from '../session/session.ts';
import { CONNECTION_KINDS, type ConnectionKind, formatHold, listConnectedNodes } from './takeover-remotes.ts';

/** After all probes have finished, their results are in the CIB. */
const RESULT_TIMEOUT_MS = 15_000;

export const SETTLE: CibEdit = { kind: 'settle' };
const RELEASE_HOLDS: CibEdit = { kind: 'release-holds' };
const setMaintenance = (value: string | undefined): CibEdit => setProperty('maintenance-mode', value);

export const indentLines = (lines: readonly string[]): string => lines.map(line => `\n  ${line}`).join('');

export const editCib = async (session: Session, ...edits: readonly CibEdit[]): Promise<Outcome> =>
  edits.length === 0 ? OK : judgeResult(await runOperation(session, LOCAL_HOST, { kind: 'edit-cib', edits }));

export async function readXml(
  session: Session,
  kind: 'read-cib' | 'read-status' | 'simulate-end',
): Promise<XmlElement | undefined> {
  const { status, output } = await runOperation(session, LOCAL_HOST, { kind });
  const parsed = parseXml(output);
  return status === 0 && parsed.ok ? parsed.root : undefined;
}

export async function beginMaintenance(session: Session, task: Task<'begin-maintenance'>): Promise<Outcome> {
  const { begin, edits } = task;
  if (edits.length === 0) return OK;
  let { record } = task;
  const save = async (): Promise<Outcome> => {
    const [cib, report] = [await readXml(session, 'read-cib'), await readXml(session, 'read-status')];
    if (cib === undefined || report === undefined) return failAction('cannot read the status of the cluster');
    record = { ...record, ...readRecord(begin, { cib, report }) };
    const path = begin.recordFile;
    const saved = await runOperation(session, LOCAL_HOST, {
      kind: 'write-file',
      path,
      content: JSON.stringify(record),
    });
    return judgeResult(saved, `cannot write ${path}: ${describeFailure(saved)}`);
  };
  const outcome = await performInTurn(save, () => editCib(session, ...edits, SETTLE), save);
  return outcome.kind === 'ok' ? { kind: 'ok', output: JSON.stringify(record) } : outcome;
}

/** A second run keeps the record of the first one, unless the cluster has a newer value. */
function readRecord(
  { record, first }: RestartBegin,
  { cib, report }: Readonly<Record<'cib' | 'report', XmlElement>>,
): TakeoverRecord {
  const {
    active = listActiveResources(report),
    remoteNodes = listConnectedNodes(report),
    attributes = [],
  } = record ?? {};
  const present = listNodeAttributes(cib).filter(
    ({ node }) => remoteNodes.includes(node) || findNodeByName(first.hosts, node),
  );
  const newest = new Map([...attributes, ...present].map(pair => [`${pair.node} ${pair.name}`, pair]));
  const tickets = formatTickets(cib);
  return { active, remoteNodes, attributes: [...newest.values()], ...(tickets && { tickets }) };
}

/** Without its attributes, the cluster would move services with a rule for one, and demote promoted instances. */
export function restoreStatus(session: Session, { record }: Task<'restore-status'>): Promise<Outcome> {
  const { attributes, tickets, remoteNodes = [] } = record;
  const edits = attributes
    .filter(({ node }) => !remoteNodes.includes(node))
    .map((pair): CibEdit => ({ ...pair, kind: 'attribute' }));
  if (tickets !== undefined) edits.push({ kind: 'status', xml: tickets });
  return editCib(session, ...edits);
}

export async function connectRemotes(
  session: Session,
  { record }: Task<'connect-remotes'>,
): Promise<Outcome> {
  const { remoteNodes = [], attributes } = record;
  let missing = remoteNodes;
  for (const kind of CONNECTION_KINDS) {
    // The maintenance mode returns even after a failure.
    const opened = combineOutcomes([
      await openConnections(session, kind, remoteNodes),
      await editCib(session, setMaintenance('true'), SETTLE, RELEASE_HOLDS),
    ]);
    if (opened.kind !== 'ok') return opened;
    const report = await readXml(session, 'read-status');
    const connected = report === undefined ? [] : listConnectedNodes(report);
    const edits = attributes
      .filter(({ node }) => connected.includes(node))
      .map((pair): CibEdit => ({ ...pair, kind: 'remote-attribute' }));
    const restored = await editCib(session, ...edits);
    missing = remoteNodes.filter(name => !connected.includes(name));
    if (restored.kind !== 'ok' || missing.length === 0) return restored;
  }
  return failAction(`no connection to ${missing.join(', ')}; see "crm status"`);
}

/** Ends the maintenance mode only if the cluster would then do nothing but start these connections. */
async function openConnections(
  session: Session,
  kind: ConnectionKind,
  names: readonly string[],
): Promise<Outcome> {
  const released = await editCib(session, SETTLE, RELEASE_HOLDS);
  if (released.kind !== 'ok') return released;
  const cib = await readXml(session, 'read-cib');
  if (cib === undefined) return failAction('cannot read the CIB');
  const held = await runOperation(session, LOCAL_HOST, {
    kind: 'hold-resources',
    xml: formatHold(cib, kind),
  });
  if (held.status !== 0) return judgeResult(held);
  const report = await readXml(session, 'simulate-end');
  if (report === undefined) return failAction('crm_simulate failed');
  const interventions = listInterventions(report, names);
  if (interventions.length > 0)
    return failAction(
      `the connections stay closed, because the cluster would also:${indentLines(interventions)}\n`,
    );
  return editCib(session, setMaintenance('false'), SETTLE);
}

export async function compareResources(
  session: Session,
  { record }: Task<'compare-resources'>,
  context: RunContext,
): Promise<Outcome> {
  const idle = await editCib(session, SETTLE);
  if (idle.kind !== 'ok') return idle;
  const { facts: differences } = await waitFor(context, {
    observe: async () => {
      const report = await readXml(session, 'read-status');
      return compareActiveResources(record.active, report === undefined ? [] : listActiveResources(report));
    },
    findActivity: ({ length }) => (length === 0 ? undefined : 'the results of the probes'),
    timeoutMs: RESULT_TIMEOUT_MS,
  });
  return differences.length === 0
    ? OK
    : failAction(`the active resources differ:${indentLines(differences)}`);
}

export async function rehearseEnd(session: Session, { record }: Task<'rehearse-end'>): Promise<Outcome> {
  if (isTrue(record.maintenanceMode)) return OK;
  const report = await readXml(session, 'simulate-end');
  if (report === undefined) return failAction('crm_simulate failed');
  const interventions = listInterventions(report);
  if (interventions.length === 0) return OK;
  return failAction(
    `maintenance does not end, because the cluster would then:${indentLines(interventions)}\n` +
      'To allow it: crm configure property maintenance-mode=false',
  );
}

export async function endMaintenance(
  session: Session,
  { record: { maintenanceMode }, recordFile }: Task<'end-maintenance'>,
): Promise<Outcome> {
  const edits: readonly CibEdit[] = [
    setProperty(PROCEDURE_PROPERTY),
    { kind: 'delete-record', path: recordFile },
    SETTLE,
  ];
  if (!isTrue(maintenanceMode)) return editCib(session, setMaintenance(maintenanceMode), ...edits);
  // The property is not written: a colleague may have ended a maintenance that was there before.
  const warnings = ['the cluster was in maintenance mode, and stays there: "crm maintenance off" ends it'];
  return { ...(await editCib(session, ...edits)), warnings };
}
