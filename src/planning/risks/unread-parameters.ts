/** A unit reads only the parameters `env-NAME`. Any other secret would restart its program, and never reach it. */

import { listUnitParameters, type Parameter } from '../../core/cib/unit-parameters.ts';
import type { Flaw } from '../../core/health/settings.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import {
  findVariableFault,
  isVariableParameter,
  takesVariables,
  toVariableParameter,
  VARIABLE_PREFIX,
} from '../../core/model/unit-variables.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { type Comparison, listNew } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

function findFault(unit: string, [name, value]: Parameter): string | undefined {
  const isMeantForProgram = name.startsWith(VARIABLE_PREFIX) || value === SECRET_MARK;
  if (!isMeantForProgram) return undefined;

  if (!takesVariables(unit)) return `${unit} has no program that could get ${name}; set it for a service`;
  if (isVariableParameter(name)) return findVariableFault(name, value);
  return `its program would never get the parameter ${name}; name it ${toVariableParameter(name)}`;
}

const listFlaws = ({ cib }: ClusterStatus): readonly Flaw[] =>
  listUnitParameters(cib).flatMap(({ id, unit, parameters }) =>
    parameters
      .flatMap(parameter => findFault(unit, parameter) ?? [])
      .map(fault => ({ object: id, message: `${id}: ${fault}` })),
  );

export const listUnreadParameters = (comparison: Comparison): readonly Finding[] =>
  listNew(comparison, listFlaws).map(flaw => createFinding('unread-parameter', flaw));
