import { formatConfigurationVersion } from '../core/cib/version.ts';
import type { XmlElement } from '../core/xml/element.ts';
import type { ChangeProblem } from './change.ts';
import type { Plan } from './plan.ts';

/** The plan of a change with errors, and of one for which the scheduler has not run. */
export const createEmptyPlan = (cib: XmlElement, problems: readonly ChangeProblem[] = []): Plan => ({
  version: formatConfigurationVersion(cib),
  problems,
  warnings: [],
  risks: [],
  differences: [],
  effects: [],
  actions: [],
  interruptions: [],
  uncertainties: [],
  token: '',
});
