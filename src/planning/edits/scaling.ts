/** `crm service scale`: changes the `clone-max` of an application's copies. No digest has that value, so no copy restarts. */

import { type Failure, failWith } from '../../core/base/failure.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { findDeclaredCopies } from '../../core/health/plain-clones.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readApplyRecord } from '../apply/record.ts';
import type { Step } from '../base/steps.ts';

export interface Scaling {
  readonly cib: XmlElement;
  readonly warnings: readonly string[];
}

/** The status has an object for each instance, so a slip of the finger must not create millions. */
export const MAX_COPIES = 1000;

/** The name of the value in the record of `apply`. */
const RECORDED_PATH = 'meta/clone-max';

export function planScaling(input: ScheduleInput, { subject, copies }: Step): Scaling | Failure {
  const status = readClusterStatus(input);
  const resource = status.resourceById.get(subject);
  if (resource === undefined) return failWith(`there is no service ${subject}`);

  const present = findDeclaredCopies(resource);
  if (present === undefined)
    return failWith(`${subject} has no number of copies; the recipe application with copies= gives it one`);
  if (copies === 0)
    return failWith(`${subject} needs at least one copy; "crm resource stop ${subject}" stops all`);
  if (copies === undefined || !Number.isInteger(copies) || copies < 0 || copies > MAX_COPIES)
    return failWith(`the number of copies must be a whole number from 1 to ${MAX_COPIES}`);
  if (copies === present) return { cib: input.cib, warnings: [] };

  const warnings: string[] = [];
  const hosts = status.nodes.filter(({ connection }) => connection?.parent?.kind !== 'bundle');
  const places = hosts.length * (resource.clone?.nodeMax ?? 1);
  if (copies > places)
    warnings.push(`the nodes can run only ${places} copies of ${subject}, so the others stay stopped`);
  if (readApplyRecord(input.cib).get(subject)?.includes(RECORDED_PATH))
    warnings.push(`a file sets the copies of ${subject}, so "crm apply" resets them; change that file, too`);

  const location = { kind: 'clone', object: subject, set: 'meta_attributes', name: 'clone-max' } as const;
  return { cib: setAttributeValue(input.cib, location, String(copies)), warnings };
}
