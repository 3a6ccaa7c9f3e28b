import type { ClusterStatus, NodeStatus } from '../../status/cluster-status.ts';
import { isShownOnline } from '../../status/node-state.ts';
import { nameList, type Outline, section } from '../outline.ts';
import { briefLines } from './brief.ts';
import {
  formatNodeKind,
  formatNodeName,
  formatNodeState,
  formatStateInWords,
  hasSpecialState,
} from './node-text.ts';
import { getFeatureSet } from './node-xml.ts';
import { resourceLine } from './resource-line.ts';
import { isImplicitConnection } from './resource-properties.ts';
import { getShownNodes, isShown, type View } from './view.ts';

/** The node list with its heading; empty if there are no nodes. */
export function nodeSection(status: ClusterStatus, view: View): readonly Outline[] {
  const outline = nodeOutline(status, view);
  return outline.length === 0 ? [] : [section('Node List', outline)];
}

/** One line for each node in a special state; the others in one line for all online and one for all offline nodes. */
function nodeOutline(status: ClusterStatus, view: View): readonly Outline[] {
  const nodes = getShownNodes(status, view);
  if (view.isPage) return nodes.map(node => separateNodeOutline(status, node, view));
  if (view.byNode) {
    // Idle nodes are left out of a list of counts.
    const counted = view.brief ? nodes.filter(({ activeResources }) => activeResources.length > 0) : nodes;
    return counted.map(node => section(nodeLine(status, node, view), runningOutline(status, node, view)));
  }
  const hasOwnLine = (node: NodeStatus) => view.detail || hasSpecialState(node, status);
  const ordinary = nodes.filter(node => !hasOwnLine(node));
  const namesOf = (kind: NodeStatus['kind'], online: boolean) =>
    ordinary.filter(node => node.kind === kind && isShownOnline(node) === online).map(({ name }) => name);
  return [
    ...nodes.filter(hasOwnLine).map(node => nodeLine(status, node, view)),
    ...nameList('Online', namesOf('cluster', true)),
    ...nameList('OFFLINE', namesOf('cluster', false)),
    ...nameList('RemoteOnline', namesOf('remote', true)),
    ...nameList('RemoteOFFLINE', namesOf('remote', false)),
    ...nameList('GuestOnline', namesOf('guest', true)),
  ];
}

function separateNodeOutline(status: ClusterStatus, node: NodeStatus, view: View): Outline {
  const name = formatNodeName(node, view);
  const state = formatStateInWords(node, status);
  if (!view.byNode) return `${name}: ${state}`;
  const hasResources = node.activeResources.some(resource => isShown(status, resource, view));
  const resources = hasResources ? runningOutline(status, node, view) : [];
  return section(`${name}:`, [`Status: ${state}`, ...resources]);
}

function nodeLine(status: ClusterStatus, node: NodeStatus, { detail }: View): string {
  const name = formatNodeName(node, { detail });
  const featureSet = detail ? getFeatureSet(node) : undefined;
  const suffix = featureSet === undefined ? '' : `, feature set ${featureSet}`;
  return `${formatNodeKind(node)} ${name}: ${formatNodeState(node, status)}${suffix}`;
}

function runningOutline(status: ClusterStatus, node: NodeStatus, view: View): readonly Outline[] {
  const running = node.activeResources.filter(
    resource =>
      isShown(status, resource, view) && (view.detail || view.brief || !isImplicitConnection(resource)),
  );
  const lines = view.brief
    ? briefLines(running, view)
    : running.map(resource =>
        resourceLine(status, resource, {
          pending: view.pending,
          withoutNode: true,
          withDescription: true,
        }),
      );
  return [section('Resources', lines)];
}
