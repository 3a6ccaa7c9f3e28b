/**
 * Keeps the executor's table of options equal to the configuration. The options are no part of an order: a change of them,
 * or of `is-managed`, must reach a recurring monitor that is not ordered again.
 */
import { updateState } from '../../../base/turn.ts';
import { readOptionTable } from '../../../cib/executor-option-table.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { hostNow, ruleTime } from '../../host-clock.ts';
import { sendToExecutor, type Turn, updateLocal } from '../turn.ts';
import { updateCheckAttributes } from './check-attributes.ts';

/** Must run before orders start. The pings of the executor bring the steps at which a rule with a date takes effect. */
export function updateExecutorOptions(turn: Turn): void {
  readOptionsIfOutdated(turn);
  sendOptions(turn);
  updateCheckAttributes(turn);
}

function sendOptions(turn: Turn): void {
  const { cibAgreed, local, executorOptions } = turn.state;
  const isListed = local.executor === 'ready' || local.listing !== undefined;
  if (!cibAgreed || !isListed || local.sentOptions === executorOptions.table) return;

  updateLocal(turn, { sentOptions: executorOptions.table });
  sendToExecutor(turn, { kind: 'set-options', options: executorOptions.table });
}

function readOptionsIfOutdated(turn: Turn): void {
  const { cib, executorOptions: old } = turn.state;
  if (cib === undefined) return;

  const configuration = sectionOf(cib, 'configuration');
  const isDue = old.nextChange !== undefined && old.nextChange <= hostNow(turn.env);
  if (configuration === old.configuration && !isDue) return;

  // An equal table keeps its identity, so that `sendOptions` does not send it again.
  const { table, nextChange } = readOptionTable(cib, ruleTime(turn.env));
  const isSame = JSON.stringify(table) === JSON.stringify(old.table);
  updateState(turn, { executorOptions: { configuration, nextChange, table: isSame ? old.table : table } });
}
