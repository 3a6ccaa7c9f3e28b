/** Messages of libxml2 about an invalid CIB, which cluster shells parse. `schema-validator.ts` decides whether it is valid. */
import type { Problem } from '../../core/cib/call.ts';
import { attribute, idOf, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { select } from '../../core/xml/select.ts';
import { readGrammar } from './read-grammar.ts';

/** Further problems are not reported. */
const MAX_PROBLEMS = 100;

/**
 * Returns all violations of the schema that `validate-with` names. Pass the text of the CIB as `source` to get line numbers.
 * libxml2 is loaded only here, because it takes time and memory.
 */
export async function describeSchemaProblems(
  cib: XmlElement,
  source: string | undefined,
): Promise<readonly Problem[]> {
  const { RelaxNGValidator, XmlDocument, XmlValidateError } = await import('libxml2-wasm');
  const grammar = XmlDocument.fromString(formatXml(readGrammar(attribute(cib, 'validate-with') ?? '')));
  const document = XmlDocument.fromString(source ?? formatXml(cib));
  const validator = RelaxNGValidator.fromDoc(grammar);
  try {
    validator.validate(document);
    return [];
  } catch (error) {
    if (!(error instanceof XmlValidateError)) throw error;
    const hasLines = source !== undefined;
    const details = error.details.slice(0, MAX_PROBLEMS);
    return details
      .filter(detail => !blamesSibling(detail, details))
      .map(detail => toProblem(detail, cib, hasLines));
  } finally {
    for (const object of [validator, document, grammar]) object.dispose();
  }
}

interface Detail {
  readonly message: string;
  readonly line: number;
  readonly xpath?: string;
}

/** After the errors in an element, libxml2 calls the first element of the same list extra content, although that can be valid. */
function blamesSibling({ message, xpath = '' }: Detail, details: readonly Detail[]): boolean {
  const firstPath = `${details[0]?.xpath}/`;
  const parentPath = xpath.replace(/[^/]*$/, '');
  return (
    message.includes('has extra content') &&
    firstPath.startsWith(parentPath) &&
    !firstPath.startsWith(`${xpath}/`)
  );
}

function toProblem({ message, line, xpath }: Detail, cib: XmlElement, hasLines: boolean): Problem {
  const id = xpath === undefined ? undefined : findNearestId(cib, xpath);
  const tag = xpath?.replace(/^.*\//, '').replace(/\[\d+\]$/, '');
  return {
    message: message.trim(),
    kind: 'schema',
    ...(tag === undefined ? {} : { tag }),
    ...(id === undefined ? {} : { element: id }),
    ...(hasLines ? { line } : {}),
  };
}

/** Id of the element at the path, or of its nearest ancestor with an id. */
function findNearestId(cib: XmlElement, xpath: string): string | undefined {
  const selection = select(cib, `${xpath}/ancestor-or-self::*[@id]`);
  const nearest = selection.ok ? selection.matches.at(-1)?.element : undefined;
  return nearest && idOf(nearest);
}
