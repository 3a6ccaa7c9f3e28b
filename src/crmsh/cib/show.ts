import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Failure, failWithAll } from '../../core/base/failure.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { formatConfiguration } from '../../core/crm-language/format/format-configuration.ts';
import { formatGraph } from '../../core/crm-language/format/format-graph.ts';
import { hideValues } from '../../core/crm-language/format/hidden-values.ts';
import { PLAIN_STYLE, type TextStyle } from '../../core/crm-language/format/style.ts';
import {
  type CrmObject,
  getMemberIds,
  isConstraint,
  listEntries,
  listObjects,
  replaceEntries,
} from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { child, element, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { writePrivateFile } from '../../system/private-file.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { createProviderLookup } from '../agents/installed.ts';
import type { Command } from '../session/command.ts';
import { writePaged } from '../session/programs.ts';
import type { Session } from '../session/session.ts';
import { openDraft } from './commit.ts';
import { selectObjects } from './select.ts';
import { runTool } from './tool.ts';

const SELECTION_HELP = `Without a selection, the command applies to all objects. Selections are
  ID          the object with this id; * and ? are wildcards
  changed     objects with uncommitted changes
  type:T      objects of one type, such as primitive, location or node
  tag:T       objects with the tag T
  related:ID  the object ID and all objects that refer to it
  A and B     objects that match both A and B
"obscure:G" hides the values of parameters whose names match G. "show" always hides passwords (passw*), "save"
does not. When a text with hidden values is loaded, the stored values are kept.`;

/** Commands of the level `configure` that print the draft or information about it. */
export const SHOW_COMMANDS: Readonly<Record<string, Command>> = {
  show: {
    usage: '[xml] [ID | changed | type:T | tag:T | related:ID | obscure:GLOB …]',
    summary: 'show the configuration or some of its objects',
    hasPlan: true,
    disturbsProcedures: false,
    help: SELECTION_HELP,
    run: (session, { words }) => printObjects(session, words.slice(1)),
    complete: async session => {
      const draft = await openDraft(session);
      const ids = draft === undefined ? [] : listObjects(draft.cib).map(object => object.id);
      return ['xml', 'changed', 'type:', 'tag:', 'related:', 'obscure:', ...ids];
    },
  },
  save: {
    usage: '[xml] [ID …] {FILE | -}',
    summary: 'write the configuration or some of its objects to a file or standard output',
    hasPlan: false,
    disturbsProcedures: false,
    help: SELECTION_HELP,
    run: (session, { words }) => saveObjects(session, words.slice(1)),
  },
  graph: {
    usage: '[dot [FILE]]',
    summary: 'print resources and constraints as a DOT graph',
    hasPlan: false,
    disturbsProcedures: false,
    help: 'For a picture: crm configure graph | dot -Tsvg > cluster.svg',
    run: async (session, { words: [, type = 'dot', file, ...rest] }) => {
      if (type !== 'dot' || rest.length > 0) return session.error('usage: graph [dot [FILE]]');
      const draft = await openDraft(session);
      if (draft === undefined) return false;
      return saveText(session, file ?? '-', formatGraph(draft.cib), writeFileSync);
    },
  },
  'get-property': {
    usage: '[-t | --true] [NAME]',
    summary: 'show the value of a cluster property or its default',
    hasPlan: true,
    disturbsProcedures: false,
    help: 'With -t, prints true or false. Without a name, lists all properties.',
    aliases: ['get_property', 'show-property', 'show_property'],
    run: (session, { words }) => printProperty(session, words.slice(1)),
    complete: async () =>
      (await import('../../core/model/options/registry.ts')).OPTIONS.cluster.map(({ name }) => name),
  },
  ptest: {
    usage: '[scores] [utilization] [nograph] [actions] [v…]',
    summary: 'show the actions that the cluster would execute after a commit',
    hasPlan: true,
    disturbsProcedures: false,
    help: '"nograph", "actions" and "v" have no effect; crmsh uses them.',
    aliases: ['simulate'],
    run: (session, { words }) => simulateDraft(session, words.slice(1)),
    complete: () => ['scores', 'actions', 'utilization', 'nograph'],
  },
};

/** Parameters whose values `show` always hides. */
const SECRET_PARAMETERS = [/^passw/];

async function printObjects(session: Session, words: readonly string[]): Promise<boolean> {
  const draft = await openDraft(session);
  const text =
    draft &&
    session.accept(formatSelection(session, draft, words, { style: session.style, hidesSecrets: true }));
  if (text === undefined) return false;
  writePaged(session, text);
  return true;
}

async function saveObjects(session: Session, words: readonly string[]): Promise<boolean> {
  const file = words.at(-1);
  if (file === undefined || file === 'xml') return session.error('usage: save [xml] [ID …] FILE');
  const selectionWords = words.slice(0, -1);
  const draft = await openDraft(session);
  const text =
    draft &&
    session.accept(
      formatSelection(session, draft, selectionWords, { style: PLAIN_STYLE, hidesSecrets: false }),
    );
  return text !== undefined && saveText(session, file, text, writePrivateFile);
}

export function saveText(
  session: Session,
  file: string,
  text: string,
  write: typeof writePrivateFile,
): boolean {
  try {
    if (file === '-') session.write(text);
    else write(file, text);
    return true;
  } catch (error) {
    return session.error(`${file}: ${(error as Error).message}`);
  }
}

/** Prints the constraints that refer to a resource. */
export async function printConstraints(session: Session, id: string): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const selection = selectObjects(draft, [`related:${id}`]);
  const relatedObjects = 'missingIds' in selection ? [] : [...selection.objects];
  session.draft = undefined;
  if (!relatedObjects.some(object => object.id === id)) {
    return session.error(`resource ${id} does not exist`);
  }
  const constraintIds = new Set(
    relatedObjects.filter(object => isConstraint(object.kind)).map(object => object.id),
  );
  const isIncluded = (object: CrmObject) => constraintIds.has(object.id);
  session.write(formatConfiguration(draft.cib, { style: session.style, isIncluded }));
  return true;
}

/** Formats the selected objects as crm syntax or, if the first word is `xml`, as XML. Fails if one does not exist. */
export function formatSelection(
  session: Session,
  draft: Draft,
  words: readonly string[],
  { style, hidesSecrets }: { readonly style: TextStyle; readonly hidesSecrets: boolean },
): string | Failure {
  const isXml = words[0] === 'xml';
  const selection = selectObjects(draft, isXml ? words.slice(1) : words);
  if ('missingIds' in selection)
    return failWithAll(selection.missingIds.map(id => `object ${id} does not exist`));
  const hiddenParameters = [...selection.hiddenParameters, ...(hidesSecrets ? SECRET_PARAMETERS : [])];
  const cib = hideValues(draft.cib, {
    isSecret: name => hiddenParameters.some(pattern => pattern.test(name)),
    hidesCommandLines: hidesSecrets,
  });
  // Hiding values creates new objects.
  const getKey = ({ kind, id }: CrmObject) => `${kind} ${id}`;
  const selectedKeys = new Set([...selection.objects].map(getKey));
  const isIncluded = (object: CrmObject) => selectedKeys.has(getKey(object));
  return isXml
    ? formatAsXml(cib, isIncluded)
    : formatConfiguration(cib, {
        style,
        isIncluded,
        isSorted: session.options.sortElements,
        findProvider: createProviderLookup(session),
      });
}

/** Formats a CIB with only these objects and the members of included containers, without the status. */
function formatAsXml(cib: XmlElement, isIncluded: (object: CrmObject) => boolean): string {
  const includedIds = new Set<string>();
  // Containers precede their members.
  const entries = listEntries(cib).filter(entry => {
    if (entry.kind === 'other') return true;
    if (!includedIds.has(entry.id) && !isIncluded(entry)) return false;
    for (const id of [entry.id, ...getMemberIds(entry)]) includedIds.add(id);
    return true;
  });
  const selectedCib = replaceEntries(cib, entries);
  const configuration = child(selectedCib, 'configuration') ?? element('configuration');
  return `<?xml version="1.0" ?>\n${formatXml(withChildren(selectedCib, [configuration]), { pretty: true })}`;
}

async function printProperty(session: Session, words: readonly string[]): Promise<boolean> {
  const { OPTIONS, findOption } = await import('../../core/model/options/registry.ts');
  const asBoolean = words.includes('-t') || words.includes('--true');
  const name = words.find(word => !word.startsWith('-'));
  if (name === undefined) {
    for (const { name: optionName } of OPTIONS.cluster) session.writeLine(optionName);
    return true;
  }
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const option = findOption('cluster', name);
  const sets = listObjects(draft.cib).filter(object => object.kind === 'property');
  const section = element(
    'crm_config',
    {},
    sets.map(set => set.element),
  );
  const value = getAttributeValue(section, 'cluster_property_set', name) ?? option?.default;
  if (value === undefined) return session.error(`property ${name} is not set and has no default`);
  session.writeLine(asBoolean ? String(isTrue(value)) : value);
  return true;
}

async function simulateDraft(session: Session, words: readonly string[]): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const unknownWord = words.find(word => !/^(nograph|scores|actions|utilization|v+)$/.test(word));
  if (unknownWord !== undefined) {
    return session.error(
      `ptest: unknown word "${unknownWord}"; valid: scores, utilization, nograph, actions, v`,
    );
  }
  return withTemporaryFolder(async folder => {
    const file = join(folder, 'cib.xml');
    writeFileSync(file, formatXml(draft.cib, { pretty: true }));
    const options = [
      ...(words.includes('scores') ? ['--show-scores'] : []),
      ...(words.includes('utilization') ? ['--show-utilization'] : []),
    ];
    return await runTool(session, 'crm_simulate', ['--xml-file', file, '--simulate', ...options]);
  });
}
