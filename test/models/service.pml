/*
 * One service on three nodes: orders, records, grace periods, shutdowns and fencing. The CIB is one variable here, because
 * cib-terms checks its copies. Timers can expire at any moment, and FAULTS faults can happen at any moment. Checked:
 *
 * - The service is never active on two nodes.
 * - A node that has left in order is not fenced.
 * - When nothing can happen any more, the service runs if a working node is left.
 *
 * Each macro WITHOUT_... removes a rule of docs/internals/safety-rules.md.
 */
#define NODES 3
#define ANY(p) (p(0) || p(1) || p(2))
#define ALL(p) (p(0) && p(1) && p(2))

mtype = { off, starting, up, unknown, stopped, none, ordered, recorded, running, member, down };

/* The hosts. `starting`: the agent has handed the start to another process. */
mtype service[NODES] = off;
bool hasPower[NODES] = true;
bool hasDaemon[NODES] = true;
/* The node cannot complete a join, for good: its executor cannot start, or its pacemakerd crashes in a loop. */
bool isBroken[NODES];
bool isInterrupted[NODES];
bool hasLeftInOrder[NODES];
byte incarnation[NODES];
mtype order[NODES] = none;

/* The CIB. The history `up` includes a pending start. */
mtype history[NODES] = stopped;
mtype expected[NODES] = member;
bool isOnline[NODES] = true;
bool wantsShutdown[NODES];
byte joinedIncarnation[NODES];

/* The DC and the fencer. */
bool isJoined[NODES] = true;
bool isAwaited[NODES];
mtype fencing[NODES] = none;
byte fencedIncarnation[NODES];

byte faults = FAULTS;
/* The nodes are equal, so it is enough that faults reach them in the order of their numbers. */
byte failedNodes;
hidden byte i;

#define works(n) (hasDaemon[n] && !isBroken[n])
#define obeys(n) (isJoined[n] && isOnline[n] && works(n))
#define awaited(n) isAwaited[n]
#define isActive(n) (service[n] == up)
/* The scheduler's rule: it does not fence a node with the attribute `shutdown`, unless its history is active. */
#define isUnclean(n) (!isOnline[n] && expected[n] != down && (!wantsShutdown[n] || history[n] == up))
#define isFree(n) (isOnline[n] -> history[n] == stopped : !isUnclean(n))
#define isUsed(n, number) (joinedIncarnation[n] == number || fencing[n] != none && fencedIncarnation[n] == number)
#define mayFail(n) (faults > 0 && n <= failedNodes)
#define canRun(n) (works(n) && !wantsShutdown[n])

inline fail(n) {
  faults--;
  failedNodes = (faults == 0 -> 0 : (n == failedNodes -> n + 1 : failedNodes))
}

inline startDaemon(n) {
  hasDaemon[n] = true;
  /* Any number that is not in use. */
  incarnation[n] = (isUsed(n, 0) -> (isUsed(n, 1) -> 2 : 1) : 0)
}

inline endDaemon(n) {
  hasDaemon[n] = false;
  incarnation[n] = 0;
  isJoined[n] = false;
  if :: order[n] != running -> order[n] = none :: else fi;
#ifndef WITHOUT_END_OF_SHUTDOWN_REQUEST
  wantsShutdown[n] = false;
#endif
}

inline endHost(n) {
  endDaemon(n);
  hasPower[n] = false;
  service[n] = off;
  order[n] = none;
  isInterrupted[n] = false;
  wantsShutdown[n] = false;
}

inline endExecutor(n) {
#ifndef WITHOUT_STOP_AFTER_INTERRUPTION
  isInterrupted[n] = isInterrupted[n] || order[n] == running;
#endif
  order[n] = none;
  isJoined[n] = false;
}

inline endTerm() {
  isAwaited[i] = false;
#ifndef WITHOUT_VOID_ORDERS
  if :: order[i] == ordered -> order[i] = none :: else fi
#endif
}

inline restartDaemon() {
  if :: hasDaemon[i] -> endDaemon(i); startDaemon(i) :: else fi;
  isAwaited[i] = false;
#ifdef WITHOUT_SAVED_STATUS
  expected[i] = unknown;
#endif
  history[i] = unknown
}

active [NODES] proctype node() {
  byte n = _pid;
end:
  do
  /* The DC orders a start when every node is known to be free of the service. */
  :: d_step { ALL(isFree) && !ANY(awaited) && obeys(n) && !wantsShutdown[n] && order[n] == none ->
       order[n] = ordered; isAwaited[n] = true }
#ifdef WITHOUT_WRITE_AHEAD
  :: d_step { order[n] == ordered && works(n) -> order[n] = running; service[n] = starting }
  :: d_step { order[n] == running && obeys(n) && history[n] == stopped -> history[n] = up }
#else
  :: d_step { order[n] == ordered && works(n) -> order[n] = recorded; history[n] = up }
  :: d_step { order[n] == recorded && works(n) -> order[n] = running; service[n] = starting }
#endif
  :: d_step { service[n] == starting -> service[n] = up; assert(isActive(0) + isActive(1) + isActive(2) == 1) }
  :: d_step { order[n] == running && service[n] != starting && obeys(n) ->
       order[n] = none; history[n] = up; isAwaited[n] = false }
  /* The DC stops waiting for a node that has restarted or does not answer. */
  :: d_step { isAwaited[n] && (order[n] == none || !isJoined[n]) && order[n] != ordered -> isAwaited[n] = false }

  /* A probe waits for the running action. */
  :: d_step { history[n] == unknown && obeys(n) && order[n] == none ->
       history[n] = (service[n] == up || isInterrupted[n] -> up : stopped) }
  /* A stop: for a shutdown, or after a failed monitor or probe. */
  :: d_step { history[n] == up && obeys(n) && order[n] == none &&
       (wantsShutdown[n] || service[n] != up || isInterrupted[n]) ->
       service[n] = off; isInterrupted[n] = false; history[n] = stopped }
  :: d_step { wantsShutdown[n] && history[n] == stopped && obeys(n) && order[n] == none && !isAwaited[n] ->
       endDaemon(n); wantsShutdown[n] = false; expected[n] = down; isOnline[n] = false; hasLeftInOrder[n] = true }

  /* The init system may start pacemakerd again, which joins with the history that its executor shows. */
  :: d_step { hasPower[n] && !hasDaemon[n] && !hasLeftInOrder[n] -> startDaemon(n) }
  :: d_step { works(n) && !isJoined[n] ->
       isJoined[n] = true; isOnline[n] = true; expected[n] = member; joinedIncarnation[n] = incarnation[n];
       history[n] = (order[n] == running -> up : unknown) }
  :: d_step { !hasPower[n] && fencing[n] != ordered -> hasPower[n] = true; hasLeftInOrder[n] = false }

  /* The grace period ends, or the host is lost. */
  :: d_step { isOnline[n] && !hasDaemon[n] -> isOnline[n] = false }
#ifndef WITHOUT_JOIN_LIMIT
  :: d_step { isOnline[n] && !isJoined[n] && isBroken[n] -> isOnline[n] = false }
#endif

  /* A fencing: the request, the effect of the agent, and its result, which can be late. */
  :: d_step { isUnclean(n) && fencing[n] == none ->
       assert(!hasLeftInOrder[n]); fencing[n] = ordered; fencedIncarnation[n] = joinedIncarnation[n] }
  :: d_step { fencing[n] == ordered -> endHost(n); fencing[n] = running }
  :: d_step { fencing[n] == running ->
       fencing[n] = none;
       if
#ifndef WITHOUT_INCARNATIONS
       :: fencedIncarnation[n] != joinedIncarnation[n]
#endif
       :: else -> expected[n] = down; isOnline[n] = false; isJoined[n] = false; history[n] = unknown; isAwaited[n] = false
       fi;
       fencedIncarnation[n] = 0 }

  /* Faults, and acts of an administrator. */
  :: d_step { mayFail(n) && hasDaemon[n] -> fail(n); endDaemon(n) }
  :: d_step { mayFail(n) && hasPower[n] -> fail(n); endHost(n) }
  :: d_step { mayFail(n) && works(n) -> fail(n); endExecutor(n) }
  :: d_step { mayFail(n) && works(n) -> fail(n); endExecutor(n); isBroken[n] = true }
  :: d_step { mayFail(n) && service[n] == up -> fail(n); service[n] = off }
  :: d_step { mayFail(n) && obeys(n) && !wantsShutdown[n] -> fail(n); wantsShutdown[n] = true }
  :: d_step { mayFail(n) && obeys(n) && order[n] != recorded -> fail(n); history[n] = unknown }
  :: d_step { mayFail(n) && obeys(n) -> fail(n); wantsShutdown[n] = true; endDaemon(n) }
  od
}

active proctype cluster() {
end:
  do
  :: d_step { faults > 0 -> faults--; for (i : 0 .. NODES - 1) { endTerm() }; skip }
  :: d_step { faults > 0 -> faults--; for (i : 0 .. NODES - 1) { restartDaemon() }; skip }
  :: d_step { faults = 0; failedNodes = 0 }; break
  od;
  timeout -> assert(ANY(isActive) || !ANY(canRun))
}
