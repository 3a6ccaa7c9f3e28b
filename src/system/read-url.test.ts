import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { issueCertificate } from '../web/authority.ts';
import { readUrl } from './read-url.ts';

test('a server is trusted only if the host has its authority', async context => {
  const certificate = await issueCertificate(Buffer.from('secret'), ['127.0.0.1']);
  const server = createServer(certificate, (_, response) => response.end('primitive shop Dummy'));
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const file = join(createTestFolder(context), 'company.pem');
  writeFileSync(file, certificate.authority);
  // A process reads the authorities once. Without executable memory, it has no WebAssembly.
  const script = `import { readUrl } from '${import.meta.resolve('./read-url.ts')}';
    delete globalThis.WebAssembly;
    console.log(await readUrl('https://127.0.0.1:${server.address().port}/'));`;
  const read = async (env: NodeJS.ProcessEnv): Promise<string> =>
    (await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], { env })).stdout;
  assert.match(await read({ SSL_CERT_FILE: file }), /primitive shop Dummy/);
  assert.match(await read({}), /fetch failed: .*certificate/);
});

test('redirections are followed, and an error page or half a file is no input', async context => {
  const server = createPlainServer(({ url }, response) => {
    if (url === '/new') response.end('primitive shop Dummy');
    else if (url === '/old') response.writeHead(301, { location: 'new' }).end();
    else if (url === '/loop') response.writeHead(302, { location: url }).end();
    else if (url === '/half') response.write('primitive', () => response.destroy());
    else response.writeHead(404).end('primitive');
  });
  context.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const read = async (path: string): Promise<string> =>
    JSON.stringify(await readUrl(`http://127.0.0.1:${server.address().port}${path}`));
  assert.match(await read('/old'), /primitive shop Dummy/);
  assert.match(await read('/loop'), /more than 20 redirections/);
  assert.match(await read('/half'), /fetch failed/);
  assert.match(await read('/missing'), /HTTP status 404 Not Found/);
});
