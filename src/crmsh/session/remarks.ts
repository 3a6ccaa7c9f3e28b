/** Lines that are collected first, because checks that run side by side must print in a fixed order. */
import type { Session } from './session.ts';

export interface Remark {
  readonly level: 'warn' | 'info';
  readonly text: string;
}

export function printRemarks(session: Session, remarks: readonly Remark[]): void {
  for (const { level, text } of remarks) session[level](text);
}
