import { readSchedulerCrash, type SchedulerCrash } from '../../core/cib/scheduler-crash.ts';
import type { XmlElement } from '../../core/xml/element.ts';

/** The scheduler reads the status with the same code, so its crash on the DC can repeat here. Without one, throws the error again. */
export function explainByCrash(cib: XmlElement, error: unknown): SchedulerCrash {
  const crash = readSchedulerCrash(cib);
  if (crash === undefined) throw error;
  return crash;
}
