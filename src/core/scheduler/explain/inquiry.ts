import type { Action } from '../model/action.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Resource } from '../model/resource.ts';

type Subject = Resource | Action | Node;

/** The state of one explanation: reasons lead from resource to resource, but not in circles and not too deep. */
export interface Inquiry {
  readonly cluster: Cluster;
  /** Subjects between the question and the current reason. */
  readonly path: readonly Subject[];
  /** Subjects that the answer explains already, and their combinations with a node. */
  readonly explained: Set<Subject | string>;
}

export const startInquiry = (cluster: Cluster): Inquiry => ({ cluster, path: [], explained: new Set() });

const MAX_DEPTH = 100;

/** The inquiry one level deeper; `undefined` if that is a circle or too deep. */
export const follow = (inquiry: Inquiry, subject: Subject): Inquiry | undefined =>
  inquiry.path.includes(subject) || inquiry.path.length >= MAX_DEPTH
    ? undefined
    : { ...inquiry, path: [...inquiry.path, subject] };

/** Like `follow`, but also `undefined` if the answer explains the subject (on that node) already. */
export function followOnce(inquiry: Inquiry, subject: Resource | Action, node?: Node): Inquiry | undefined {
  return markExplained(inquiry, node === undefined ? subject : `${subject.id} ${node.id}`)
    ? follow(inquiry, subject)
    : undefined;
}

/** Whether the subject is new to the answer. It is not the next time. */
export function markExplained({ explained }: Inquiry, subject: Subject | string): boolean {
  if (explained.has(subject)) return false;
  explained.add(subject);
  return true;
}
