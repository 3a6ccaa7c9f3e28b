/** The shell reads the same text in the same way from `load`, from a script and from a pipe. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { createBench } from '../../test/support/data/shell-fixture.ts';
import { runPipe, runScript } from './shell/interactive.ts';

const WAYS = ['load', 'script', 'pipe'] as const;

/** Returns the configuration on one line, without the monitor that a command adds, or the errors. */
async function read(context: TestContext, way: string, content: string | Buffer): Promise<string> {
  const { file, crm, createShell, takeErrors, takeOutput } = createBench(context);
  const bytes = Buffer.from(content);
  writeFileSync(`${file}.crm`, bytes);
  const shell = createShell();
  shell.session.options.checkFrequency = 'never';
  await shell.executeLine('configure');
  async function* splitIntoChunks() {
    for (let i = 0; i < bytes.length; i += 5) yield bytes.subarray(i, i + 5);
  }
  const ok =
    way === 'load'
      ? (await shell.executeLine(`load update ${file}.crm`)) && (await shell.leaveAllLevels())
      : await (way === 'script' ? runScript(shell, `${file}.crm`) : runPipe(shell, splitIntoChunks()));
  if (!ok) return takeErrors().replaceAll(`${file}.crm`, 'FILE');
  await crm('configure', 'show');
  return takeOutput().replaceAll(' \\\n\t', ' ').replace(' op monitor interval=10s', '').trim();
}

const WEB = 'primitive web ocf:pacemaker:Dummy';

const CONTINUED: Readonly<Record<string, string>> = {
  [`${WEB} params fake="a;\\\n   b"`]: `${WEB} params fake="a;b"`,
  [`${WEB} params fake='a \\\n   #b'`]: `${WEB} params fake="a #b"`,
  [`${WEB} params fake=/srv/\\\nop`]: `${WEB} params fake="/srv/op"`,
  [`${WEB} params fake=/srv/\\\n  data`]: `${WEB} params fake="/srv/data"`,
  [`${WEB} params fake=rw,\\\n  uid=1`]: `${WEB} params fake="rw,uid=1"`,
  [`${WEB}\\\n  params fake=1\\\n  state=2\\\nmeta a="b"\\\nc=d`]: `${WEB} params fake=1 state=2 meta a=b c=d`,
  'primi\\\r\ntive web ocf:pacemaker:\\ \r\n  Dummy \\': WEB,
  [`${WEB}\nlocation l web rule 1: \\\n  #uname eq n`]: `${WEB}\nlocation l web rule 1: #uname eq n`,
};

for (const way of WAYS) {
  test(`${way}: a backslash continues a line inside quotes and words`, async context => {
    for (const [text, expected] of Object.entries(CONTINUED))
      assert.equal(await read(context, way, text), expected, text);
  });

  test(`${way}: a text can have a byte order mark, be UTF-16 or be compressed`, async context => {
    const text = `${WEB} params fake="Büro 😀"`;
    for (const content of [
      text,
      `\ufeff${text}\r\n`,
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      gzipSync(text),
    ])
      assert.equal(await read(context, way, content), text);
  });

  test(`${way}: an invalid byte, UTF-16 without its mark and a control character are refused`, async context => {
    assert.match(
      await read(context, way, Buffer.from(`\n${WEB} params fake=Büro`, 'latin1')),
      /not valid UTF-8/,
    );
    assert.match(await read(context, way, Buffer.from(WEB, 'utf16le')), /UTF-16 without a byte order mark/);
    assert.match(
      await read(context, way, `\n${WEB} params fake=\x1b[0m`),
      /(FILE:|line )2: .*control character/,
    );
  });
}

test('a comment with dashes stays a comment, and is shown as it was written', async context => {
  for (const comment of ['# ---- web ----', '# web -', '# --><meta_attributes id="m"/><!--'])
    assert.equal(await read(context, 'load', `${comment}\n${WEB}`), `${comment}\n${WEB}`);
});

test('a name or a value that XML cannot store is refused', async context => {
  const { file, crm, takeErrors } = createBench(context);
  assert.ok(await crm('configure', ...`${WEB} op monitor interval=10s`.split(' ')));
  const before = readFileSync(file, 'utf8');
  assert.equal(await crm('configure', 'set', 'web.monitor.a b', '1'), false);
  assert.equal(await crm('resource', 'param', 'web', 'set', 'fake', '\x1b'), false);
  assert.match(takeErrors(), /control character/);
  assert.equal(readFileSync(file, 'utf8'), before);
});

test('an empty file does not replace the configuration', async context => {
  const { file, crm, takeErrors } = createBench(context);
  assert.ok(await crm('configure', ...WEB.split(' ')));
  writeFileSync(`${file}.crm`, '');
  assert.equal(await crm('configure', 'load', 'replace', `${file}.crm`), false);
  assert.match(takeErrors(), /is empty/);
  assert.match(readFileSync(file, 'utf8'), /id="web"/);
});
