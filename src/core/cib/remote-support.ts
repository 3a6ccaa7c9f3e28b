/** Value of `features` in the `node_state` of a cluster node. A DC of 0.2.0 uses remote nodes only if all nodes have it. */
export const REMOTE_FEATURE = 'remote-nodes';
