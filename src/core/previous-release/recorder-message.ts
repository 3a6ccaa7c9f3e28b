/** 0.8.0 addresses each message for the recorder to the controller, and puts it behind an acknowledgement of no order. */
import { child, element, type XmlElement } from '../xml/element.ts';

export function unwrapRecorderMessage(message: XmlElement): XmlElement {
  const content = child(message, 'recorder');
  return content === undefined ? message : element('message', { to: 'recorder' }, [content]);
}
