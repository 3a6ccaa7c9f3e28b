/** A planner with a copy of the CIB, which another thread or a server updates by patchsets. */
import { expectDefined } from '../core/base/assert.ts';
import { applyPatchset } from '../core/cib/patchset/apply.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { Planner } from './planner.ts';

export class CibCopy {
  #cib: XmlElement | undefined;
  #planner: Planner | undefined;

  /** Takes a whole CIB or a patchset. Throws if the patchset does not fit. */
  receive(document: XmlElement): void {
    const cib =
      document.name === 'diff' ? applyPatchset(expectDefined(this.#cib, 'CIB'), document) : document;
    if ('refusal' in cib) throw new Error(cib.message);
    this.#cib = cib;
  }

  getPlanner(settings: Omit<ScheduleInput, 'cib'>): Planner {
    if (this.#cib === undefined) throw new Error('The configuration cannot be loaded now');
    const input = { ...settings, cib: this.#cib };
    this.#planner ??= new Planner(input);
    this.#planner.update(input);
    return this.#planner;
  }
}
