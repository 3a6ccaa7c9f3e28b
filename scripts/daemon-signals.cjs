/**
 * The signals that must not end a daemon. `bin/launch` loads this file before the program, because Node.js resets the
 * signals that it inherits as ignored. Node.js itself ignores SIGPIPE, and `bin/launch` keeps SIGUSR1 blocked.
 */
const { isatty } = require('node:tty');

// Pacemaker's manual has these for its blackbox.
for (const signal of ['SIGUSR2', 'SIGTRAP']) process.on(signal, () => {});
// Rules of logrotate send SIGHUP, and systemd counts an end by it as clean. A daemon in a terminal still ends with that.
if (![0, 1, 2].some(isatty)) process.on('SIGHUP', () => {});
