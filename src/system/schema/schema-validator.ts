/** Validates a CIB against the RelaxNG schema that its `validate-with` names. */
import type { Problem } from '../../core/cib/call.ts';
import type { WriteContext } from '../../core/cib/finalize-change.ts';
import { omitStatus, omitUnchangedObjects } from '../../core/cib/schema/omit-unchanged.ts';
import { parseGrammar } from '../../core/cib/schema/relax-ng/parse-grammar.ts';
import type { Pattern } from '../../core/cib/schema/relax-ng/pattern.ts';
import { findSchemaProblem } from '../../core/cib/schema/relax-ng/validate.ts';
import { isSchema } from '../../core/cib/schema/versions.ts';
import { checkReferences } from '../../core/cib/validate/references.ts';
import { attribute, type XmlElement } from '../../core/xml/element.ts';
import { readGrammar } from './read-grammar.ts';

/** Loads the validation for changes to a CIB in a file. It is the same as in `pacemakerd`. */
export async function loadWriteContext(): Promise<WriteContext> {
  const validator = new SchemaValidator();
  return { validate: cib => validator.check(cib) };
}

export class SchemaValidator {
  /** Parsed grammars by the name of the schema. */
  readonly #patterns = new Map<string, Pattern>();
  #lastValidCib: XmlElement | undefined;

  /** Returns the first violation of the schema, and all invalid references. */
  check(cib: XmlElement): readonly Problem[] {
    return [...this.validate(cib), ...checkReferences(cib)];
  }

  /** Returns the first violation of the schema. Objects that are unchanged since the last valid CIB are not checked again. */
  validate(cib: XmlElement): readonly Problem[] {
    const schema = attribute(cib, 'validate-with') ?? '';
    if (schema === 'none') return [];
    if (!isSchema(schema)) return [{ message: `unknown schema "${schema}"` }];
    const lastValid = this.#lastValidCib;
    const isComparable = lastValid !== undefined && attribute(lastValid, 'validate-with') === schema;
    const problem = findSchemaProblem(
      this.#getPattern(schema),
      omitStatus(isComparable ? omitUnchangedObjects(cib, lastValid) : cib),
    );
    if (problem !== undefined) return [problem];
    this.#lastValidCib = cib;
    return [];
  }

  #getPattern(schema: string): Pattern {
    const known = this.#patterns.get(schema);
    if (known !== undefined) return known;
    const pattern = parseGrammar(readGrammar(schema));
    this.#patterns.set(schema, pattern);
    return pattern;
  }
}
