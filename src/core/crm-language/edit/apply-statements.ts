import { lookUp } from '../../base/table.ts';
import {
  attribute,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';
import { assignIds, createUniqueId, hasUniqueId, listIds } from '../assign-ids.ts';
import { canonicalizeElement } from '../format/canonicalize.ts';
import { restoreHiddenValues } from '../format/hidden-values.ts';
import { ObjectTable } from '../object-table.ts';
import {
  type CrmObject,
  DEFAULT_SET_IDS,
  getObjectKey,
  isAttributeSet,
  type ObjectKind,
  splitIntoObjects,
} from '../objects.ts';
import { hasModernSchema, modernizeElement } from '../parse/modernize.ts';
import type { ParsedStatement } from '../parse/parse-configuration.ts';
import type { SyntaxProblem } from '../parse/statement.ts';
import { addMonitor } from './add-monitor.ts';
import { alignOtherSets, withStoredNames } from './option-names.ts';

/**
 * How a text changes existing objects:
 * - `create`: existing objects are an error. Properties and defaults are merged.
 * - `update`: existing objects are replaced. Properties and defaults are merged.
 * - `edit`: existing objects are replaced, also properties and defaults.
 * - `replace`: like `edit`. Objects that are not in the text are deleted, except nodes.
 * - `push`: like `update`. Objects that are not in the text are deleted, except nodes, properties and defaults.
 */
export type LoadMethod = 'create' | 'update' | 'edit' | 'replace' | 'push';

export interface ApplyResult {
  readonly cib: XmlElement;
  readonly problems: readonly SyntaxProblem[];
}

/** Changes the configuration by the objects that the statements define. */
export function applyStatements(
  cib: XmlElement,
  statements: readonly ParsedStatement[],
  method: LoadMethod,
): ApplyResult {
  const table = new ObjectTable(cib);
  const problems = applyToTable(table, statements, { method, isModern: hasModernSchema(cib) });
  return { cib: table.toCib(), problems };
}

export function applyToTable(
  table: ObjectTable,
  statements: readonly ParsedStatement[],
  { method, isModern }: { readonly method: LoadMethod; readonly isModern: boolean },
): readonly SyntaxProblem[] {
  const editor = new ConfigurationEditor(table, method);
  for (const { element, line } of statements)
    editor.apply({ element: isModern ? modernizeElement(element) : element, line });
  return editor.finish();
}

class ConfigurationEditor {
  readonly #table: ObjectTable;
  readonly #method: LoadMethod;
  readonly #usedIds: Set<string>;
  /** Keys of the objects that the statements define. */
  readonly #definedKeys = new Set<string>();
  /** The sets that the statements merge into the configuration. */
  readonly #mergedSets: CrmObject[] = [];
  readonly #problems: SyntaxProblem[] = [];

  constructor(table: ObjectTable, method: LoadMethod) {
    this.#table = table;
    this.#method = method;
    this.#usedIds = table.usedIds;
  }

  apply({ element, line }: ParsedStatement): void {
    if (element.name === 'op') this.#addOperation(element, line);
    else if (element.name === 'rsc_defaults' || element.name === 'op_defaults') {
      for (const set of childrenNamed(element, 'meta_attributes'))
        this.#putObject({ kind: element.name, id: '', element: set }, line);
    } else {
      const objects = splitIntoObjects(element);
      if (objects.length === 0) this.#fail(line, element.name, 'unknown element');
      for (const object of objects) this.#putObject(object, line);
    }
  }

  finish(): readonly SyntaxProblem[] {
    if (this.#method === 'replace' || this.#method === 'push')
      this.#table.deleteAll(
        object =>
          object.kind !== 'node' &&
          !(this.#method === 'push' && isAttributeSet(object.kind)) &&
          !this.#definedKeys.has(getObjectKey(object)),
      );
    alignOtherSets(this.#table, this.#mergedSets);
    return this.#problems;
  }

  #fail(line: number, word: string, message: string): void {
    this.#problems.push({ line, word, message });
  }

  #putObject(parsedObject: CrmObject, line: number): void {
    const object = isAttributeSet(parsedObject.kind) ? this.#chooseSet(parsedObject) : parsedObject;
    const key = getObjectKey(object);
    const old = this.#table.get(key);
    const conflict = this.#findConflict(object, old);
    if (conflict !== undefined) {
      this.#fail(line, object.id, conflict);
      return;
    }
    const isContinued = this.#definedKeys.has(key);
    this.#definedKeys.add(key);
    const { element, unrestored } = restoreHiddenValues(object.element, old?.element);
    const reasons = {
      missing: `${object.id} has no stored value`,
      ambiguous: `${object.id} has several stored values for it; enter the right one`,
      extended: `has further words; enter all of it, as "crm configure edit ${object.id}" shows it`,
    };
    for (const { name, problem } of unrestored)
      this.#fail(line, name, `the value is hidden, and ${reasons[problem]}`);
    this.#table.put({ ...object, element: this.#createElement({ ...object, element }, old, isContinued) });
  }

  /**
   * Sets the id of a set without one: that of the only existing set, or the default. A rule must not restrict the options
   * of an existing set.
   */
  #chooseSet(object: CrmObject): CrmObject {
    const defaultId = lookUp(DEFAULT_SET_IDS, object.kind) as string;
    const sets = this.#table.listOfKind(object.kind);
    const hasRule = object.element.children.some(({ name }) => name === 'rule');
    const onlySet = sets.length === 1 && !hasRule ? sets[0] : undefined;
    const id = idOf(object.element) ?? onlySet?.id ?? defaultId;
    return { ...object, id, element: withAttribute(object.element, 'id', id) };
  }

  #findConflict(object: CrmObject, old: CrmObject | undefined): string | undefined {
    if (old !== undefined && old.kind !== object.kind && !canReplaceKind(old.kind, object.kind)) {
      return `a ${old.kind} with this id already exists`;
    }
    if (isAttributeSet(object.kind)) return undefined;
    if (this.#definedKeys.has(getObjectKey(object))) return 'the object is defined twice';
    return old !== undefined && this.#method === 'create' ? 'the object already exists' : undefined;
  }

  /** `isContinued`: an earlier statement has already changed the same attribute set. */
  #createElement(object: CrmObject, old: CrmObject | undefined, isContinued: boolean): XmlElement {
    const replacesSets = this.#method === 'replace' || this.#method === 'edit';
    const isMerged = isAttributeSet(object.kind) && (!replacesSets || isContinued);
    if (isAttributeSet(object.kind) && !replacesSets) this.#mergedSets.push(object);
    const element =
      isMerged && old !== undefined
        ? mergeSets(old.element, withStoredNames(object, old.element))
        : object.element;
    for (const id of old === undefined ? [] : listIds(old.element)) this.#usedIds.delete(id);
    const elementId = idOf(element);
    if (elementId !== undefined && hasUniqueId(element)) this.#usedIds.add(elementId);
    const identified = assignIds(element, {
      usedIds: this.#usedIds,
      ...(old === undefined ? {} : { old: old.element }),
    });
    const isUnchanged =
      old !== undefined && canonicalizeElement(identified) === canonicalizeElement(old.element);
    return isUnchanged ? old.element : identified;
  }

  /** Executes `monitor RSC …`, which adds an operation to an existing primitive. */
  #addOperation(parsedOperation: XmlElement, line: number): void {
    const id = attribute(parsedOperation, 'rsc') ?? '';
    const primitive = this.#table.get(id);
    if (primitive?.kind !== 'primitive') {
      this.#fail(line, id, 'the primitive does not exist');
      return;
    }
    const interval = attribute(parsedOperation, 'interval');
    const operationId = createUniqueId(`${id}-monitor-${interval}`, this.#usedIds);
    const operation = withAttribute(withAttribute(parsedOperation, 'rsc', undefined), 'id', operationId);
    const { children } = primitive.element;
    const operations = children.find(({ name }) => name === 'operations');
    const list = addMonitor(operation, {
      primitive: id,
      operations: operations?.children ?? [],
      usedIds: this.#usedIds,
    });
    if (list === undefined) {
      this.#fail(line, id, 'the primitive already has this operation');
      return;
    }
    const newChildren =
      operations === undefined
        ? [...children, element('operations', {}, list)]
        : children.map(child => (child === operations ? withChildren(operations, list) : child));
    const changedElement = assignIds(
      { ...primitive.element, children: newChildren },
      { old: primitive.element, usedIds: this.#usedIds },
    );
    this.#table.put({ ...primitive, element: changedElement });
  }
}

/** Kinds that a statement with the same id may convert into each other. */
const CONVERTIBLE_KINDS: readonly (readonly ObjectKind[])[] = [
  ['clone', 'ms', 'group'],
  ['user', 'acl_target'],
  ['location', 'colocation', 'order', 'rsc_ticket'],
];

const canReplaceKind = (oldKind: ObjectKind, newKind: ObjectKind): boolean =>
  CONVERTIBLE_KINDS.some(kinds => kinds.includes(oldKind) && kinds.includes(newKind));

/** Adds the values of the new set to the old one. Its rules, if any, replace the old rules. */
function mergeSets(old: XmlElement, newSet: XmlElement): XmlElement {
  const rules = newSet.children.filter(({ name }) => name === 'rule');
  const children =
    rules.length === 0
      ? [...old.children]
      : [...rules, ...old.children.filter(({ name }) => name !== 'rule')];
  for (const nvpair of newSet.children.filter(({ name }) => name === 'nvpair')) {
    const name = attribute(nvpair, 'name');
    const index = children.findIndex(
      child => child.name === 'nvpair' && name !== undefined && attribute(child, 'name') === name,
    );
    const oldNvpair = children[index];
    if (oldNvpair === undefined) children.push(nvpair);
    else children[index] = withAttribute(oldNvpair, 'value', attribute(nvpair, 'value'));
  }
  return { ...old, children };
}
