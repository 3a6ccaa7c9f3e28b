groups:
  - name: pacemaker
    rules:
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
      - alert: PacemakerNodeNotFenced
        expr: max without (instance) (pacemaker_node_state{state="lost"}) == 1
        for: 3m
      - alert: PacemakerSinglePointOfFailure
        expr: max without (instance) (pacemaker_single_point_of_failure) == 1
        for: 1h
      - alert: PacemakerWeakness
        expr: max without (instance) (pacemaker_problem{kind=~"replica-not-ready|missing-vote|unfinished-procedure"}) == 1
        for: 5m
