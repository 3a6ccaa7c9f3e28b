/** Reads the XML input of a tool (`--xml-file`, `--xml-text` or `--xml-pipe`). */
import { readFileSync } from 'node:fs';
import { parseXml, type XmlParse } from '../core/xml/parse.ts';

export interface InputOptions {
  readonly 'xml-file': string | undefined;
  readonly 'xml-text': string | undefined;
  readonly 'xml-pipe': boolean;
}

export interface XmlInput {
  /** The name in messages of libxml2: that of the file, or `Entity`. */
  readonly libxmlName: string;
  /** The name in messages of Pacemaker's tools. */
  readonly description: string;
  readonly text: string;
  readonly parsed: XmlParse;
}

const STANDARD_INPUT = 0;

/** If several inputs are given, a file has priority over a text, and a text over standard input. */
export function readInput(options: InputOptions): XmlInput | undefined {
  const { 'xml-file': file, 'xml-text': text, 'xml-pipe': isPiped } = options;
  if (file !== undefined) return parseInput(file, file, () => readFileSync(file, 'utf8'));
  if (text !== undefined) return parseInput('Entity', 'input string', () => text);
  return isPiped ? parseInput('Entity', 'STDIN', () => readFileSync(STANDARD_INPUT, 'utf8')) : undefined;
}

/** A line with the place and the reason, to precede Pacemaker's message. Empty for valid XML. */
export const formatParseError = ({ parsed, description }: XmlInput): string =>
  parsed.ok ? '' : `${description}${parsed.line > 0 ? `, line ${parsed.line}` : ''}: ${parsed.message}\n`;

function parseInput(libxmlName: string, description: string, read: () => string): XmlInput {
  try {
    const text = read();
    return { libxmlName, description, text, parsed: parseXml(text) };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { libxmlName, description, text: '', parsed: { ok: false, line: 0, message } };
  }
}
