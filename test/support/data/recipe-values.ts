/** For tests: valid values for the parameters of a recipe. Other resources are named `site`. */
import type { Template } from '../../../src/core/crm-language/recipes/definition.ts';

export const createExampleValues = ({ parameters }: Template): Record<string, string> =>
  Object.fromEntries(
    Object.entries(parameters).map(([key, { default: preset, type }]) => [key, preset ?? type.example]),
  );
