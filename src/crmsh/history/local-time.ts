import type { Instant } from '../../core/base/time.ts';
import { formatTime } from '../../core/report/status/operation-text.ts';
import { localTimeZone } from '../../system/clock.ts';

/** `Thu Dec 17 13:05:00 2026`, in local time like the logs. */
export const formatLocalTime = (time: Instant): string => formatTime(time, localTimeZone);
