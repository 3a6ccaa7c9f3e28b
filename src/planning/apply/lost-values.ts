/**
 * A statement of the file replaces the object of a recipe line with the same id. The line can then still have a value such as `check-url`,
 * which no longer takes effect.
 */

import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { ObjectTable } from '../../core/crm-language/object-table.ts';
import { isVariableKey } from '../../core/crm-language/recipes/variables.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../../core/xml/element.ts';
import { createFinding, type Finding } from '../risks/finding.ts';
import type { RecipeLine } from './recipe-line.ts';

/** An object that a recipe line gives, and a statement replaces. */
export interface ReplacedObject {
  readonly recipe: RecipeLine;
  readonly element: XmlElement;
  /** An earlier `apply` has had the same line. */
  readonly isRecorded: boolean;
}

/** A value of the line in that object. */
interface LineValue {
  readonly key: string;
  readonly isIn: (object: XmlElement) => boolean;
}

/** The key of the line for each name in its statements: `copies` for `clone-max`. */
function indexKeys({ template: { text }, values }: RecipeLine): ReadonlyMap<string, string> {
  const given = new Map(Object.entries(values));
  const statements = typeof text === 'string' ? text : text(given);
  const assigned = [...statements.matchAll(/(?<name>[\w-]+)=\{(?<key>[\w-]+)\}/g)].flatMap(
    ({ groups: { name = '', key = '' } = {} }) => (given.get(key) ? [[name, key] as const] : []),
  );
  const variables = [...given.keys()].filter(isVariableKey).map(key => [key, key] as const);
  return new Map([...assigned, ...variables]);
}

function listLineValues({ recipe, element }: ReplacedObject): readonly LineValue[] {
  const keys = indexKeys(recipe);
  const pairs = element.children.flatMap(set =>
    childrenNamed(set, 'nvpair').flatMap((pair): LineValue | readonly [] => {
      const [name = '', value] = [attribute(pair, 'name'), attribute(pair, 'value')];
      const key = keys.get(name);
      if (key === undefined) return [];
      return {
        key,
        isIn: object => [value, SECRET_MARK].includes(getAttributeValue(object, set.name, name)),
      };
    }),
  );

  const hasUnit = recipe.values.unit !== undefined && attribute(element, 'class') === 'systemd';
  const nameUnit = (object: XmlElement) => attribute(object, 'type')?.replace(/\.service$/, '');
  const unit: LineValue = { key: 'unit', isIn: object => nameUnit(object) === nameUnit(element) };
  return hasUnit ? [unit, ...pairs] : pairs;
}

/** A loss that an earlier `apply` has made is not reported again, so an unchanged file needs no `--allow`. */
export function listLostValues(
  replaced: readonly ReplacedObject[],
  cibs: { readonly before: XmlElement; readonly after: XmlElement },
): readonly Finding[] {
  if (replaced.length === 0) return [];
  const [before, after] = [new ObjectTable(cibs.before), new ObjectTable(cibs.after)];

  return replaced.flatMap(object => {
    const id = idOf(object.element) ?? '';
    const [present, merged] = [before.get(id)?.element, after.get(id)?.element];
    if (merged === undefined) return [];

    const lost = listLineValues(object)
      .filter(({ isIn }) => !isIn(merged) && (!object.isRecorded || (present !== undefined && isIn(present))))
      .map(({ key }) => key);
    if (lost.length === 0) return [];

    const keys = [...new Set(lost)].join(', ');
    return createFinding('lost-protection', {
      object: id,
      message: `the statement for ${id} replaces that of the recipe in line ${object.recipe.line}, which loses its ${keys}; give that statement the same value`,
    });
  });
}
