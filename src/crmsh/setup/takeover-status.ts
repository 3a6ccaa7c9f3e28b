/** Gives a restarted cluster the status back that its stop has deleted. The functions print their errors. */
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import type { Session } from '../shell/session.ts';
import { listInterventions, type TakeoverRecord } from './takeover-record.ts';
import {
  formatHold,
  formatRemoteAttribute,
  HOLD,
  listConnectedNodes,
  RELEASE_HOLDS,
  STAGES,
  type Stage,
} from './takeover-remotes.ts';

const IDLE_TIMEOUT_SECONDS = 300;

export const SET_MAINTENANCE = 'crm_attribute --type crm_config --name maintenance-mode';
export const WAIT_UNTIL_IDLE = `crm_resource --wait --timeout=${IDLE_TIMEOUT_SECONDS}`;
export const READ_STATUS = 'crm_mon -1 --output-as=xml';
export const SIMULATE = `file=$(mktemp) && cibadmin --query >"$file" &&
CIB_file=$file ${SET_MAINTENANCE} --update false >&2 && crm_simulate --xml-file "$file" --simulate --output-as=xml
status=$?; rm -f "$file"; exit $status`;

/** Executes a script on this host and prints the error. */
export async function runHere(session: Session, script: string, input = ''): Promise<boolean> {
  const result = await session.io.runCommand({ script, input, timeoutSeconds: IDLE_TIMEOUT_SECONDS + 10 });
  return result.status === 0 || session.error(describeFailure(result));
}

export async function readXml({ io }: Session, script: string): Promise<XmlElement | undefined> {
  const { status, output } = await io.runCommand({ script });
  const parsed = parseXml(output);
  return status === 0 && parsed.ok ? parsed.root : undefined;
}

/** Without them, the cluster would move services with a rule for such an attribute, and demote promoted instances. */
export async function restoreAttributes(
  session: Session,
  { attributes, tickets, remoteNodes = [] }: TakeoverRecord,
): Promise<boolean> {
  const commands = attributes
    .filter(({ node }) => !remoteNodes.includes(node))
    .map(({ node, name, value }) => {
      const [quotedNode, quotedName, quotedValue] = [node, name, value].map(quoteForShell);
      return `attrd_updater --node ${quotedNode} --name ${quotedName} --update ${quotedValue}`;
    });
  if (tickets !== undefined)
    commands.push(`cibadmin --modify --allow-create --scope status --xml-text ${quoteForShell(tickets)}`);
  return commands.length === 0 || runHere(session, `set -e\n${commands.join('\n')}`);
}

export async function connectRemotes(
  session: Session,
  { remoteNodes = [], attributes }: TakeoverRecord,
): Promise<boolean> {
  for (const stage of STAGES) {
    const isOpen = await openConnections(session, stage, remoteNodes);
    const isHeld = await runHere(
      session,
      `${SET_MAINTENANCE} --update true && ${WAIT_UNTIL_IDLE} && ${RELEASE_HOLDS}`,
    );
    if (!isOpen || !isHeld) return false;
    const report = await readXml(session, READ_STATUS);
    const connected = report === undefined ? [] : listConnectedNodes(report);
    const commands = attributes.filter(({ node }) => connected.includes(node)).map(formatRemoteAttribute);
    if (!(await runHere(session, `set -e\n${commands.join('\n')}`))) return false;
    const missing = remoteNodes.filter(name => !connected.includes(name));
    if (missing.length === 0) break;
    if (stage === STAGES.at(-1))
      return session.error(`no connection to ${missing.join(', ')}; see "crm status"`);
  }
  return true;
}

/** Ends the maintenance mode only if the cluster would then do nothing but start these connections. */
async function openConnections(session: Session, stage: Stage, names: readonly string[]): Promise<boolean> {
  if (!(await runHere(session, `${WAIT_UNTIL_IDLE} && ${RELEASE_HOLDS}`))) return false;
  const cib = await readXml(session, 'cibadmin --query');
  if (cib === undefined) return session.error('cannot read the CIB');
  if (!(await runHere(session, HOLD, formatHold(cib, stage)))) return false;
  const report = await readXml(session, SIMULATE);
  if (report === undefined) return session.error('crm_simulate failed');
  const interventions = listInterventions(report, names);
  if (interventions.length > 0)
    return session.error(
      `the connections stay closed, because the cluster would also:\n${interventions.map(line => `  ${line}\n`).join('')}`,
    );
  return runHere(session, `${SET_MAINTENANCE} --update false && ${WAIT_UNTIL_IDLE}`);
}
