/** A reporter for `node --test` that writes each result as a line of JSON, for jobs.ts. */
const { relative } = require('node:path');
const { inspect } = require('node:util');

module.exports = async function* reportResults(events) {
  let outermost;
  for await (const { type, data } of events) {
    if (type === 'test:start' && data.nesting === 0) outermost = data;
    if (type === 'test:diagnostic' && data.file !== undefined)
      yield `${JSON.stringify({ note: data.message })}\n`;
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    const { error } = data.details;
    const result = {
      file: relative('.', outermost.file ?? '.'),
      outerTitle: outermost.name,
      title: data.name,
      durationMs: data.nesting === 0 ? data.details.duration_ms : undefined,
      skip: data.skip === true ? 'no reason is given' : data.skip || undefined,
      error: error && inspect(error.cause ?? error, { depth: 4 }),
    };
    yield `${JSON.stringify(result)}\n`;
  }
};
