/** Makes a failing disk of this node visible: in alerts, and in node attributes, which `crm_mon` shows. */

import { updateState } from '../../../base/turn.ts';
import { STORAGE_HEALTH, STORAGE_PROBLEM } from '../../../model/storage-attributes.ts';
import { deleteMatchingAttributes, sendAlerts, type Turn, writeNodeAttribute } from '../turn.ts';
import { nodeStateOf, readTransientAttribute } from './history.ts';

export function handleStorageChange(turn: Turn, problem: string | undefined): void {
  updateState(turn, { storageProblem: problem });
  const { name: node, id: nodeId } = turn.env.node;
  const state =
    problem === undefined ? 'able to save the CIB again' : (`unable to save the CIB: ${problem}` as const);
  sendAlerts(turn, { kind: 'node', node, nodeId, state });
  writeStorageAttributes(turn);
}

/** When the node joins: the attributes can be missing, or left over from the previous `pacemakerd`. */
export function updateStorageAttributes(turn: Turn): void {
  const { cib, storageProblem } = turn.state;
  const recorded = readTransientAttribute(nodeStateOf(cib, turn.env.node.id), STORAGE_PROBLEM);
  if ((storageProblem ?? recorded) !== undefined) writeStorageAttributes(turn);
}

function writeStorageAttributes(turn: Turn): void {
  const { storageProblem } = turn.state;
  const { name } = turn.env.node;
  writeNodeAttribute(turn, name, STORAGE_HEALTH, storageProblem === undefined ? 'green' : 'red');
  if (storageProblem !== undefined) writeNodeAttribute(turn, name, STORAGE_PROBLEM, storageProblem);
  else deleteMatchingAttributes(turn, name, { name: STORAGE_PROBLEM });
}
