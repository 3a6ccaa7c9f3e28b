/** The CIB as it leaves the server: nothing in it depends on the value of a password. */

import { memoize } from '../../core/base/memoize.ts';
import { dropUnfencingDigests } from '../../core/cib/access/hide-secrets.ts';
import { FENCED_FAILURES } from '../../core/cib/healing-notes.ts';
import { hideValues, SECRECY } from '../../core/crm-language/format/hidden-values.ts';
import { HIDDEN_VALUE } from '../../core/model/secrets.ts';
import { OperationRecord } from '../../core/operation-history/operation-record.ts';
import type { ClusterStatus, ClusterStatusInput } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { getOperationDefinition } from '../../core/status/configuration/operation-definitions.ts';
import { digestDefinition } from '../../core/status/fenced-failures.ts';
import { findPlacedResource } from '../../core/status/healing-settings.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { findPath } from '../../core/xml/edit.ts';
import {
  attribute,
  child,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../core/xml/element.ts';

const hideInBranch: (branch: XmlElement) => XmlElement = memoize(branch => {
  if (branch.name === 'lrm') return branch;
  if (branch.name === 'transient_attributes') return hideValues(dropUnfencingDigests(branch), SECRECY);
  if (!['cib', 'status', 'node_state'].includes(branch.name)) return hideValues(branch, SECRECY);
  return withChildren(branch, branch.children.map(hideInBranch));
});

/** Replaces passwords by asterisks. A loaded text with asterisks keeps the present values. Histories stay as they are. */
export const hideSecrets = (cib: XmlElement): XmlElement => hideInBranch(cib);

const hiddenCibs = new WeakMap<XmlElement, XmlElement>();

/**
 * Also gives the histories the digests of the hidden parameters. With the true ones, a guess of a password could be tested,
 * and the scheduler would plan a restart of each resource that has one.
 */
export function hideSecretsAndDigests(input: ClusterStatusInput): XmlElement {
  const known = hiddenCibs.get(input.cib);
  if (known !== undefined) return known;
  let cib = hideSecrets(input.cib);
  if (child(cib, 'configuration') !== child(input.cib, 'configuration'))
    cib = replaceDigests(cib, readClusterStatus({ ...input, cib }), '');
  hiddenCibs.set(input.cib, cib);
  return cib;
}

const isHiddenDigest = (record: XmlElement): boolean => attribute(record, 'op-digest') === HIDDEN_VALUE;

/**
 * An account without secrets gets masks for some digests, and these match any parameters. So its plan for a changed parameter would lack
 * the restart. Returns both CIBs with the digests of the present, hidden parameters.
 */
export function fillHiddenDigests<Input extends ClusterStatusInput>(
  input: Input,
  changed: XmlElement,
): readonly [input: Input, changed: XmlElement] {
  const history = child(input.cib, 'status');
  if (history === undefined || findPath(history, isHiddenDigest) === undefined) return [input, changed];

  const status = readClusterStatus(input);
  return [{ ...input, cib: replaceDigests(input.cib, status, '') }, replaceDigests(changed, status, '')];
}

const HISTORY_PATH = new Set(['cib', 'status', 'node_state', 'lrm', 'lrm_resources', FENCED_FAILURES]);

function replaceDigests(branch: XmlElement, status: ClusterStatus, parentNode: string): XmlElement {
  if (branch.name === 'lrm_resource') return replaceResourceDigests(branch, status, parentNode);
  if (branch.name === 'fenced_failure') {
    const resource = findPlacedResource(status, attribute(branch, 'resource') ?? '');
    return withAttribute(branch, 'definition', resource && digestDefinition(resource));
  }
  if (!HISTORY_PATH.has(branch.name)) return branch;
  const node = attribute(branch, 'uname') ?? parentNode;
  const children = branch.children.map(part => replaceDigests(part, status, node));
  return children.every((part, index) => part === branch.children[index])
    ? branch
    : withChildren(branch, children);
}

function replaceResourceDigests(history: XmlElement, status: ClusterStatus, nodeName: string): XmlElement {
  const resource = findPlacedResource(status, idOf(history) ?? '');
  const node = status.nodeByName.get(nodeName);
  if (resource === undefined || node === undefined) return history;
  const parameters = readParameters(status, resource, node);
  // The parameters of a deleted resource are unknown.
  const hasSecrets =
    resource.flags.removed || [...parameters.values()].some(value => value.includes(HIDDEN_VALUE));
  if (!hasSecrets && !history.children.some(isHiddenDigest)) return history;

  const entries = history.children.map(entry => {
    const { operation = '', interval, restartParameters, restartDigest } = new OperationRecord(entry);
    const query = { name: operation, interval, restartParameters, nodeAttributes: node.attributes };
    const definition = getOperationDefinition(status, resource, { ...query, parameters: () => parameters });
    const digests = {
      'op-digest': definition.digest,
      'op-restart-digest': restartDigest && definition.restartDigest,
      'op-secure-digest': undefined,
    };
    return Object.entries(digests).reduce(
      (changed, [name, value]) => withAttribute(changed, name, value),
      entry,
    );
  });
  return withChildren(history, entries);
}
