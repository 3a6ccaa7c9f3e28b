/** The part of a controller's description of itself by which a tool learns of `model/stalled-messages.ts`. */

import { attribute, type XmlElement } from '../xml/element.ts';

/** The value of this attribute is the name of the node. */
export const STALLED_NODE = 'stalled-node';

export const readStalledNode = (controller: XmlElement | undefined): string | undefined =>
  controller && attribute(controller, STALLED_NODE);
