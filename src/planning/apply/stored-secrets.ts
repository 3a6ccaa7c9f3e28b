/** The parameters whose values `cibsecret` keeps outside the CIB. A file must not bring such a value back into it. */

import type { CrmObject } from '../../core/crm-language/objects.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import { attribute, withAttribute } from '../../core/xml/element.ts';
import { listParts, replaceParts, type Spot, toSpot } from './parts.ts';

export const isStoredSecret = ({ element }: Spot): boolean => attribute(element, 'value') === SECRET_MARK;

/** An object of the file without its values for the parameters that `cibsecret` has, and the paths of these. */
export function keepStoredSecrets(
  object: CrmObject,
  present: CrmObject | undefined,
): { readonly object: CrmObject; readonly paths: readonly string[] } {
  const stored = present === undefined ? [] : listParts(toSpot(present)).filter(isStoredSecret);
  const overwriting = listParts(toSpot(object)).filter(
    spot => !isStoredSecret(spot) && stored.some(({ path }) => path === spot.path),
  );
  const marks = new Map(
    overwriting.map(({ element }) => [element, withAttribute(element, 'value', SECRET_MARK)]),
  );
  return {
    object: { ...object, element: replaceParts(object.element, marks) },
    paths: overwriting.map(({ path }) => path),
  };
}
