/** With `early-monitor`, a unit that is stopped and started again has not failed: neither for a hint nor for a monitor. */
import { setTimeout as wait } from 'node:timers/promises';
import { isInOwnNamespace, listProcesses } from '../../system/process-table.ts';
import { isRunning, isSettled, type Unit, type UnitState } from './systemd-unit.ts';

/** Only while a unit changes its state. */
const POLL_MS = 250;
/** A script that stops a unit usually starts it again within this time. */
const RESTART_MS = 3000;
/** These stop a unit before they unpack its package, and start it much later. */
const PACKAGE_MANAGERS: ReadonlySet<string> = new Set(['dpkg', 'rpm', 'dnf', 'dnf5', 'yum', 'zypper']);

/** Returns the state of the unit when it runs, or has ended for good. */
export async function waitForRestart(unit: Unit): Promise<UnitState | undefined> {
  for (let graceEnd: number | undefined; ; await wait(POLL_MS)) {
    const state = await unit.readState();
    if (state === undefined || isRunning(state)) return state;
    if (!isSettled(state)) continue;
    graceEnd ??= performance.now() + ((await hasEndedByItself(unit, state)) ? 0 : RESTART_MS);
    if (performance.now() < graceEnd) continue;
    if (
      state.activeState === 'failed' ||
      !listProcesses().some(entry => PACKAGE_MANAGERS.has(entry.name) && isInOwnNamespace(entry))
    )
      return state;
    graceEnd = performance.now() + RESTART_MS;
  }
}

/** At a stop, the unit leaves the state `active` before its main process ends. */
async function hasEndedByItself(unit: Unit, state: UnitState): Promise<boolean> {
  if (!unit.name.endsWith('.service')) return state.activeState === 'failed';
  const processEnd = Number(await unit.readProperty(state, 'Service.ExecMainExitTimestampMonotonic'));
  const unitEnd = Number(await unit.readProperty(state, 'Unit.ActiveExitTimestampMonotonic'));
  // systemd unloads an inactive unit that nothing needs, and loses its times.
  if (processEnd === 0) return state.activeState === 'failed';
  // With `RemainAfterExit=yes`, the process has ended long before.
  return processEnd <= unitEnd && (await unit.readProperty(state, 'Service.RemainAfterExit')) !== true;
}
