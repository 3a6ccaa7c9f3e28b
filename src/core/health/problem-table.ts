/**
 * Each kind of problem: its finders, its description, and whether it warns and alerts. The status, `crm_mon -s`, the metrics, the page,
 * the alerts and docs/reference/problems.md follow from these rows. Problems of one severity are listed in this order.
 */

import { OUTAGE_KINDS } from './outage-kinds.ts';
import type { ProblemRow } from './problem-row.ts';
import { SETTING_KINDS } from './setting-kinds.ts';
import { WEAKNESS_KINDS } from './weakness-kinds.ts';

const ROWS = { ...OUTAGE_KINDS, ...WEAKNESS_KINDS, ...SETTING_KINDS };

export type ProblemKind = keyof typeof ROWS;

/** A row that lacks a column does not compile here. */
export const PROBLEM_TABLE: Readonly<Record<ProblemKind, ProblemRow>> = ROWS;

export const PROBLEM_KINDS = Object.keys(ROWS) as readonly ProblemKind[];
