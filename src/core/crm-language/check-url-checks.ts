/** A wrong option of the URL check or a wrong `same-files` would leave a service unchecked, while its administrator relies on the check. */
import { findSameFilesMistake, SAME_FILES } from '../model/same-files.ts';
import { CHECK_OPTION_NAMES, findCheckMistake } from '../model/url-check.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import type { Finding } from './check-references.ts';
import { type CrmObject, isResource } from './objects.ts';

interface Setting {
  readonly object: CrmObject;
  readonly name: string;
  readonly value: string;
}

function listSets({ kind, element }: CrmObject): readonly XmlElement[] {
  if (kind === 'rsc_defaults') return [element];
  return isResource(kind) || kind === 'rsc_template' ? childrenNamed(element, 'meta_attributes') : [];
}

const listSettings = (object: CrmObject): readonly Setting[] =>
  listSets(object)
    .flatMap(set => childrenNamed(set, 'nvpair'))
    .flatMap(pair => {
      const [name = '', value = ''] = [attribute(pair, 'name'), attribute(pair, 'value')];
      return CHECK_OPTION_NAMES.includes(name) || name === SAME_FILES ? { object, name, value } : [];
    });

export function findUrlCheckMistake({ object: { kind }, name, value }: Setting): string | undefined {
  if (value === '#default') return undefined;
  if (name === SAME_FILES) return findSameFilesMistake(value);
  if (!CHECK_OPTION_NAMES.includes(name)) return undefined;
  return kind === 'primitive' || kind === 'rsc_template'
    ? findCheckMistake(name, value)
    : `${name} is not inherited: set it on a primitive`;
}

const identify = ({ object, name, value }: Setting): string => `${object.id} ${name} ${value}`;

const lacksUrl = ({ object, name }: Setting): boolean =>
  name !== SAME_FILES &&
  object.kind === 'primitive' &&
  attribute(object.element, 'template') === undefined &&
  !listSettings(object).some(setting => setting.name === 'check-url');

/** A mistake that the `earlier` objects have, too, is only a warning: `cibadmin` accepts it, and it must not block a stop. */
export function checkUrlChecks(
  objects: readonly CrmObject[],
  earlier: () => readonly CrmObject[] = () => [],
): readonly Finding[] {
  const settings = objects.flatMap(listSettings);
  const known = new Set(
    settings.some(findUrlCheckMistake) ? earlier().flatMap(listSettings).map(identify) : [],
  );
  return settings.flatMap((setting): readonly Finding[] => {
    const object = setting.object.id;
    const message = findUrlCheckMistake(setting);
    if (message !== undefined)
      return [{ severity: known.has(identify(setting)) ? 'warning' : 'error', object, message }];
    return lacksUrl(setting)
      ? [{ severity: 'warning', object, message: `${setting.name} has no effect without check-url` }]
      : [];
  });
}
