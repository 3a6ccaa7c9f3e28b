/** Processor time that a function needs, in milliseconds. On a busy machine it takes longer. */
export function measureProcessorTime(run: () => void): number {
  const start = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1000;
}
