import type { Instant } from '../../core/base/time.ts';
import type { EffectOf, EventOf } from '../../core/daemons/daemon-messages.ts';
import type { ClientReply, ClientRequest } from '../../core/messages/client.ts';
import type { ExecutorReply, ExecutorRequest, ExecutorResult } from '../../core/messages/executor.ts';
import type { PeerMessage } from '../../core/messages/peer.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { UrlAnswer } from '../../core/model/url-check.ts';
import type { TransitionGraph } from '../../core/transition/graph.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { FaultKind } from '../settings.ts';
import type { AgentRun } from './agents.ts';

/** A transition, with the CIB, the time and the membership that its DC had when it requested it. */
export interface ComputedPlan {
  readonly dc: NodeName;
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly membership: EventOf<'membership'>;
  readonly graph: TransitionGraph;
}

/** Base class of checkers that observe the simulation. Each method is called for one kind of event and does nothing. */
export class Checker {
  /** The executor starts an agent. */
  actionStarted(_run: AgentRun): void {}
  /** An agent has exited, or was killed (without a status). Called before the executor receives the result. */
  actionEnded(_run: AgentRun, _status: number | undefined): void {}
  /** The executor has ended before this agent. Called before `actionEnded`. */
  actionInterrupted(_run: AgentRun): void {}
  /** The service may have been started, stopped, promoted or demoted on some node. */
  serviceChanged(_service: string): void {}
  /** A person has started the service where the configuration has no room for it. */
  copyMisplaced(_service: string, _node: string): void {}
  /** The `pacemakerd` of a node receives a membership. */
  membershipReported(_membership: EventOf<'membership'>, _node: NodeName): void {}
  /** The `pacemakerd` of a node multicasts a message. */
  messageSent(_node: NodeName, _message: PeerMessage): void {}
  /** The `pacemakerd` of a node sends a message to one node. */
  messageSentTo(_node: NodeName, _message: PeerMessage): void {}
  logged(_node: NodeName, _entry: EffectOf<'log'>): void {}
  /** The power, the connections or the processes of some host may have changed. */
  hostChanged(): void {}
  /** A daemon or the Corosync of a node ends or begins to hang. */
  daemonInterrupted(_node: number): void {}
  /** An executor sends a result to its `pacemakerd`, maybe for the second time. */
  resultReported(_node: NodeName, _result: ExecutorResult): void {}
  /** The executor of a cluster node sends any reply to its `pacemakerd`. */
  executorReplied(_node: NodeName, _reply: ExecutorReply): void {}
  /** A request of `check-url` has had an outcome on the node of the service. `isLate`: it ends a request that was overdue. */
  urlAnswered(_service: string, _node: NodeName, _answer: UrlAnswer, _isLate: boolean): void {}
  /** The node has lost its power, or was shut down. */
  nodeLeft(_node: NodeName): void {}
  faultInjected(_kind: FaultKind): void {}
  remoteFaultInjected(): void {}
  /** A fence device switches the node off. */
  powerSwitchedOff(_target: NodeName): void {}
  /** The controller of a node requests a transition, so it acts as DC. */
  transitionRequested(_node: NodeName, _index: number): void {}
  transitionComputed(_plan: ComputedPlan): void {}
  /** `pacemakerd` of a node sends a request to its executor. */
  executorRequested(_node: number, _request: ExecutorRequest): void {}
  clientRequested(_request: ClientRequest): void {}
  clientReplied(_node: number, _request: ClientRequest, _reply: ClientReply): void {}
  /** Called before a node's disk is erased or replaced. */
  diskLost(_node: number): void {}
}
