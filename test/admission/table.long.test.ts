/** The table of harms and commands. Each cell refuses with the same sentence and changes nothing, or cannot reach the harm. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GENERAL, PROCEDURES, WITH_TOKEN } from './columns.ts';
import { HARMS } from './harms.ts';
import { createSite } from './site.ts';

function listCells({ added, deleted, lines = {}, except = [] }) {
  const isInConfiguration = added !== undefined || deleted !== undefined;
  const general = Object.entries({ ...GENERAL, '--token': WITH_TOKEN }).filter(
    ([name]) => !except.includes(name),
  );
  return [...(isInConfiguration ? general : []), ...Object.entries(lines)];
}

async function assertRefused(site, line, sentence) {
  const before = site.readConfiguration();
  const { ok, text } = await site.run(line);

  assert.equal(ok, false, text);
  assert.match(text, sentence);
  assert.equal(site.readConfiguration(), before);
}

for (const [cause, harm] of Object.entries(HARMS))
  test(cause, async context => {
    const site = await createSite(context, harm);
    const cells = listCells(harm);
    assert.ok(cells.length > 0);

    for (const [column, line] of cells)
      await context.test(column, () => assertRefused(site, line, harm.sentence));
  });

test('no procedure begins without quorum', async context => {
  const site = await createSite(context, HARMS['no-quorum']);
  for (const [column, line] of Object.entries(PROCEDURES))
    await context.test(column, () => assertRefused(site, line, /offline|lost|quorum|votes/));
});
