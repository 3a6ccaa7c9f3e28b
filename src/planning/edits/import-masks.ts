/** The masks in a file that is imported. An export has no passwords, so each one is either that of the cluster, or must be entered. */

import { restoreHiddenValues } from '../../core/crm-language/format/hidden-values.ts';
import { addLauncherPairs, mergeLauncherPairs } from '../../core/crm-language/format/launcher-pairs.ts';
import { HIDDEN_VALUE, isMasked } from '../../core/model/secrets.ts';
import { attribute, walk, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { Secret } from '../base/secret-revisions.ts';
import { formatStatement, isXmlStatement, parseStatement } from '../base/statement-elements.ts';
import { applyDifferences, splitStatements } from '../base/statements.ts';
import { toCrmSyntax } from '../change.ts';

export interface Mask extends Secret {
  /** The whole value, which can have further text. */
  readonly value: string;
  /** The configuration has no value for it. */
  readonly isMissing: boolean;
}

export interface ImportedText {
  /** In crm syntax or XML. */
  readonly file: string;
  /** The configuration that gets the file, in crm syntax. */
  readonly text: string;
}

const getValue = (part: XmlElement): string => attribute(part, 'value') ?? '';

/** The import itself reports invalid XML. */
function readFile(file: string): string {
  const statements = toCrmSyntax(file);
  return typeof statements === 'string' ? statements : '';
}

function listMaskedStatements({ file, text }: ImportedText) {
  const stored = splitStatements(text);
  return [...splitStatements(readFile(file))].flatMap(([object, statement]) => {
    const written = statement.includes(HIDDEN_VALUE) ? parseStatement(statement) : undefined;
    if (written === undefined) return [];

    const parsed = addLauncherPairs(written);
    const { unrestored } = restoreHiddenValues(parsed, parseStatement(stored.get(object) ?? ''));
    const parts = [...walk(parsed)].filter(part => isMasked(getValue(part)));
    const masks = parts.map((part): Mask => {
      const isMissing = unrestored.some(({ element }) => element === part);
      return { object, name: attribute(part, 'name') ?? part.name, value: getValue(part), isMissing };
    });
    return { object, statement, parsed, parts, masks };
  });
}

export const listMasks = (imported: ImportedText): readonly Mask[] =>
  listMaskedStatements(imported).flatMap(({ masks }) => masks);

/** The file with `values`, which are the whole values of the missing masks, in their order. */
export function fillMasks(imported: ImportedText, values: readonly string[]): string {
  const remaining = [...values];
  const changes = listMaskedStatements(imported).flatMap(({ object, statement, parsed, parts, masks }) => {
    const missing = parts.filter((_, i) => masks[i]?.isMissing);
    if (missing.length === 0) return [];

    const fill = (part: XmlElement): XmlElement => {
      const filled = missing.includes(part) ? withAttribute(part, 'value', remaining.shift()) : part;
      return withChildren(filled, part.children.map(fill));
    };
    return {
      id: object,
      after: formatStatement(mergeLauncherPairs(fill(parsed)), { isXml: isXmlStatement(statement) }),
    };
  });
  return applyDifferences(readFile(imported.file), changes);
}
