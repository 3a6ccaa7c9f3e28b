/** Reads the XML input of a tool (`--xml-file`, `--xml-text` or `--xml-pipe`). */
import type { XmlParse } from '../../core/xml/parse.ts';
import { type InputXml, parseInputText, readXmlFile, STANDARD_INPUT } from '../../system/input-file.ts';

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

/** If several inputs are given, a file has priority over a text, and a text over standard input. */
export function readInput(options: InputOptions): XmlInput | undefined {
  const { 'xml-file': file, 'xml-text': text, 'xml-pipe': isPiped } = options;
  if (file !== undefined) return describeInput(file, file, readXmlFile(file));
  if (text !== undefined) return describeInput('Entity', 'input string', parseInputText(text));
  return isPiped ? describeInput('Entity', 'STDIN', readXmlFile(STANDARD_INPUT)) : undefined;
}

/** A line with the place and the reason, to precede Pacemaker's message. Empty for valid XML. */
export const formatParseError = ({ parsed, description }: XmlInput): string =>
  parsed.ok ? '' : `${description}${parsed.line > 0 ? `, line ${parsed.line}` : ''}: ${parsed.message}\n`;

const describeInput = (libxmlName: string, description: string, parsed: InputXml): XmlInput => ({
  libxmlName,
  description,
  text: parsed.ok ? parsed.text : '',
  parsed,
});
