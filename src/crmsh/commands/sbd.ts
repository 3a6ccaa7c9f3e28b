import type { Level } from '../session/command.ts';
import { changeDisks, changeSbd, configureSetup, purgeSbd } from '../setup/sbd/changes.ts';
import { CONFIGURATION_PARTS, printSbdConfiguration, printSbdStatus } from '../setup/sbd/status.ts';

const RESTART =
  'A change restarts the cluster on all nodes. Meanwhile it is in maintenance mode, and the services continue.';

const SETTINGS = ['watchdog', 'msgwait', 'allocate', 'loop', 'crashdump-watchdog'].map(
  name => `${name}-timeout=`,
);

export const SBD_LEVEL: Level = {
  name: 'sbd',
  commands: {
    status: {
      usage: '',
      summary: 'show sbd, the watchdog and the disks of each node',
      hasPlan: false,
      disturbsProcedures: false,
      run: session => printSbdStatus(session),
    },
    configure: {
      usage: 'show [disk_metadata|sysconfig|property] | NAME=VALUE …',
      summary: 'show or change the timeouts, the watchdog and the start delay',
      hasPlan: false,
      disturbsProcedures: true,
      help: `watchdog-device=DEVICE              a device, or the name of a driver
watchdog-timeout=SECONDS            an unhealthy node is reset after this time
msgwait-timeout=SECONDS             with disks: a node counts as fenced this long after its message
                                    (default: twice the watchdog timeout)
allocate-timeout=, loop-timeout=    with disks: time to reserve a slot, and between two reads
crashdump-watchdog-timeout=SECONDS  a node writes a crash dump with kdump instead of restarting, within this time
delay-start=SECONDS|auto|yes|no     SBD_DELAY_START: after a boot, a node waits before it joins. auto: as long as a fencing
                                    takes; yes: msgwait, or twice the watchdog timeout. This alone needs no restart.

The timeouts of the cluster are adjusted. ${RESTART}`,
      run: (session, { words: [, ...words] }) => {
        if (words.length === 0) return session.error('usage: configure show, or configure NAME=VALUE …');
        if (words[0] === 'show') return printSbdConfiguration(session, words.slice(1));
        return changeSbd(session, setup => configureSetup(setup, words));
      },
      complete: (_, words) =>
        words[1] === 'show' ? CONFIGURATION_PARTS : ['show', ...SETTINGS, 'watchdog-device=', 'delay-start='],
    },
    device: {
      usage: 'add|remove DISK …',
      summary: 'add or remove disks',
      hasPlan: false,
      disturbsProcedures: true,
      help: `sbd uses up to three disks. All data on a new disk will be lost. ${RESTART}`,
      run: (session, { words: [, action, ...words] }) => {
        const paths = words.flatMap(word => word.split(';')).filter(path => path !== '');
        if ((action !== 'add' && action !== 'remove') || paths.length === 0)
          return session.error('usage: device add|remove DISK …');
        return changeSbd(session, (setup, options) => changeDisks(setup, action, paths, options));
      },
      complete: (_, words) => (words.length > 1 ? [] : ['add', 'remove']),
    },
    purge: {
      usage: '[crashdump]',
      summary: 'stop using sbd, or only its crash dumps',
      hasPlan: false,
      disturbsProcedures: true,
      help: `Disables sbd, renames its settings to sbd.bak, and deletes its fence device. The cluster needs another fence device
first. ${RESTART}`,
      run: (session, { words: [, ...words] }) => {
        if (words.length === 0) return purgeSbd(session);
        if (words.join() !== 'crashdump') return session.error('usage: purge [crashdump]');
        return changeSbd(session, setup => ({ ...setup, crashdumpTimeout: 0 }));
      },
      complete: () => ['crashdump'],
    },
  },
};
