import type { Endpoint } from './layout.ts';

const formatPing = (agentSeconds: number): string => `primitive res-Ping ocf:pacemaker:ping \\
  params host_list=127.0.0.1 name=pingd dampen=1s \\
  op start timeout=${3 * agentSeconds}s interval=0 op stop timeout=${agentSeconds}s interval=0 op monitor interval=10s timeout=${3 * agentSeconds}s
clone clo-Ping res-Ping`;

/**
 * Configuration of the demo cluster, in crm syntax: a group with address, filesystem and web server, which runs where a
 * promotable clone is promoted; a ping clone; and a fence device. None of the agents needs root.
 */
export const formatConfiguration = ({
  endpoint,
  nodes,
  agentSeconds = 20,
  hasPing,
}: {
  readonly endpoint: Endpoint;
  readonly nodes: number;
  /** The timeout of the agents; `ping` gets three times as much. */
  readonly agentSeconds?: number;
  /** The agent `ping` does not start without that program. */
  readonly hasPing: boolean;
}): string => `
primitive res-Web-IP ocf:demo:Address \\
  params ip=${endpoint.address} \\
  op start timeout=${agentSeconds}s interval=0 op stop timeout=${agentSeconds}s interval=0 op monitor interval=1s timeout=${agentSeconds}s
primitive res-Web-Fs ocf:demo:Filesystem \\
  params device=shared/web directory=run/www \\
  op start timeout=${agentSeconds}s interval=0 op stop timeout=${agentSeconds}s interval=0 op monitor interval=5s timeout=${agentSeconds}s
primitive res-Web ocf:demo:Web \\
  params root=run/www ip=${endpoint.address} port=${endpoint.port} \\
  op start timeout=${agentSeconds}s interval=0 op stop timeout=${agentSeconds}s interval=0 op monitor interval=1s timeout=${agentSeconds}s
primitive res-Data-R0 ocf:pacemaker:Stateful \\
  op start timeout=${agentSeconds}s interval=0 op stop timeout=${agentSeconds}s interval=0 \\
  op promote timeout=${agentSeconds}s interval=0 op demote timeout=${agentSeconds}s interval=0 \\
  op monitor interval=5s role=Promoted timeout=${agentSeconds}s op monitor interval=6s role=Unpromoted timeout=${agentSeconds}s
primitive fence-bus stonith:fence_bus \\
  op start timeout=${agentSeconds}s interval=0 op monitor interval=60s timeout=${agentSeconds}s
group grp-Ip-Fs-Web res-Web-IP res-Web-Fs res-Web \\
  meta self-heal=true
ms ms-Data-R0 res-Data-R0 \\
  meta clone-max=${Math.min(nodes, 2)} promoted-max=1 notify=true self-heal=true
${hasPing ? formatPing(agentSeconds) : ''}
colocation col-Web-with-Data inf: grp-Ip-Fs-Web ms-Data-R0:Promoted
order ord-Data-before-Web Mandatory: ms-Data-R0:promote grp-Ip-Fs-Web:start
property cib-bootstrap-options: stonith-enabled=true stonith-timeout=${agentSeconds}s cluster-name=demo
rsc_defaults rsc-options: resource-stickiness=100 migration-threshold=5 early-monitor=true self-heal=true
`;

/** The web page in the shared folder. */
export const WEB_PAGE = `<!doctype html>
<title>pacemaker-ts</title>
<h1>The cluster is running.</h1>
<p>Kill this web server, or cut the power of its node, then reload the page.</p>
`;
