/** The fields that all notes of `self-heal` are made of. A missing attribute reads as empty. */

import { type AttributeValues, attribute, element, type XmlElement } from '../xml/element.ts';

/** A primitive, by its id in the operation history, on a node. */
export interface Place {
  readonly resource: string;
  readonly node: string;
}

export const formatPlace = ({ resource, node }: Place): string => `${resource} ${node}`;

export const isSamePlace = (left: Place, right: Place): boolean =>
  left.resource === right.resource && left.node === right.node;

export const readText = (xml: XmlElement, name: string): string => attribute(xml, name) ?? '';
export const readNumber = (xml: XmlElement, name: string): number => Number(attribute(xml, name)) || 0;
export const readFlag = (xml: XmlElement, name: string): boolean => attribute(xml, name) === 'true';
export const readNames = (xml: XmlElement, name: string): readonly string[] =>
  readText(xml, name).match(/\S+/g) ?? [];
export const readPlace = (xml: XmlElement): Place => ({
  resource: readText(xml, 'resource'),
  node: readText(xml, 'node'),
});

/** A patchset finds an element by its id. */
export const formatEntry = (name: string, { resource, node }: Place, fields: AttributeValues): XmlElement =>
  element(name, { id: `${name}:${resource}:${node}`, resource, node, ...fields });
