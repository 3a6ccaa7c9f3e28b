# The name of each cluster's job must begin with "pacemaker".
groups:
  - name: pacemaker
    rules:
      # No host of the cluster has a pacemakerd that answers.
      - alert: PacemakerClusterDown
        expr: max without (instance) (up{job=~"pacemaker.*"}) unless max without (instance) (pacemaker_up) == 1
        for: 2m
      # The host is off or out of reach, or its pacemaker-web does not run.
      - alert: PacemakerHostUnreachable
        expr: up{job=~"pacemaker.*"} == 0
        for: 2m
      # Without such a job, the two rules above can never fire.
      - alert: PacemakerNotMonitored
        expr: absent(up{job=~"pacemaker.*"})
        for: 5m
      # The host answers, but its pacemakerd is stopped or hangs.
      - alert: PacemakerDown
        expr: pacemaker_up == 0
        for: 2m
      - alert: PacemakerWithoutQuorum
        expr: pacemaker_quorate == 0
        for: 1m
      - alert: PacemakerNotWell
        expr: pacemaker_healthy == 0
        for: 5m
      - alert: PacemakerResourceDown
        expr: max without (instance) (pacemaker_resource_down) == 1
        for: 2m
      # The resource runs, but its check-url has failed three times in a row.
      - alert: PacemakerResourceNotServing
        expr: min without (instance) (pacemaker_resource_serving) == 0
        for: 1m
      - alert: PacemakerResourceNotChecked
        expr: max without (instance) (pacemaker_problem{kind="not-checked"}) == 1
        for: 1h
      - alert: PacemakerNodeNotFenced
        expr: max without (instance) (pacemaker_node_state{state="lost"}) == 1
        for: 3m
      - alert: PacemakerSinglePointOfFailure
        expr: max without (instance) (pacemaker_problem{kind="no-failover",severity!="note"}) == 1
        for: 1h
      # Each other warning of "crm_mon -s".
      - alert: PacemakerWeakness
        expr: max without (instance) (pacemaker_warning{severity="attention",kind!~"no-failover|node-offline"}) == 1
        for: 5m
      - alert: PacemakerFencingDisabled
        expr: max without (instance) (pacemaker_problem{kind="fencing-disabled"}) == 1
        for: 5m
