import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listRecordedIncidents } from '../../events/incidents.ts';
import { formatSubject } from '../../events/subject.ts';
import { formatAlertStory } from './alert-story.ts';

/** The incident of 500 problems that have begun together. */
function createIncident(formatAdvice: (id: string) => string) {
  const events = Array.from({ length: 500 }, (_, i) => {
    const id = `shop${i}`;
    const text = `node2 is not ready for ${id}: /usr/bin/${id} is missing`;
    const fact = { kind: 'weakness', weakness: id, text, subjects: [id], advice: formatAdvice(id) };
    return { id, order: i, time: 0, author: 'node1', ...fact };
  });
  return listRecordedIncidents(events)[0];
}

const listAdvice = (incident): readonly string[] =>
  /^ {2}next +(.*)\n/ms.exec(formatAlertStory(incident, [], () => ''))[1].split(/\n +/);

test('500 problems with one advice have it once', () =>
  assert.deepEqual(listAdvice(createIncident(() => 'Repair it.')), [
    'shop0, shop1, shop2, shop3, shop4, shop5, shop6, shop7 and 492 more: Repair it.',
  ]));

test('of 500 different pieces of advice, the mail has eight and counts the others', () =>
  assert.deepEqual(listAdvice(createIncident(id => `Repair ${id}.`)).slice(7), [
    'shop7: Repair shop7.',
    'and 492 more',
  ]));

test('the subject names the problems that fit into a line, and counts the others', () =>
  assert.equal(
    formatSubject(createIncident(String), { absences: [], missingNodes: [] }),
    'node2 is not ready for shop0: /usr/bin/shop0 is missing; node2 is not ready for shop1: /usr/bin/shop1 is missing; and 498 more',
  ));
