import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import koffi from 'koffi';
import { type IpcHandlers, IpcService } from './ipc-service.ts';

function isInstalled(library: string): boolean {
  try {
    koffi.load(library).unload();
    return true;
  } catch {
    return false;
  }
}

/** A client that uses libqb like Pacemaker's libraries. It prints the sizes and texts of one response and one event. */
const CLIENT = `
const koffi = require('koffi');
const qb = koffi.load('libqb.so.100');
const bzip2 = koffi.load('libbz2.so.1.0');
const connect = qb.func('void *qb_ipcc_connect(const char *name, size_t size)');
const send = qb.func('int64_t qb_ipcc_send(void *connection, const uint8_t *data, size_t size)');
const receive = qb.func('int64_t qb_ipcc_recv(void *connection, uint8_t *data, size_t size, int timeout)');
const receiveEvent = qb.func('int64_t qb_ipcc_event_recv(void *connection, uint8_t *data, size_t size, int timeout)');
const unzip = bzip2.func('int BZ2_bzBuffToBuffDecompress(uint8_t *to, _Inout_ uint32_t *size, const uint8_t *from, uint32_t length, int small, int verbosity)');
const connection = connect(process.argv[1], 1024);
if (connection === null) { console.log('refused'); process.exit(); }
const text = Buffer.from(process.argv[2] + '\\0');
const request = Buffer.alloc(40 + text.length);
request.writeInt32LE(7, 0); request.writeInt32LE(request.length, 8); request.writeUInt32LE(text.length, 24);
request.writeUInt32LE(0x200, 32); request.writeUInt8(1, 36); text.copy(request, 40);
send(connection, request, request.length);
const read = from => {
  const data = Buffer.alloc(1024 * 1024);
  const size = Number(from(connection, data, data.length, 5000));
  if (size <= 0) return 'nothing';
  const length = data.readUInt32LE(24), zipped = data.readUInt32LE(28);
  let body = data.subarray(40, size);
  if (zipped > 0) { const to = Buffer.alloc(length); unzip(to, [length], body, zipped, 0, 0); body = to; }
  return [data.readInt32LE(0), zipped > 0, length - 1, body.toString('utf8', 0, Math.min(20, length - 1))].join(' ');
};
console.log(read(receive));
console.log(read(receiveEvent));
`;

/** The same with the header of Pacemaker 3.0.1. It prints the number of parts, too. */
const MULTIPART_CLIENT = `${CLIENT.slice(0, CLIENT.indexOf('request.writeUInt32LE(0x200'))}
request.writeUInt32LE(0x200, 28); request.writeUInt8(1, 32); text.copy(request, 40);
send(connection, request, request.length);
const read = from => {
  const parts = [];
  for (;;) {
    const data = Buffer.alloc(128 * 1024);
    const size = Number(from(connection, data, data.length, 5000));
    if (size !== 40 + data.readUInt32LE(24) || data[32] !== 1 || data.readUInt16LE(34) !== parts.length) return 'damaged';
    parts.push(data.subarray(40, size - 1));
    const flags = data.readUInt32LE(28), whole = Buffer.concat(parts).toString();
    if (!(flags & 1 << 19) || flags & 1 << 20) return [data.readInt32LE(0), parts.length, whole.length, whole.slice(-8)].join(' ');
  }
};
console.log(read(receive));
console.log(read(receiveEvent));
`;

async function exchange(
  request: string,
  handlers: Partial<IpcHandlers> & Pick<IpcHandlers, 'request'>,
  client = CLIENT,
): Promise<string[]> {
  const name = `test-${process.pid}-${request}`;
  const service = new IpcService(name, { isAllowed: () => true, ...handlers });
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', client, name, request]);
  service.close();
  return stdout.trim().split('\n');
}

const skip = !['libqb.so.100', 'libbz2.so.1.0'].every(isInstalled) && 'libqb or libbz2 is not installed';

test('a client gets its response and an event', { skip }, async () => {
  const requests: string[] = [];
  const lines = await exchange('hello', {
    request: (client, message) => {
      requests.push(`${message.id} ${message.wantsResponse} ${message.text}`);
      void client.respond(message, '<ack/>');
      void client.sendEvent('<event/>');
    },
  });
  assert.deepEqual(requests, ['7 true hello']);
  assert.deepEqual(lines, ['7 false 6 <ack/>', '1 false 8 <event/>']);
});

test('a text that exceeds the buffer is compressed', { skip }, async () => {
  const lines = await exchange('long', {
    request: (client, message) => {
      void client.respond(message, `<long>${'x'.repeat(3_000_000)}`);
      void client.sendEvent('<event/>');
    },
  });
  assert.equal(lines[0], '7 true 3000006 <long>xxxxxxxxxxxxxx');
});

test('a client of Pacemaker 3.0.1 gets its header, and a long text in parts', { skip }, async () => {
  const request: IpcHandlers['request'] = (client, message) => {
    void client.respond(message, `${'ä'.repeat(1_000_000)}${message.text}${message.wantsResponse}`);
    void client.sendEvent('<event/>');
  };
  assert.deepEqual(await exchange('part', { request }, MULTIPART_CLIENT), [
    '7 16 1000008 parttrue',
    '1 1 8 <event/>',
  ]);
});

test('a client without permission is refused', { skip }, async () => {
  assert.deepEqual(await exchange('refused', { isAllowed: () => false, request: () => undefined }), [
    'refused',
  ]);
});
