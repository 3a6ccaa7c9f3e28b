/** The state of `pacemakerd`, as `crm_mon` and `crmadmin` print it. */
import { attribute, type XmlElement } from '../../xml/element.ts';

export const DAEMON_STATES = {
  running: 'Pacemaker is running',
  shutting_down: 'Pacemaker daemons are shutting down',
} as const;

export type DaemonState = keyof typeof DAEMON_STATES;

/** Reads the controller's description of itself. */
export const readDaemonState = (reply: XmlElement | undefined): DaemonState =>
  reply !== undefined && attribute(reply, 'shutting-down') === 'true' ? 'shutting_down' : 'running';
