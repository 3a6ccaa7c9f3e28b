/** A reporter for `node --test` that lists the skipped tests by reason, at the end of the run. */
module.exports = async function* listSkippedTests(events) {
  const titlesByReason = new Map();
  for await (const { type, data } of events) {
    if (type !== 'test:pass' || !data.skip) continue;
    const reason = data.skip === true ? 'no reason is given' : data.skip;
    titlesByReason.set(reason, [...(titlesByReason.get(reason) ?? []), data.name]);
  }
  for (const [reason, titles] of titlesByReason)
    yield `\nSkipped, because ${reason}:\n${titles.map(title => `  ${title}\n`).join('')}`;
};
