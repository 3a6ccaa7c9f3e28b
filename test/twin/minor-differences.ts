/** The reasons for the accepted differences that the pages differences.md lack, by their `row`. */

/** Details of records and calls, which only a twin run notices. */
export const MINOR_DIFFERENCES: Readonly<Record<string, string>> = {
  '`join` of a lost node':
    'Pacemaker keeps join="member" until the fencing or the return; ours is "down" at once. The node must join again in either case, and `expected` decides on its fencing.',
  'a released shutdown lock':
    'Pacemaker keeps shutdown-lock="0", and ours deletes the attribute. Both mean that there is no lock.',
  '`#feature-set` of a joining node (2.1 only)':
    'Pacemaker can lose the attribute, and crm_mon then reports mixed versions that are not mixed.',
  'record of a stop':
    'Pacemaker keeps op-force-restart and the digests of the start before it, which describe another operation.',
  'exit reason of a failed migration': 'Pacemaker does not record it, but the administrator needs it.',
  '`record-pending=false` and `migrate_to` (2.1 only)':
    'Ours records the pending migration, as 3.0 does, because the service may be on either node.',
  'history of a migration after a join':
    'Pacemaker drops the records of a probe, stop or migrate_to before a later migrate_from. Ours stay: the scheduler uses only the latest.',
  'the history after a move of the connection':
    'Our on_node is the new holder, because the scheduler orders the records of one on_node by their calls, and others by clocks.',
  'a node that must unfence itself':
    'Pacemaker has another node coordinate it. Our history names the requesting node and client: an unfencing does not end its coordinator.',
  'several nodes are unfenced at once':
    'In Pacemaker the first result aborts the transition, and the other nodes can be unfenced twice, which changes nothing.',
  'id of a transient attribute with a colon in its name':
    'Ours has a dot for the colon, as in 2.1, so that the nodes of earlier releases find the same element.',
  'a joining node has a newer CIB than the DC':
    "Pacemaker 3.0 can probe the resources of the DC's node again. Ours does not, like 2.1: the node still has the results.",
  'election of the DC: uptime':
    'Pacemaker compares processor times when a vote arrives. Our votes have the age of the controller, so that all nodes come to the same result.',
  '`node_state` of a member':
    'Ours also has `incarnation`, the run of its pacemakerd, and on the DC `stalled_actions`, for the health.',
  '`node_state` of a remote node':
    'Ours also has the fields of docs/internals/remote-connections.md, `supports_options` and `shut_down`, and no `crm-debug-origin`.',
  '`service_states`':
    'Our DC keeps this element, because the operation history loses the begin of an outage and all failures but the last.',
  '`node_check`': 'Each of our nodes keeps the result of its check in this element, for the monitoring.',
  'record of a cancelled monitor':
    'Pacemaker keeps it, and it can make a demoted instance count as promoted. Ours is deleted: the history must not show a monitor that no longer runs.',
  'record of a reload':
    'In Pacemaker, a promoted instance without a monitor counts as unpromoted afterwards. Ours has `was-promoted`, so its followers need no restart.',
  'record of the last failure':
    'Ours has digests of its own, so a change of a reloadable parameter needs no restart after a failure either.',
  'record of a degraded resource (exit status 190 or 191)':
    'In Pacemaker it replaces the last failure. Ours is the result of the monitor, so the real failure stays visible.',
  'a demotion after the recovery from a failure':
    'In Pacemaker its record replaces that of the promotion, so the old failure restarts a healthy instance. Ours keeps that record.',
  'a monitor with an ignored failure is cancelled, as in maintenance':
    'In Pacemaker the failure counts as a running monitor, so no new one starts. Our record gets cancelled="true".',
  'parameters of a stop after a failed start':
    'Pacemaker passes those of the last good start. Ours are those of the failed one, after which the stop must clean up.',
  'parameters of a stop after a refresh':
    'Pacemaker passes the present ones, or none. Ours are those with which the service runs: the agent must stop what it has started.',
  'parameters of the demotion of a deleted primary':
    'Pacemaker passes none, so the agent fails or misses the service. Ours are those with which it runs.',
  'a stop, or the first probe, after a change of the holder':
    'Pacemaker passes the present parameters. Ours are those with which the service runs.',
  'number of a unique instance that is deleted, or above `clone-max`':
    'Our demotion and stop have CRM_meta_clone and CRM_meta_globally_unique, from which IPaddr2 and podman derive the address or the container.',
  'a changed parameter of a service that a probe has found':
    "In Pacemaker the deletion of the probe's record aborts the restart after its first action. Ours follows the stop, so the new value takes effect.",
  'a resource gets another agent':
    'Pacemaker can start it before the new agent has probed it. Ours waits, because that service may be active on another node.',
  'an active resource at a new connection':
    'Pacemaker deletes its history, so it could start a second time. Ours counts as running until it is probed.',
  'shutdown of a node with running probes':
    'Pacemaker can leave at once. Our node waits, because an active resource that a probe finds must still be stopped.',
  '`pacemakerd` ends during a shutdown of its node':
    'Pacemaker fences the node only if its history has an active resource. We do so in any case, because that history may be incomplete.',
  'a terminated transition has run an action':
    'Pacemaker waits for the next change. Our scheduler runs at once: the action may have ended the loop, and a service may be down.',
  '`crm_resource --fail`':
    'Our record has the digest of the running parameters, and counts once also for a clone: one command is one failure.',
  '`crm_resource --cleanup` of a fail count without its record':
    'Ours also deletes the history, because a later failure may have replaced the record.',
  '`crm_mon`: the state of `pacemakerd` (2.1 only)':
    'Ours is in the line Stack, as in 3.0, and not in the XML: the status can be read only while pacemakerd runs.',
  '`cibadmin`: a refused change of a running cluster':
    'Pacemaker names the operation unless --sync-call is given. Ours always prints "Call failed:", which older scripts match.',
  '`fence_history` in XML':
    'Pacemaker has `status` only after an error. Ours always has it, as older scripts expect.',
};

/** From the release before. Each needs a line in the changelog. */
export const RELEASE_DIFFERENCES: Readonly<Record<string, string>> = {
  'The warnings of an undo':
    'An undo is checked like any other change. The release before prints no warning.',
  'The option that answers a question': 'The message names `--yes`. The release before names `--force`.',
};
