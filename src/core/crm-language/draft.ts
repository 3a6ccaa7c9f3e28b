import { createPatchset } from '../cib/patchset/create.ts';
import { isEqualTree } from '../xml/edit.ts';
import type { XmlElement } from '../xml/element.ts';
import { applyStatements, type LoadMethod } from './apply-statements.ts';
import { checkOptions } from './check-options.ts';
import { checkReferences, type Finding } from './check-references.ts';
import { createFormatContext } from './format-configuration.ts';
import { type CrmObject, getObjectKey, listObjects } from './objects.ts';
import { parseConfiguration } from './parse-configuration.ts';
import type { SyntaxProblem } from './statement.ts';
import type { ProviderLookup } from './statements/resource.ts';

/**
 * A copy of the CIB with uncommitted changes. A commit sends only the difference to the original, without a CIB
 * version, so that concurrent changes of other clients are kept.
 */
export class Draft {
  readonly original: XmlElement;
  cib: XmlElement;

  constructor(original: XmlElement) {
    this.original = original;
    this.cib = original;
  }

  get isChanged(): boolean {
    return this.cib !== this.original && this.createPatchset() !== undefined;
  }

  createPatchset(): XmlElement | undefined {
    return createPatchset(this.original, this.cib, { withoutVersions: true });
  }

  /** Applies a text in crm syntax. If it has any problem, the draft remains unchanged. */
  load(text: string, method: LoadMethod, findProvider?: ProviderLookup): readonly SyntaxProblem[] {
    const context = {
      nodes: createFormatContext(this.cib).nodes,
      ...(findProvider === undefined ? {} : { findProvider }),
    };
    const { statements, problems } = parseConfiguration(text, context);
    if (problems.length > 0) return problems;
    const result = applyStatements(this.cib, statements, method);
    if (result.problems.length === 0) this.cib = result.cib;
    return result.problems;
  }

  /** Checks references and options. For a commit, returns warnings only for changed objects. */
  check({ isCommit }: { readonly isCommit: boolean }): readonly Finding[] {
    const findings = [...checkReferences(this.cib), ...checkOptions(listObjects(this.cib))];
    if (!isCommit) return findings;
    const changedIds = new Set(this.listChangedObjects().map(object => object.id));
    return findings.filter(finding => finding.severity === 'error' || changedIds.has(finding.object));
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
