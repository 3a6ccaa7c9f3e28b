/** Checks of a change that need the agents on this host, just before the shell sends it. */
import { accessSync, constants, statSync } from 'node:fs';
import { sectionOf } from '../../core/cib/sections.ts';
import { OCF } from '../../core/model/operation-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import { formatOutput, listInstances, runValidation } from '../commands/configure/test-resources.ts';
import type { Session } from '../shell/session.ts';
import { listPrimitives, type Primitive } from './primitives.ts';

interface Change {
  readonly before: XmlElement;
  readonly after: XmlElement;
}

/** Each one starts a process, and a parameter of a group or a template can change many resources. */
const MAX_VALIDATIONS = 10;

/** Prints warnings. Returns false if an agent has rejected the new parameters of a running service. */
export async function checkBeforeWrite(session: Session, change: Change): Promise<boolean> {
  // The copy for `--plan` runs no programs.
  if (session.options.checkFrequency === 'never' || session.options.plan) return true;
  warnAboutAlerts(session, change);
  let ok = true;
  for (const { old, primitive } of listChangedServices(change).slice(0, MAX_VALIDATIONS)) {
    const result = await runValidation(session, change.after, primitive);
    if (result.status === OCF.ok) continue;
    // An agent can reject all parameters on this host, for example because its files are mounted on another one.
    if ((await runValidation(session, change.before, old)).status !== OCF.ok) continue;
    session.warn(
      `${primitive.id} is running, and may not start again: its agent rejects the new parameters:\n${formatOutput(result)}`,
    );
    ok = false;
  }
  return ok;
}

/** The running OCF resources with new parameters. */
function listChangedServices({ before, after }: Change) {
  if (sectionOf(before, 'resources') === sectionOf(after, 'resources')) return [];
  const oldById = new Map(listPrimitives(before).map(primitive => [primitive.id, primitive]));
  const describe = ({ agent, values }: Primitive): string => JSON.stringify([agent, values]);
  const changed = listPrimitives(after).flatMap(primitive => {
    const old = oldById.get(primitive.id);
    const isChanged = old !== undefined && describe(old) !== describe(primitive);
    return isChanged && primitive.agent.standard === 'ocf' ? { old, primitive } : [];
  });
  if (changed.length === 0) return [];
  const status = readClusterStatus({ cib: before, ...hostTime() });
  return changed.filter(({ old }) =>
    listInstances(status, old.id).some(({ activeOn }) => activeOn.length > 0),
  );
}

function warnAboutAlerts(session: Session, { before, after }: Change): void {
  const listAlerts = (cib: XmlElement) => childrenNamed(sectionOf(cib, 'alerts') ?? cib, 'alert');
  const knownPaths = new Set(listAlerts(before).map(alert => attribute(alert, 'path')));
  for (const alert of listAlerts(after)) {
    const path = attribute(alert, 'path');
    if (path !== undefined && !knownPaths.has(path) && !isProgram(path))
      session.warn(`${idOf(alert)}: the alert agent ${path} is not an executable file on this host`);
  }
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
