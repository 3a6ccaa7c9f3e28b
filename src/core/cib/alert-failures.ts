/**
 * The alert agents whose last run on a node has failed. Each is an element of the status section, where it starts no transition. A node
 * attribute would cause the next alert.
 */

import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import type { Alert } from './alerts.ts';
import { md5Of } from './digest.ts';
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

export const xpathOfAlertFailure = (place: AlertPlace): string =>
  `/cib/status/${NAME}[@id='${formatId(place)}']`;

/** `outcome` is like `exit status 1`. The output of the agent stays in the log, because it can have a secret. */
export const formatAlertFailure = (place: AlertPlace, outcome: string): XmlElement =>
  element(NAME, { id: formatId(place), outcome });

export const listAlertFailures = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'status') ?? cib, NAME);

/** Undefined unless the last run has failed. */
export function findFailedOutcome(cib: XmlElement, place: AlertPlace): string | undefined {
  const failure = listAlertFailures(cib).find(xml => attribute(xml, 'id') === formatId(place));
  return failure && attribute(failure, 'outcome');
}
