/** Saves the internal error on which `pacemakerd` ends, for `core/daemons/controller/crash-loop.ts`. */
import { addError, ERRORS_PART, listErrors } from '../core/daemons/controller/crash-loop.ts';
import type { ControllerState } from '../core/daemons/controller/state.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import { systemTime } from '../system/clock.ts';
import type { StatusStore } from './status-store.ts';

/** `parts`: the status that the previous process has saved. */
export function recordInternalErrors(
  store: StatusStore,
  parts: readonly XmlElement[],
  readState: () => ControllerState,
): void {
  const earlier = listErrors(parts);
  // Reserves the space, which a full `/run` would not have later.
  store.save(ERRORS_PART, element(ERRORS_PART, {}, earlier));
  const save = (error: unknown): void =>
    store.save(ERRORS_PART, addError(earlier, readState(), { time: systemTime(), text: String(error) }));
  process.prependOnceListener('uncaughtException', save).prependOnceListener('unhandledRejection', save);
}
