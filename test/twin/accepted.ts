/** The differences from Pacemaker that most scenarios show. A file in `scenarios/` exports those of its topic. */
import type { AcceptedDifference } from './scenario.ts';

export const ACCEPTED: readonly AcceptedDifference[] = [
  {
    row: 'environment of agents',
    fact: /^call .* (?:HA_RSCTMP|HA_SBIN_DIR|PWD)$/,
    pacemaker: /^\(absent\)$/,
  },
  { row: 'environment of agents', fact: /^call .* PATH$/, ours: /^\/usr\/lib\/pacemaker-ts\/bin:/ },
  { row: 'environment of agents', fact: /^call .* HA_LOGFILE$/, pacemaker: /^\(absent\)$/ },
  { row: 'environment of agents', fact: /^call .* NOTIFY_SOCKET$/, ours: /^\(absent\)$/ },
  {
    row: 'environment of agents',
    fact: /^call \S+ \S+ (?:on|off|reboot|status|list|validate-all|monitor=|resource|node|fencing|attribute).* OCF_OUTPUT_FORMAT$/,
    ours: /^\(absent\)$/,
  },
  {
    row: '`node_state` of a member',
    fact: /node_state\[\w+\] (?:incarnation|features)$/,
    pacemaker: /^\(absent\)$/,
  },
];
