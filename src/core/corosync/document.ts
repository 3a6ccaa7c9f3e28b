/** The text of corosync.conf as an immutable tree. Comments, blank lines, unknown keys and the layout stay as they are. */
import { type Failure, failWith, isExpectedFailure } from '../base/failure.ts';

/** `KEY: VALUE`. `text` is the complete line. */
interface Setting {
  readonly kind: 'setting';
  readonly key: string;
  readonly value: string;
  readonly text: string;
}

/** A comment or a blank line. */
interface OtherLine {
  readonly kind: 'other';
  readonly text: string;
}

export interface Section {
  readonly kind: 'section';
  readonly name: string;
  readonly items: readonly Item[];
  /** The line with the opening bracket, and the line with the closing one. */
  readonly opening: string;
  readonly closing: string;
}

type Item = Setting | OtherLine | Section;

export interface SyntaxProblem {
  readonly line: number;
  readonly message: string;
}

export const createSection = (name: string, items: readonly Item[], indentation = ''): Section => ({
  kind: 'section',
  name,
  items,
  opening: `${indentation}${name} {`,
  closing: `${indentation}}`,
});

export const createSetting = (key: string, value: string, indentation: string): Setting => ({
  kind: 'setting',
  key,
  value,
  text: `${indentation}${key}: ${value}`,
});

const createDocument = (items: readonly Item[]): Section => ({
  kind: 'section',
  name: '',
  items,
  opening: '',
  closing: '',
});

/** Returns a section without a name that contains the top-level sections. Lines with a problem are kept as comments are. */
export function parseDocument(text: string): {
  readonly document: Section;
  readonly problems: readonly SyntaxProblem[];
} {
  const problems: SyntaxProblem[] = [];
  /** The open sections, outermost first. */
  const open: { readonly name: string; readonly opening: string; readonly items: Item[] }[] = [
    { name: '', opening: '', items: [] },
  ];
  const lines = text.replace(/\r?\n$/, '').split(/\r?\n/);
  for (const [index, line] of lines.entries()) {
    const items = open.at(-1)?.items ?? [];
    const result = parseLine(line);
    if ('opened' in result) open.push({ name: result.opened, opening: line, items: [] });
    else if ('closed' in result) {
      const section = open.length > 1 ? open.pop() : undefined;
      if (section === undefined) {
        problems.push({ line: index + 1, message: 'unexpected closing bracket' });
        items.push({ kind: 'other', text: line });
      } else open.at(-1)?.items.push({ kind: 'section', ...section, closing: line });
    } else {
      if (isExpectedFailure(result)) problems.push({ line: index + 1, message: result.message });
      items.push(isExpectedFailure(result) ? { kind: 'other', text: line } : result);
    }
  }
  while (open.length > 1) {
    const section = open.pop();
    if (section === undefined) break;
    problems.push({ line: lines.length, message: `section ${section.name} has no closing bracket` });
    open.at(-1)?.items.push({ kind: 'section', ...section, closing: '}' });
  }
  return { document: createDocument(text === '' ? [] : (open[0]?.items ?? [])), problems };
}

type ParsedLine = Setting | OtherLine | { readonly opened: string } | { readonly closed: true } | Failure;

/** Parses as Corosync does: a bracket anywhere in a line begins or ends a section, and a comment is a line of its own. */
function parseLine(text: string): ParsedLine {
  const line = text.trim();
  if (line === '' || line.startsWith('#')) return { kind: 'other', text };
  const bracket = line.indexOf('{');
  if (bracket >= 0) {
    if (bracket !== line.length - 1) return failWith('extra characters after the opening bracket');
    const name = line.slice(0, -1).trim();
    return name === '' ? failWith('a section without a name') : { opened: name };
  }
  const colon = line.indexOf(':');
  if (colon > 0) {
    return { kind: 'setting', key: line.slice(0, colon).trim(), value: line.slice(colon + 1).trim(), text };
  }
  if (line === '}') return { closed: true };
  return failWith('neither a section nor "KEY: VALUE"');
}

export const formatDocument = (document: Section): string => document.items.map(formatItem).join('');

const formatItem = (item: Item): string =>
  item.kind === 'section'
    ? `${item.opening}\n${item.items.map(formatItem).join('')}${item.closing}\n`
    : `${item.text}\n`;

/** Sections with this dotted path, such as `nodelist.node`. The path `''` is the document. */
export const findSections = (section: Section, path: string): readonly Section[] =>
  splitPath(path).reduce<readonly Section[]>(
    (parents, name) =>
      parents.flatMap(parent => listSubsections(parent).filter(child => child.name === name)),
    [section],
  );

export const listSubsections = (section: Section): readonly Section[] =>
  section.items.filter(item => item.kind === 'section');

const splitPath = (path: string): readonly string[] => (path === '' ? [] : path.split('.'));

/** Splits `totem.interface.linknumber` into the path of the section and the key. */
function splitSettingPath(path: string): { readonly sectionPath: string; readonly key: string } {
  const end = path.lastIndexOf('.');
  return { sectionPath: path.slice(0, Math.max(end, 0)), key: path.slice(end + 1) };
}

/** All values with this dotted path, such as `nodelist.node.ring0_addr`, in the order of the file. */
export function findValues(document: Section, path: string): readonly string[] {
  const { sectionPath, key } = splitSettingPath(path);
  return findSections(document, sectionPath).flatMap(section => listValues(section, key));
}

const listValues = (section: Section, key: string): readonly string[] =>
  section.items.flatMap(item => (item.kind === 'setting' && item.key === key ? [item.value] : []));

/** Corosync uses the last value of a key that is set twice. */
export const findValue = (document: Section, path: string): string | undefined =>
  findValues(document, path).at(-1);

/**
 * Replaces each section with this path by the result of `change`, or removes it if there is no result. `index` counts
 * these sections in the order of the file.
 */
export function changeSections(
  document: Section,
  path: string,
  change: (section: Section, index: number) => Section | undefined,
): Section {
  let index = 0;
  const visit = (section: Section, names: readonly string[]): Section | undefined => {
    const [name, ...rest] = names;
    if (name === undefined) return change(section, index++);
    const items = section.items.flatMap(item => {
      if (item.kind !== 'section' || item.name !== name) return [item];
      const changed = visit(item, rest);
      return changed === undefined ? [] : [changed];
    });
    return { ...section, items };
  };
  return visit(document, splitPath(path)) ?? document;
}

/** Sets the value of a key, or removes the key if there is no value. Keeps the layout of the line and of its neighbours. */
export function changeSetting(section: Section, key: string, value: string | undefined): Section {
  const position = section.items.findLastIndex(item => item.kind === 'setting' && item.key === key);
  const current = section.items[position];
  if (current?.kind === 'setting') {
    if (value === undefined) return { ...section, items: section.items.toSpliced(position, 1) };
    const prefix = /^[^:]*:\s*/.exec(current.text)?.[0] ?? '';
    const text = `${/\s$/.test(prefix) ? prefix : `${prefix} `}${value}`;
    return { ...section, items: section.items.with(position, { ...current, value, text }) };
  }
  if (value === undefined) return section;
  const last = section.items.findLastIndex(item => item.kind === 'setting');
  return {
    ...section,
    items: section.items.toSpliced(last + 1, 0, createSetting(key, value, getItemIndentation(section))),
  };
}

/** Appends a section after the last one with the same name, else at the end. `create` receives its indentation. */
export function appendSubsection(
  parent: Section,
  name: string,
  create: (indentation: string) => Section,
): Section {
  const last = parent.items.findLastIndex(item => item.kind === 'section' && item.name === name);
  const position = last < 0 ? parent.items.length : last + 1;
  return { ...parent, items: parent.items.toSpliced(position, 0, create(getItemIndentation(parent))) };
}

/** The indentation of the section's items, else one level more than that of the section itself. */
export function getItemIndentation(section: Section): string {
  const item = section.items.find(candidate => candidate.kind !== 'other');
  const line = item?.kind === 'section' ? item.opening : item?.text;
  if (line !== undefined) return /^\s*/.exec(line)?.[0] ?? '';
  if (section.name === '') return '';
  const own = /^\s*/.exec(section.opening)?.[0] ?? '';
  return own + (own.startsWith('\t') ? '\t' : '  ');
}
