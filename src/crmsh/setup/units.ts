/** Scripts for the units of a node. */
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { SKIP_DELAY_SCRIPT } from '../sbd/start-delay.ts';

const HAS_DEVICE = `grep -Eqs '^[[:space:]]*device[[:space:]]*[{]' ${COROSYNC_CONF}`;

/** The client of the quorum device stops with Corosync, but does not start with it. The services need not wait for its repair. */
export const START_SCRIPT = `${SKIP_DELAY_SCRIPT}
systemctl start corosync || exit
! ${HAS_DEVICE} || systemctl start corosync-qdevice || :
systemctl start corosync pacemaker`;
