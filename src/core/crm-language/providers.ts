/** The provider of an OCF agent with a short name, such as `IPaddr2`. A printed configuration must load with the same agents. */
import { attribute } from '../xml/element.ts';
import type { CrmObject } from './objects.ts';

/** The only provider that a printed configuration omits, as in crmsh. */
export const USUAL_PROVIDER = 'heartbeat';

/** Returns the provider for the short name in the resource `id`. Nothing stands for the usual one. */
export type ProviderLookup = (type: string, id: string) => string | undefined;

/** A resource keeps its agent, although the text may be from a host with other agents installed. */
export const keepUsualProvider =
  (findObject: (id: string) => CrmObject | undefined, findProvider?: ProviderLookup): ProviderLookup =>
  (type, id) => {
    const resource = findObject(id)?.element;
    const isUnchanged =
      resource !== undefined &&
      attribute(resource, 'provider') === USUAL_PROVIDER &&
      attribute(resource, 'type') === type;
    return isUnchanged ? USUAL_PROVIDER : findProvider?.(type, id);
  };
