/**
 * A reporter for `node --test` that lists the skipped tests by reason, at the end of the run.
 * If SKIPPED_TESTS names a file, it appends them there for scripts/run-skipped-tests.ts.
 */
const { appendFileSync } = require('node:fs');
const { relative } = require('node:path');

module.exports = async function* listSkippedTests(events) {
  const titlesByReason = new Map();
  let outermost;
  for await (const { type, data } of events) {
    if (type === 'test:start' && data.nesting === 0) outermost = data;
    if (type !== 'test:pass' || !data.skip) continue;
    const reason = data.skip === true ? 'no reason is given' : data.skip;
    titlesByReason.set(reason, [...(titlesByReason.get(reason) ?? []), data.name]);
    if (process.env.SKIPPED_TESTS === undefined) continue;
    const entry = { file: relative('.', outermost.file), title: outermost.name };
    appendFileSync(process.env.SKIPPED_TESTS, `${JSON.stringify(entry)}\n`);
  }
  for (const [reason, titles] of titlesByReason)
    yield `\nSkipped, because ${reason}:\n${titles.map(title => `  ${title}\n`).join('')}`;
};
