import { findPatternProblem } from '../base/pattern.ts';
import { attribute, walk } from '../xml/element.ts';
import type { Finding } from './check-references.ts';
import type { CrmObject } from './objects.ts';

/** The cluster ignores a constraint or a fencing level whose pattern it cannot use. */
export const checkPatterns = (objects: readonly CrmObject[]): readonly Finding[] =>
  objects.flatMap(({ id, element }) =>
    [...walk(element)].flatMap((part): readonly Finding[] => {
      const pattern = attribute(part, 'rsc-pattern')?.replace(/^!/, '') ?? attribute(part, 'target-pattern');
      const problem = pattern && findPatternProblem(pattern);
      return problem ? [{ severity: 'error', object: id, message: `the pattern ${problem}` }] : [];
    }),
  );
