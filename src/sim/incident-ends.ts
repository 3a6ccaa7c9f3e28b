/** In a repaired and settled cluster, no incident waits for work or for a running node, and a new fault begins a new incident. */
import { instant } from '../core/base/time.ts';
import type { ClusterEvent } from '../core/events/event.ts';
import { listRecordedIncidents } from '../core/events/incidents.ts';
import { describeCause, findLosses } from '../core/events/trouble.ts';
import type { World } from './world/world.ts';

/** A request without an effect is followed by no event, and takes in the faults of the next 30 s. */
const NEXT_FAULT_MS = 31_000;

export function findIncidentProblems(world: World): readonly string[] {
  const [events = []] = world.nodes.flatMap(({ supervisor }) =>
    supervisor ? [supervisor.process.state.recorder.record.events] : [],
  );
  const fault = createNextFault(events);
  const incidents = listRecordedIncidents([...events, fault]);
  if (incidents.at(-1)?.events[0] !== fault) return ['the last incident would take in a new fault'];
  const isRunning = (name: string): boolean => world.findNode(name)?.supervisor !== undefined;
  return incidents.slice(0, -1).flatMap(incident => {
    const awaited = incident.isComplete
      ? findLosses(incident, events).nodes.filter(isRunning)
      : ['the end of its work'];
    return awaited.map(name => `the incident "${describeCause(incident)}" waits for ${name}`);
  });
}

const createNextFault = (events: readonly ClusterEvent[]): ClusterEvent => ({
  id: 'next',
  order: (events.at(-1)?.order ?? 0) + 1,
  time: instant(Math.max(0, ...events.map(({ time }) => time)) + NEXT_FAULT_MS),
  author: '',
  ...{ kind: 'result', resource: '', operation: 'monitor', node: '', outcome: 'failed' },
  ...{ executionStatus: 0, exitStatus: 7, durationMs: 0 },
});
