/** The revisions of secrets have a key of the cluster, so a draft can continue on another node. */

import { createHmac } from 'node:crypto';
import { memoize } from '../core/base/memoize.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { createRevisions } from '../planning/base/secret-revisions.ts';
import type { Services } from './services.ts';

const REVISION_LENGTH = 16;

export function createReviser(secret: Buffer): Services['reviseSecrets'] {
  const key = createHmac('sha256', secret).update('secret revision').digest();
  const digest = (text: string): string =>
    createHmac('sha256', key).update(text).digest('hex').slice(0, REVISION_LENGTH);
  return memoize((configuration: XmlElement) => createRevisions(configuration, digest));
}
