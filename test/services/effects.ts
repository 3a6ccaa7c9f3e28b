/** Judges the effect of a command by the simulated hosts. Each function returns a complaint, or nothing. */

import { listLeaves } from '../../src/core/health/copies.ts';
import { CibDraft } from '../../src/core/injection/cib-draft.ts';
import { settle } from '../../src/core/rehearsal/settle.ts';
import { getDisplayId } from '../../src/core/report/status/resource-properties.ts';
import type { XmlElement } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { inject } from '../support/clusters/paper-cluster.ts';
import type { Site } from './site.ts';

export type Complaint = string | undefined;

export const expect = (isTrue: boolean, text: string): Complaint => (isTrue ? undefined : text);

export const expectNone = (items: readonly string[], text: string): Complaint =>
  expect(items.length === 0, `${text}: ${items.join(', ')}`);

const judgeUp = (site: Site): Complaint => expect(site.listServing().length > 0, 'it does not serve');
const judgeOff = (site: Site): Complaint => expectNone(site.listRunning(), 'still running');
const judgeSame = (site: Site): Complaint =>
  judgeUp(site) ?? expectNone(site.listActions(site.row.parts), 'caused');

/** The CIB after monitors have found these parts dead. A part in maintenance has no monitor. */
function crash(site: Site, ids: readonly string[], node: string): XmlElement {
  const leaves = site.readStatus().resources.flatMap(listLeaves);
  const monitored = new Set(leaves.filter(({ flags }) => !flags.maintenance).map(getDisplayId));
  const operations = ids.filter(id => monitored.has(id)).map(id => `${id}_monitor_10000@${node}=7`);
  return inject(site.readCib(), { operations }, site.now());
}

/** On paper, the administrator stops each part by hand. The cluster must not react. */
function judgeHandsOff(site: Site): Complaint {
  const cib = crash(site, [...site.row.parts, ...site.row.watches], site.here);
  const reactions = settle({ cib, now: site.now() }).effects.map(({ text }) => text);
  return expectNone(
    reactions.filter(text => text.includes('svc')),
    'the cluster still acts',
  );
}

export const EFFECTS: Readonly<Record<string, (site: Site) => Complaint>> = {
  up: judgeUp,
  off: judgeOff,
  same: judgeSame,
  idle: site => expectNone(site.listServing(), 'it still serves on'),
  there: site => expect(site.listServing().includes(site.there), 'it does not serve on the named node'),
  away: site => judgeUp(site) ?? expect(!site.listServing().includes(site.here), 'it has not moved'),
  vacated: site => judgeUp(site) ?? expectNone(site.listRunning(site.here), 'still on the node'),
  restarted: site =>
    judgeUp(site) ??
    expect(site.listActions([site.row.program ?? site.row.address]).length > 1, 'no restart'),
  clean: site =>
    judgeUp(site) ?? expect(!formatXml(site.readCib()).includes('fail-count-svc'), 'a failure stays'),
  scaled: site =>
    expect(site.listServing().length === 3, 'it lacks the new copy') ??
    expect(site.listActions(site.row.parts).length === 1, 'another copy was restarted'),
  gone: site => judgeOff(site) ?? expectNone(site.listDifferences(site.empty), 'left'),
  first: site => judgeUp(site) ?? expectNone(site.listDifferences(site.first), 'differs'),
  'hands-off': site => judgeSame(site) ?? judgeHandsOff(site),
};

function failWatch(site: Site, node: string, name: string): XmlElement {
  const draft = new CibDraft(site.readCib());
  draft.setTransientAttribute(node, name, '0');
  return draft.toCib();
}

/** The single faults of the serving node after which the service serves on paper. All but a crash must move it. */
export function listSurvivedFaults(site: Site): readonly string[] {
  const [node] = site.listServing();
  const { program, address, text } = site.row;
  const watched = ['svc-serves', 'svc-carrier'].filter(name => text.includes(name));
  const faults: Record<string, XmlElement> = {
    'lost host': inject(site.readCib(), { nodesFailed: [node] }, site.now()),
    crash: crash(site, [program ?? address], node),
    ...Object.fromEntries(watched.map(name => [`${name}=0`, failWatch(site, node, name)])),
  };

  return Object.keys(faults).filter(fault => {
    const nodes = site.listServing(settle({ cib: faults[fault], now: site.now() }).status);
    return nodes.length > 0 && (fault === 'crash' || !nodes.includes(node));
  });
}
