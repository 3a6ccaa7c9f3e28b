import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCheckMistake, parseCheckUrl } from './url-check.ts';

test('a URL is split into scheme, host, port and path', () => {
  for (const [url, scheme, host, isAddress, port, path] of [
    ['http://127.0.0.1:8080/health?deep=1#top', 'http', '127.0.0.1', true, 8080, '/health?deep=1'],
    ['HTTPS://shop.example', 'https', 'shop.example', false, 443, '/'],
    ['http://localhost?a=b', 'http', 'localhost', false, 80, '/?a=b'],
    ['http://[::1]:81/', 'http', '::1', true, 81, '/'],
    ['tcp://[fd00:0:0:0:0:0:0:1]:5432', 'tcp', 'fd00:0:0:0:0:0:0:1', true, 5432, ''],
  ] as const) {
    assert.deepEqual(parseCheckUrl(url), { scheme, host, isAddress, port, path });
    assert.equal(findCheckMistake('check-url', url), undefined);
  }
});

test('a wrong URL is refused with its reason', () => {
  for (const [url, reason] of [
    ['', /must begin with http/],
    ['127.0.0.1:8080/', /must begin with http/],
    ['ftp://localhost/', /must begin with http/],
    ['http:///health', /names no host/],
    ['http://localhost/a b', /has a space/],
    ['http://localhost/\r\nHost:x', /has a space/],
    ['http://admin:secret@localhost/', /^check-url is not valid: the check sends no user and no password$/],
    ['http://::1:80/', /needs brackets/],
    ['http://[::1::2]/', /no IPv6 address/],
    ['http://[1:2:3]/', /no IPv6 address/],
    ['http://127.1/', /no IPv4 address/],
    ['http://127.0.0.256/', /no IPv4 address/],
    ['http://127.0.0.1./', /no IPv4 address/],
    ['http://0.0.0.0/', /use 127.0.0.1/],
    ['http://[::]/', /use 127.0.0.1/],
    ['http://shop..example/', /no host name/],
    ['http://localhost:/', /port must be/],
    ['http://localhost:0/', /port must be/],
    ['http://localhost:65536/', /port must be/],
    ['http://localhost:80a/', /port must be/],
    ['tcp://localhost', /needs a port/],
    ['tcp://localhost:1/health', /takes no path/],
    [`http://localhost/${'a'.repeat(1000)}`, /longer than 1000/],
  ] as const) {
    assert.match(findCheckMistake('check-url', url) ?? 'accepted', reason, url);
  }
});

test('check-restart must be a duration', () => {
  for (const value of ['0', '60', '60s', '2min', 'PT1M', '500ms', '2 minutes', '1m', '0s'])
    assert.equal(findCheckMistake('check-restart', value), undefined, value);
  for (const value of ['true', '', '-5s', '5 apples', '1.5min', '1h30m', '500 milliseconds', '2 months'])
    assert.match(findCheckMistake('check-restart', value) ?? 'accepted', /must be a duration/, value);
});

test('a time of the check is at least 100 ms, and only check-restart can be 0', () => {
  assert.equal(findCheckMistake('check-timeout', '100ms'), undefined);
  assert.match(findCheckMistake('check-timeout', '0'), /at least 100ms$/);
  assert.match(findCheckMistake('check-restart', '500us'), /at least 100ms; 0 turns it off$/);
  assert.match(findCheckMistake('check-timeout', '500 millis'), /must be a duration/);
});

test('check-address must be the IP address of a host', () => {
  for (const value of ['10.0.0.5', 'fd00::5'])
    assert.equal(findCheckMistake('check-address', value), undefined);
  for (const value of ['', 'shop.example', '10.0.0.5:80', '10.0.0.5/24', '[::1]', '0.0.0.0', '::'])
    assert.match(
      findCheckMistake('check-address', value) ?? 'accepted',
      /^check-address is not valid/,
      value,
    );
});

test('check-attribute must be a name that has no meaning for the cluster', () => {
  assert.equal(findCheckMistake('check-attribute', 'shop-serves'), undefined);
  for (const value of [
    '',
    'two words',
    '#health-shop',
    'terminate',
    'standby',
    'master-db',
    'fail-count-web',
  ])
    assert.match(
      findCheckMistake('check-attribute', value) ?? 'accepted',
      /^check-attribute is not valid/,
      value,
    );
});

test('other meta attributes are not examined', () => {
  assert.equal(findCheckMistake('priority', 'high'), undefined);
});
