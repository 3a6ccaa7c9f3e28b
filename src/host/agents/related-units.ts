/** The other units that systemd starts with a unit, or that start it. The cluster stops none of them. */
import { Refusal } from './systemd-connection.ts';
import { isRunning, type Unit, type UnitState } from './systemd-unit.ts';

/** Many services pull these in, some by settings such as `PrivateTmp=`. */
const UNIT_OF_HOST =
  /^(?:-|tmp|var|var-tmp)\.mount$|\.(?:slice|device)$|^(?:sysinit|basic|(?:network|nss-|time-|local-fs|remote-fs).*)\.target$|^(?:systemd-|dbus\.)/;

/** systemd has these from version 249 on. */
const NEWER_PROPERTIES = ['Upholds', 'PropagatesStopTo'];

const PULLS = ['Wants', 'Requires', 'BindsTo', 'Upholds'];

async function readNames(
  unit: Unit,
  state: UnitState,
  properties: readonly string[],
): Promise<readonly string[]> {
  const lists = await Promise.all(
    properties.map(name =>
      unit.readProperty(state, `Unit.${name}`).catch((error: unknown) => {
        if (NEWER_PROPERTIES.includes(name) && error instanceof Refusal) return [];
        throw error;
      }),
    ),
  );
  return lists.flat().map(String);
}

async function startsAtBoot(unit: Unit): Promise<boolean> {
  const state = await unit.readState();
  const users = state === undefined ? [] : await readNames(unit, state, ['RequiredBy', 'WantedBy']);
  return users.some(user => user.endsWith('.target'));
}

async function isActive(unit: Unit): Promise<boolean> {
  const state = await unit.readState();
  return state !== undefined && isRunning(state);
}

async function hasActiveTrigger(unit: Unit): Promise<boolean> {
  const state = await unit.readState();
  const triggers = state === undefined ? [] : await readNames(unit, state, ['TriggeredBy']);
  return (await Promise.all(triggers.map(name => isActive(unit.selectOther(name))))).includes(true);
}

/** Whether systemd starts a mount or a service for the unit that it does not start at the boot. Either can hold a disk, also after the unit's stop. */
export async function requiresOwnUnit(unit: Unit, state: UnitState): Promise<boolean> {
  const required = await readNames(unit, state, ['Requires', 'BindsTo']);
  for (const name of required.filter(other => /\.(?:mount|service)$/.test(other) && other !== '-.mount'))
    if (!(await startsAtBoot(unit.selectOther(name)))) return true;
  return false;
}

/** Whether another unit has outlived the crash: a socket or a timer that starts this one again, or a worker that its start has pulled in. */
export async function hasCompanion(unit: Unit, state: UnitState): Promise<boolean> {
  // The job of a timer starts the units that it requires, too.
  const users = (await readNames(unit, state, ['RequiredBy', 'WantedBy'])).filter(name =>
    name.endsWith('.service'),
  );
  for (const name of [unit.name, ...users]) if (await hasActiveTrigger(unit.selectOther(name))) return true;
  const pulled = await readNames(unit, state, PULLS);
  // A service of the boot can be a local database. Its data would stay behind, and a person may be restoring those of the next host.
  for (const other of pulled.filter(name => !UNIT_OF_HOST.test(name)).map(name => unit.selectOther(name)))
    if ((await isActive(other)) && (other.name.endsWith('.service') || !(await startsAtBoot(other))))
      return true;
  return false;
}

/** Whether this unit would run if another one pulled it in. A person may have stopped it, to restore its data. A repeated job can replace the last good backup. */
async function isHalted(unit: Unit, state: UnitState, owner: string): Promise<boolean> {
  if (isRunning(state) || !/\.(?:service|mount|socket)$/.test(unit.name)) return false;
  if ((await unit.readProperty(state, 'Unit.LoadState')) !== 'loaded') return false;
  // These end with their owner.
  if ((await readNames(unit, state, ['PartOf', 'BindsTo'])).includes(owner)) return false;
  if ((await unit.readProperty(state, 'Unit.StopWhenUnneeded')) === true) return false;
  const isSkipped =
    (await unit.readProperty(state, 'Unit.ConditionResult')) === false &&
    Number(await unit.readProperty(state, 'Unit.ConditionTimestamp')) > 0;
  return !isSkipped;
}

const CONFLICTS = ['Conflicts', 'ConflictedBy'];

/** Whether a start would now also start a stopped unit, or stop one: by a conflict, or by the stop after its failure. */
export async function wouldChangeOthers(owner: Unit): Promise<boolean> {
  const names = new Set([owner.name]);
  // The loop also visits the names that it adds.
  for (const name of names) {
    const unit = owner.selectOther(name);
    const state = await unit.readState();
    if (state === undefined) continue;
    if (name !== owner.name && (await isHalted(unit, state, owner.name))) return true;
    const ties =
      name === owner.name
        ? [...CONFLICTS, 'ConsistsOf', 'RequiredBy', 'BoundBy', 'PropagatesStopTo']
        : CONFLICTS;
    for (const rival of await readNames(unit, state, ties))
      if (rival !== 'shutdown.target' && (await isActive(owner.selectOther(rival)))) return true;
    for (const pulled of await readNames(unit, state, name === owner.name ? [...PULLS, 'OnFailure'] : PULLS))
      if (!UNIT_OF_HOST.test(pulled)) names.add(pulled);
  }
  return false;
}
