import { isExpectedFailure } from '../base/failure.ts';
import { createPatchset } from '../cib/patchset/create.ts';
import { isEqualTree } from '../xml/edit.ts';
import { attribute, withAttribute, type XmlElement } from '../xml/element.ts';
import { checkOptions } from './check-options.ts';
import { checkPatterns } from './check-patterns.ts';
import { checkReferences, checkRuleCycles, type Finding } from './check-references.ts';
import { checkUrlChecks } from './check-url-checks.ts';
import { findContradictions } from './contradictions.ts';
import { applyToTable, type LoadMethod } from './edit/apply-statements.ts';
import { type Adjustment, adjustConstraints, listContainers } from './edit/enter-container.ts';
import { collectObjects, ObjectTable } from './object-table.ts';
import { type CrmObject, getMemberIds, getObjectKey, isContainer, listObjects } from './objects.ts';
import { hasModernSchema } from './parse/modernize.ts';
import { parseConfiguration } from './parse/parse-configuration.ts';
import type { SyntaxProblem } from './parse/statement.ts';
import { keepUsualProvider, type ProviderLookup } from './providers.ts';
import { listReferences } from './references.ts';

/**
 * A copy of the CIB with uncommitted changes. A commit sends only the difference to the original, without a CIB
 * version, so that concurrent changes of other clients are kept.
 */
export class Draft {
  readonly original: XmlElement;
  #cib: XmlElement;
  /** Kept between the statements of a script. Building the CIB from it takes time, so `cib` does that only on demand. */
  #table: ObjectTable | undefined;
  #isTableNewer = false;

  constructor(original: XmlElement) {
    this.original = original;
    this.#cib = original;
  }

  get cib(): XmlElement {
    if (this.#isTableNewer && this.#table !== undefined) this.#cib = this.#table.toCib();
    this.#isTableNewer = false;
    return this.#cib;
  }

  set cib(cib: XmlElement) {
    this.#cib = cib;
    this.#table = undefined;
  }

  get isChanged(): boolean {
    return this.cib !== this.original && this.createPatchset() !== undefined;
  }

  createPatchset(): XmlElement | undefined {
    return createPatchset(this.original, this.cib, { withoutVersions: true });
  }

  /** Applies a text in crm syntax. If it has any problem, the draft remains unchanged. */
  load(text: string, method: LoadMethod, findProvider?: ProviderLookup): readonly SyntaxProblem[] {
    this.#table ??= new ObjectTable(this.#cib);
    const table = this.#table;
    table.begin();
    const context = {
      get nodes() {
        return table.listOfKind('node').map(({ id }) => id);
      },
      findProvider: keepUsualProvider(id => table.get(id), findProvider),
    };
    const parsed = parseConfiguration(text, context);
    if (parsed.problems.length > 0) return parsed.problems;
    const problems = applyToTable(table, parsed.statements, { method, isModern: hasModernSchema(this.#cib) });
    if (problems.length > 0) table.undo();
    else this.#isTableNewer = true;
    return problems;
  }

  /** Adjusts the constraints of the members of the containers that the last `load` has created. */
  adjustConstraints(): Adjustment {
    const table = this.#table ?? new ObjectTable(this.#cib);
    const notes: string[] = [];
    for (const container of table.listChanged().filter(({ kind }) => isContainer(kind))) {
      const adjustment = adjustConstraints(table, container);
      if (isExpectedFailure(adjustment)) return adjustment;
      notes.push(...adjustment.notes);
    }
    this.#isTableNewer = true;
    return { notes };
  }

  /** The ids of all elements. */
  get usedIds(): ReadonlySet<string> {
    return (this.#table ?? new ObjectTable(this.#cib)).usedIds;
  }

  /** Replaces objects of the last `load`, as a part of it. Their new elements get ids. */
  amend(elements: readonly XmlElement[]): void {
    if (this.#table === undefined) return;

    const statements = elements.map(element => ({ element, line: 1 }));
    applyToTable(this.#table, statements, { method: 'update', isModern: hasModernSchema(this.#cib) });
    this.#isTableNewer = true;
  }

  /** Reverts the last `load`, with its adjustments. */
  undoLoad(): void {
    this.#table?.undo();
    this.#isTableNewer = true;
  }

  /** The primitives that the last `load` has changed, in a small CIB with everything that they inherit. */
  getLoadedPrimitives(): { readonly ids: ReadonlySet<string>; readonly cib: XmlElement } {
    const table = this.#table ?? new ObjectTable(this.#cib);
    const primitives = table.listChanged().filter(({ kind }) => kind === 'primitive');
    const defaults = [...table.listOfKind('rsc_defaults'), ...table.listOfKind('op_defaults')];
    const objects = collectObjects([...primitives, ...defaults], object => {
      const members = new Set(getMemberIds(object));
      const references = listReferences(object.element).filter(id => !members.has(id));
      return [...listContainers(table, object.id), ...references.map(id => table.findOwner(id))];
    });
    const cib = withAttribute(
      table.createExcerpt(objects),
      'validate-with',
      attribute(this.#cib, 'validate-with'),
    );
    return { ids: new Set(primitives.map(({ id }) => id)), cib };
  }

  /** Checks references and options. For a commit, returns warnings only for changed objects. */
  check({ isCommit }: { readonly isCommit: boolean }): readonly Finding[] {
    const objects = listObjects(this.cib);
    const findings = [...checkReferences(this.cib), ...checkOptions(objects), ...findContradictions(objects)];
    if (!isCommit)
      return [
        ...findings,
        ...checkPatterns(objects),
        ...checkUrlChecks(objects),
        ...checkRuleCycles(this.cib),
      ];
    const changed = this.listChangedObjects();
    const changedIds = new Set(changed.map(object => object.id));
    return [
      ...findings.filter(finding => finding.severity === 'error' || changedIds.has(finding.object)),
      // An earlier release has accepted such a pattern, which must not block other changes.
      ...checkPatterns(changed),
      ...checkUrlChecks(changed, () => listObjects(this.original)),
      ...checkRuleCycles(this.cib, this.original),
    ];
  }

  /** New and changed objects. */
  listChangedObjects(): readonly CrmObject[] {
    const originals = new Map(
      listObjects(this.original).map(object => [getObjectKey(object), object.element]),
    );
    return listObjects(this.cib).filter(object => {
      const original = originals.get(getObjectKey(object));
      return original === undefined || !isEqualTree(original, object.element);
    });
  }
}
