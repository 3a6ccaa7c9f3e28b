/** A procedure is a list of changes of the configuration. Each is written when the cluster has carried out the one before. */
import { addNodeEntries } from '../../core/cib/node-entries.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { Service } from './copies.ts';
import { replaceLocations } from './holds.ts';

/** The refusals that the administrator has overridden. */
export interface Consent {
  readonly isForced?: boolean | undefined;
  /** Logical slots that may stay behind. */
  readonly mayLose?: readonly string[] | undefined;
}

export interface SwitchoverRequest extends Consent {
  readonly kind: 'switchover';
  readonly resource: string;
  /** Default: the node that the cluster would choose. */
  readonly node?: string | undefined;
}

export interface DrainRequest extends Consent {
  readonly kind: 'drain';
  readonly node: string;
  /** Resources that may lose their last copy. */
  readonly mayStop?: readonly string[] | undefined;
  /** Whether the quorum stays, by Corosync's votes. Default: an estimate with one vote for each node. */
  readonly keepsQuorum?: boolean | undefined;
  /** In a roll: services go to these nodes if they can, and the constraints stay until its end. */
  readonly finishedNodes?: readonly string[] | undefined;
}

export interface RebalanceRequest extends Consent {
  readonly kind: 'rebalance';
  /** Only these may move. If it is empty, those that may start on another host at any moment. */
  readonly services: readonly string[];
}

export type ProcedureRequest = SwitchoverRequest | DrainRequest | RebalanceRequest;

interface Arrival extends Pick<Service, 'id' | 'kind'> {
  readonly node: string;
}

export interface Stage {
  /** `move web from node1 to node2` */
  readonly text: string;
  /** They replace the earlier constraints of the procedure. */
  readonly holds: readonly XmlElement[];
  /** The constraints that take the move back. */
  readonly returnHolds?: readonly XmlElement[];
  readonly standbyNode?: string;
  /** The stage has failed if one of these services is elsewhere afterwards. */
  readonly arrivals: readonly Arrival[];
}

/** Plain data, so that it can be passed to another thread. */
export interface Procedure {
  readonly request: ProcedureRequest;
  /** Begins the ids of its constraints. */
  readonly prefix: string;
  /** A rebalancing has only the written ones. */
  readonly stages: readonly Stage[];
  /** The number of stages that are written. */
  readonly position: number;
  /** The services at the begin; in a rebalancing, before its last move. */
  readonly services: readonly Service[];
  readonly knownFailures: readonly string[];
  /** The node that the procedure has put into standby. */
  readonly takenNode?: string | undefined;
  /** Its last change is written. */
  readonly isEnding?: boolean;
}

export type Beginning<Request extends ProcedureRequest = ProcedureRequest> =
  | (Pick<Procedure, 'prefix' | 'stages'> & { readonly request: Request })
  | { readonly refusals: readonly string[] };

/** The constraints of a switchover name one service, whose id can be the beginning of another one. */
export const isHoldOf = (prefix: string, id: string): boolean =>
  prefix.endsWith('-') ? id.startsWith(prefix) : id === prefix || id === `${prefix}.from`;

export function applyStage(cib: XmlElement, prefix: string, { holds, standbyNode }: Stage): XmlElement {
  const held = replaceLocations(cib, id => isHoldOf(prefix, id), holds);
  return standbyNode === undefined
    ? held
    : setStandby(addNodeEntries(held, [standbyNode]), standbyNode, 'on');
}

export const setStandby = (cib: XmlElement, node: string, value: 'on' | undefined): XmlElement =>
  setAttributeValue(cib, { kind: 'node', object: node, set: 'instance_attributes', name: 'standby' }, value);
