/** The `node_state` of remote and guest nodes. `daemons/controller/remote/holder.ts` has the rules for its fields. */
import { parseInteger } from '../base/integer.ts';
import { memoize } from '../base/memoize.ts';
import { isTrue } from '../model/boolean.ts';
import { type NodeName, nodeName } from '../model/names.ts';
import { type AttributeValues, attribute, child, element, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

export interface RemoteState {
  readonly name: NodeName;
  readonly xml: XmlElement;
  /** `in_ccm` */
  readonly isConnected: boolean;
  /** The only cluster node that may give orders to the node and write its history. */
  readonly holder: NodeName | undefined;
  /** Identifies the last connection. */
  readonly incarnation: string | undefined;
  /** `expected_up`: the node has been connected, and since then neither was it fenced nor was its connection stopped. */
  readonly isExpectedUp: boolean;
  /** `node_fenced`: the node has not been connected since its fencing. */
  readonly isFenced: boolean;
  /** `shut_down` has the id of the last connection, which was stopped for a shutdown of `pacemaker-remoted`. */
  readonly hasShutDown: boolean;
  readonly isInMaintenance: boolean;
}

const NO_STATES: ReadonlyMap<string, RemoteState> = new Map();

/** The states of the remote nodes, by name. */
export function readRemoteStates(cib: XmlElement | undefined): ReadonlyMap<string, RemoteState> {
  const status = cib && sectionOf(cib, 'status');
  return status === undefined ? NO_STATES : readStatus(status);
}

const readStatus = memoize((status: XmlElement): ReadonlyMap<string, RemoteState> => {
  const states = status.children.filter(isRemoteState).map(readRemoteState);
  return states.length === 0 ? NO_STATES : new Map(states.map(state => [state.name, state]));
});

export const isRemoteState = (xml: XmlElement): boolean => attribute(xml, 'remote_node') !== undefined;

export const readRemoteState = memoize((xml: XmlElement): RemoteState => {
  const holder = attribute(xml, 'holder') || undefined;
  const isPositive = (name: string) => (parseInteger(attribute(xml, name)) ?? 0) > 0;
  return {
    name: nodeName(attribute(xml, 'uname') ?? ''),
    xml,
    isConnected: isTrue(attribute(xml, 'in_ccm')),
    holder: holder === undefined ? undefined : nodeName(holder),
    incarnation: attribute(xml, 'incarnation'),
    isExpectedUp: isTrue(attribute(xml, 'expected_up')),
    isFenced: isPositive('node_fenced'),
    hasShutDown: attribute(xml, 'shut_down') === (attribute(xml, 'incarnation') ?? ''),
    isInMaintenance: isPositive('node_in_maintenance'),
  };
});

/** A child of `node_state`, with the last `lrm` that was seen before the CIB lost it. It counts only for the next holder, and after a stop of the connection. */
export const SAVED_HISTORY = 'saved_history';

/** The element `lrm` of the node, or else the saved one. A fenced node has none. */
export const findLastHistory = ({ xml, isFenced }: RemoteState): XmlElement | undefined =>
  isFenced
    ? undefined
    : child(child(xml, 'lrm') === undefined ? (child(xml, SAVED_HISTORY) ?? xml) : xml, 'lrm');

/** The call that sets these fields, and creates the `node_state` if there is none. */
export const createRemoteStateUpdate = (
  name: string,
  fields: AttributeValues,
  children: readonly XmlElement[] = [],
) =>
  ({
    operation: 'modify',
    section: 'status',
    input: element('status', {}, [
      element('node_state', { id: name, uname: name, remote_node: 'true', ...fields }, children),
    ]),
    allowCreate: true,
  }) as const;

/** The fields of a node without a connection. */
export const DISCONNECTED = { in_ccm: 'false', holder: '' } as const;

/** The field has the id of the connection, so that a later connection to another daemon need not clear it. */
export const formatOptionSupport = (connection: {
  readonly id: string;
  readonly daemon: { readonly supportsOptions?: true } | undefined;
}): AttributeValues => (connection.daemon?.supportsOptions ? { supports_options: connection.id } : {});

/** Whether the daemon of the node acts on `early-monitor` and the other options of the executor. */
export const supportsOptions = ({ xml, incarnation }: RemoteState): boolean =>
  incarnation !== undefined && attribute(xml, 'supports_options') === incarnation;
