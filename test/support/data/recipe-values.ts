/** For tests: valid values for the parameters of a recipe. Other resources are named `site`. */
import { DATABASE } from '../../../src/core/crm-language/recipes/database.ts';
import type { Template } from '../../../src/core/crm-language/recipes/definition.ts';

/** Without the parameters that exclude others. */
export const createExampleValues = ({ parameters }: Template): Record<string, string> =>
  Object.fromEntries(
    Object.entries(parameters)
      .filter(([, { excludes }]) => excludes === undefined)
      .map(([key, { default: preset, type }]) => [key, preset ?? type.example]),
  );

/** `database` needs one of its optional parameters. */
export const createRequiredValues = (template: Template): Record<string, string> =>
  Object.fromEntries(
    Object.entries(createExampleValues(template)).filter(
      ([key]) => !template.parameters[key].isOptional || (template === DATABASE && key === 'storage'),
    ),
  );

/** Values with which the recipe is not refused: a service with a disk may not heal itself, and `memory` needs capacities. */
export function createSafeValues(template: Template): Record<string, string> {
  const { memory: _, ...values } = createExampleValues(template);
  return { ...values, ...('self-heal' in values && { 'self-heal': 'false' }) };
}
