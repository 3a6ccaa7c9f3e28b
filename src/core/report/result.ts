/** The XML document that every command prints with `--output-as=xml`. */
import { type ExitCode, exitMessage, exitNumber } from '../model/exit-code.ts';
import { element, type XmlElement } from '../xml/element.ts';
import { formatXml } from '../xml/format.ts';
import { OUTPUT_SCHEMAS, restrictToSchema } from './schema-versions.ts';

export interface Result {
  /** The command line. */
  readonly request: string;
  readonly body: readonly XmlElement[];
  readonly exit: ExitCode;
  /** Error messages, as text output prints them to standard error. */
  readonly errors?: readonly string[];
  /** Default: the description of the exit code. */
  readonly message?: string;
  /** The version of the output schema. Default: the newest. */
  readonly schema?: number | undefined;
}

function resultElement({ request, body, exit, errors = [], message, schema }: Result): XmlElement {
  const version = Math.min(schema ?? Infinity, OUTPUT_SCHEMAS['pacemaker-3.0.2']);
  const errorElements = errors.map(text => element('error', {}, [], text));
  const status = element(
    'status',
    { code: exitNumber(exit), message: message ?? exitMessage(exit) },
    errorElements.length === 0 ? [] : [element('errors', {}, errorElements)],
  );
  return element('pacemaker-result', { 'api-version': `2.${version}`, request }, [
    ...body.map(part => restrictToSchema(part, version)),
    status,
  ]);
}

/** Elements whose text is an XML document. Scripts search it as it is, so it is written as CDATA. */
const DOCUMENT = /<(output|xml|content|xml-patchset|patchset|updated)>([^<]+)<\/\1>/g;

export const formatResult = (result: Result): string =>
  formatXml(resultElement(result), { pretty: true }).replace(
    DOCUMENT,
    (whole, name: string, escaped: string) => {
      const text = escaped.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
      return text.includes(']]>') || escaped.includes('&#')
        ? whole
        : `<${name}><![CDATA[${text}]]></${name}>`;
    },
  );
