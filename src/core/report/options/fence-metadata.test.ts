import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amendFenceMetadata } from './fence-metadata.ts';

test('the metadata of a fence agent describes a resource', () => {
  const metadata =
    '<resource-agent name="fence_x"><parameters><parameter name="action" unique="0" required="1"><content type="string"/></parameter>' +
    '<parameter name="port"/><parameter name="ip" required="1"/></parameters><actions><action name="on"/></actions></resource-agent>';
  assert.equal(
    amendFenceMetadata(metadata),
    `<resource-agent name="fence_x">
  <parameters>
    <parameter name="action" unique="0" required="0">
      <content type="string"/>
    </parameter>
    <parameter name="port" required="0"/>
    <parameter name="ip" required="1"/>
  </parameters>
  <actions>
    <action name="on"/>
    <action name="stop" timeout="20s"/>
    <action name="start" timeout="20s"/>
  </actions>
</resource-agent>
`,
  );
});

test('text that is not XML stays as it is', () => assert.equal(amendFenceMetadata('usage: x'), 'usage: x'));
