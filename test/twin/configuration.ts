/** Translates the statements of a scenario to XML, so that both products get the same input. */

import { isExpectedFailure } from '../../src/core/base/failure.ts';
import { applyStatements } from '../../src/core/crm-language/edit/apply-statements.ts';
import { removeObjects } from '../../src/core/crm-language/edit/remove-objects.ts';
import { renameObject } from '../../src/core/crm-language/edit/rename-object.ts';
import { parseConfiguration } from '../../src/core/crm-language/parse/parse-configuration.ts';
import { attribute, withChildren, type XmlElement } from '../../src/core/xml/element.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { type Instruction, listHosts, listLines, type Scenario } from './scenario.ts';

/** The load of the machine must not slow the cluster down. */
const OPTIONS = { 'dc-deadtime': '1s', 'load-threshold': '10000%', 'stonith-enabled': 'false' };

export function parseDocument(text: string): XmlElement | undefined {
  const parsed = parseXml(text);
  return parsed.ok ? parsed.root : undefined;
}

/** The CIB on the disks of the members before their first start. */
export function createFirstCib(scenario: Scenario): XmlElement {
  const { members } = listHosts(scenario);
  const options = Object.entries(OPTIONS).map(
    ([name, value]) => `<nvpair id="cib-bootstrap-options-${name}" name="${name}" value="${value}"/>`,
  );
  const nodes = members.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`);
  const cib =
    parseDocument(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options">${options.join('')}</cluster_property_set></crm_config>
    <nodes>${nodes.join('')}</nodes><resources/><constraints/></configuration><status/></cib>`) as XmlElement;
  return scenario.isStopped ? configure(cib, listLines(scenario.configuration).join('\n'), members) : cib;
}

function configure(cib: XmlElement, text: string, nodes: readonly string[]): XmlElement {
  if (text.startsWith('<')) return replaceSections(cib, parseDocument(text)?.children ?? []);
  const parsed = parseConfiguration(text, { nodes });
  const applied = applyStatements(cib, parsed.statements, 'update');
  const [problem] = [...parsed.problems, ...applied.problems];
  if (problem !== undefined) throw new Error(`${JSON.stringify(problem)} in: ${text}`);
  return applied.cib;
}

/** The cluster options are added to those that exist. */
function replaceSections(cib: XmlElement, sections: readonly XmlElement[]): XmlElement {
  const [configuration, ...rest] = cib.children;
  const [existing, added] = [configuration.children[0], sections[0]].map(section => section.children[0]);
  const names = added.children.map(pair => attribute(pair, 'name'));
  const kept = existing.children.filter(pair => !names.includes(attribute(pair, 'name')));
  const children = [
    withChildren(sections[0], [withChildren(existing, [...kept, ...added.children])]),
    ...sections.slice(1),
  ];
  return withChildren(cib, [withChildren(configuration, children), ...rest]);
}

/** Performs `@configure`, `@delete` or `@rename`. */
export function editCib(cib: XmlElement, { verb, text, words }: Instruction, scenario: Scenario): XmlElement {
  if (verb === 'configure') return configure(cib, text, listHosts(scenario).members);
  if (verb === 'delete') return removeObjects(cib, words).cib;
  const [from = '', to = ''] = words;
  const renamed = renameObject(cib, { from, to });
  if (isExpectedFailure(renamed)) throw new Error(renamed.message);
  return renamed.cib;
}
