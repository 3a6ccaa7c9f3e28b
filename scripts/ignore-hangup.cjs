/** For a tool that `nohup` has started: see `bin/launch`. */
process.on('SIGHUP', () => {});
