import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../../core/xml/element.ts';
import type { IpcClient, IpcHandlers } from '../libqb/ipc-service.ts';
import { SbdServices } from './sbd-services.ts';

const SYNCHRONOUS = 0x1000;

/** `sbd` as a client of the services. */
class Client implements IpcClient {
  readonly peer = { pid: 1, uid: 0, gid: 0 };
  readonly disconnect = () => assert.fail('disconnected');
  readonly responses: string[] = [];
  readonly events: string[] = [];

  respond(_request: unknown, text: string): Promise<boolean> {
    this.responses.push(text);
    return Promise.resolve(true);
  }

  sendEvent(text: string): Promise<void> {
    this.events.push(text);
    return Promise.resolve();
  }
}

function openServices() {
  const handlers = new Map<string, IpcHandlers>();
  const services = new SbdServices({
    openService: (name, handler) => {
      handlers.set(name, handler);
      return { close: () => handlers.delete(name) };
    },
    isAllowed: () => true,
    readCib: () => Promise.resolve(element('cib', { 'validate-with': 'pacemaker-4.0', 'have-quorum': 1 })),
  });
  const client = new Client();
  const request = async (service: string, text: string) => {
    handlers.get(service)?.request(client, { id: 1, form: 'multipart', wantsResponse: true, text });
    await new Promise(resolve => setImmediate(resolve));
  };
  const ping = () => request('pacemakerd', '<m crm_task="ping" crm_sys_from="sbd:pcmk" reference="r1"/>');
  return { services, handlers, client, request, ping };
}

const readState = ({ events }: Client): string | undefined =>
  /pacemakerd_state="([^"]*)"/.exec(events.pop() ?? '')?.[1];

const QUERY = `<cib_command cib_op="cib_query" cib_callid="3" cib_callopt="${SYNCHRONOUS}"/>`;

test('sbd watches the node only when it has read the CIB, and has pinged if the start is synchronized', async () => {
  for (const [needsPing, steps, expected] of [
    [true, ['ping'], false],
    [true, ['query'], false],
    [true, ['query', 'ping'], true],
    [false, ['ping'], false],
    [false, ['query'], true],
  ] as const) {
    const { services, request, ping } = openServices();
    let isWatched = false;
    void services.waitForStart({ needsPing }).then(() => {
      isWatched = true;
    });
    for (const step of steps) await (step === 'ping' ? ping() : request('cib_ro', QUERY));
    assert.equal(isWatched, expected, `${needsPing} ${steps}`);
    services.close();
  }
});

test('pacemakerd reports that it runs after the first ping of sbd', async () => {
  const { services, client, ping } = openServices();
  void services.waitForStart({ needsPing: true });
  await ping();
  assert.match(client.responses[0] ?? '', /status="112"/);
  assert.match(client.events[0] ?? '', /reference="r1"/);
  assert.equal(readState(client), 'wait_for_ping');
  await ping();
  assert.equal(readState(client), 'running');
  services.close();
});

test('pacemakerd ends when sbd has read its state and disconnected', async () => {
  const { services, handlers, client, ping } = openServices();
  let hasEnded = false;
  const end = services.waitForEnd().then(() => {
    hasEnded = true;
  });
  assert.deepEqual([...handlers.keys()], ['pacemakerd']);
  await ping();
  assert.equal(readState(client), 'shutdown_complete');
  assert.equal(hasEnded, false);
  handlers.get('pacemakerd')?.closed?.(client);
  await end;
  services.close();
});

test('the CIB needs no schema, and a change of it is reported', async () => {
  const { services, client, request } = openServices();
  await request('cib_ro', QUERY);
  assert.match(
    client.responses[0] ?? '',
    /cib_callid="3".*cib_rc="0".*validate-with="none".*have-quorum="1"/,
  );
  await request(
    'cib_ro',
    '<cib-callback cib_op="cib_notify" cib_notify_type="cib_diff_notify" cib_notify_activate="1"/>',
  );
  services.reportCibChange();
  services.reportCibChange();
  await new Promise(resolve => setTimeout(resolve, 20));
  assert.equal(client.events.length, 1);
  services.close();
});
