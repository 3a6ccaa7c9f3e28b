/**
 * The score of a move is infinite, and that of a watch is not. So an address that was moved to node2 would stay there when node2 loses
 * its cable. The constraint of the move therefore holds only while the watches of the service pass on that node.
 */

import { createMoveConstraint } from '../../core/cib/move-constraint.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { findWholeService } from '../../core/health/whole-service.ts';
import { formatPreferId } from '../../core/model/command-ids.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readMove } from '../base/intents.ts';
import { isPreferringWatch, listWatches } from '../base/watches.ts';
import { replaceLocations } from './holds.ts';

/** The node attributes by which watches steer any part of the service of this resource. */
export function listWatchedAttributes(input: ScheduleInput, resource: string): readonly string[] {
  const status = readClusterStatus(input);
  const tops = findWholeService(status, resource).map(({ id }) => id);
  const watches = listWatches(status).filter(
    watch => isPreferringWatch(watch) && tops.includes(watch.service),
  );
  return [...new Set(watches.flatMap(({ attributes }) => attributes))];
}

/** Adds the conditions to the constraint that has moved the resource. Without that constraint or a watch, returns the same CIB. */
export function yieldMoveToWatches(input: ScheduleInput, resource: string): XmlElement {
  const { cib } = input;
  const move = readMove(listObjects(cib).find(({ id }) => id === formatPreferId(resource)));
  const watched = move === undefined ? [] : listWatchedAttributes(input, resource);
  if (move === undefined || watched.length === 0) return cib;
  return replaceLocations(cib, () => false, [createMoveConstraint({ ...move, watched })]);
}
