/**
 * The alert agents whose last run on a node has failed. Each is an element of the status section, where it starts no transition. A node
 * attribute would cause the next alert.
 */

import {
  attribute,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../xml/element.ts';
import { type Alert, readAlerts } from './alerts.ts';
import { md5Of } from './digest.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

const NAME = 'alert_failure';
/** Enough to notice a change. A longer digest would confirm the guess of a password. */
const DIGEST_LENGTH = 4;

/** Identifies an alert with one of its recipients. A change of its definition changes the key. */
export function identifyAlert({ id, path, recipient, timeout, parameters }: Alert): string {
  const definition = JSON.stringify([path, recipient, timeout, [...parameters]]);
  return `${id}:${md5Of(definition).slice(0, DIGEST_LENGTH)}`;
}

export interface AlertPlace {
  readonly node: string;
  /** The key from `identifyAlert`. */
  readonly key: string;
}

const formatId = ({ node, key }: AlertPlace): string => `${NAME}:${node}:${key}`;

const xpathOfId = (id: string): string => `/cib/status/${NAME}[@id='${id}']`;

export const xpathOfAlertFailure = (place: AlertPlace): string => xpathOfId(formatId(place));

/** `outcome` is like `exit status 1`. The output of the agent stays in the log, because it can have a secret. */
export const formatAlertFailure = (place: AlertPlace, outcome: string): XmlElement =>
  element(NAME, { id: formatId(place), outcome });

export const listAlertFailures = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, NAME);

/** In a CIB without secrets, a failure has here the id that its alert yields there. */
const HIDDEN_ID = 'hidden-id';

/** Undefined unless the last run has failed. */
export function findAlertFailure(
  cib: XmlElement,
  place: AlertPlace,
): { readonly outcome: string; readonly xpath: string } | undefined {
  const failure = listAlertFailures(cib).find(
    xml => (attribute(xml, HIDDEN_ID) ?? idOf(xml)) === formatId(place),
  );
  return failure && { outcome: attribute(failure, 'outcome') ?? '', xpath: xpathOfId(idOf(failure) ?? '') };
}

export const findFailedOutcome = (cib: XmlElement, place: AlertPlace): string | undefined =>
  findAlertFailure(cib, place)?.outcome;

/** An alert with a hidden URL has another key. Without this step, the account of the monitoring would miss its failures. */
export function addHiddenKeys(
  { cib, hidden }: Readonly<Record<'cib' | 'hidden', XmlElement>>,
  rules: RuleContext,
): XmlElement {
  const status = sectionOf(hidden, 'status');
  if (status === undefined || listAlertFailures(hidden).length === 0) return hidden;

  const keys = readAlerts(cib, rules).map(identifyAlert);
  const hiddenKeys = readAlerts(hidden, rules).map(identifyAlert);
  const addKey = (part: XmlElement): XmlElement => {
    const id = idOf(part) ?? '';
    const index = part.name === NAME ? keys.findIndex(key => id.endsWith(`:${key}`)) : -1;
    const [key = '', hiddenKey = ''] = [keys[index], hiddenKeys[index]];
    return key === hiddenKey
      ? part
      : withAttribute(part, HIDDEN_ID, `${id.slice(0, -key.length)}${hiddenKey}`);
  };
  const changed = withChildren(status, status.children.map(addKey));
  return withChildren(hidden, hidden.children.with(hidden.children.indexOf(status), changed));
}
