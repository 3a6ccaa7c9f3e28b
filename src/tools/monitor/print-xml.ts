/** Prints the status as XML. `pacemakerd` runs this part of `crm_mon` itself, because agents call it in each monitor. */
import type { ExitCode } from '../../core/model/exit-code.ts';
import { PACEMAKER_VERSION } from '../../core/model/version.ts';
import { restrictToSchema } from '../../core/report/schema-versions.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { element } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { hostTime } from '../../system/clock.ts';
import { type Report, type Tool, ToolError } from '../shared/tool.ts';
import { definition } from './definition.ts';
import { explainByCrash } from './scheduler-crash.ts';
import { getSettings, type Settings } from './settings.ts';
import { readSnapshot, type Snapshot } from './snapshot.ts';
import { type StatusOptions, statusElements } from './status.ts';

export function getStatusOptions(
  { cib, fencing, daemonState, stalledNode }: Snapshot,
  settings: Settings,
  readStatus = readClusterStatus,
): StatusOptions {
  const time = hostTime();
  try {
    const status = readStatus({ cib, ...time });
    return { ...settings, status, now: time.now, fencing, daemonState, stalledNode };
  } catch (error) {
    const { text, details } = explainByCrash(cib, error);
    throw new ToolError('error', `${text}. ${details}`);
  }
}

export const xmlTool: Tool<typeof definition.options> = {
  definition,
  perform: async (commandLine, report: Report, invocation): Promise<ExitCode> => {
    const [{ values }, { daemon }] = [commandLine, invocation];
    const snapshot = daemon?.cibFile
      ? { cib: daemon.cibFile, fencing: [], isLive: false }
      : await readSnapshot(values['xml-file'], report, invocation);
    const options = getStatusOptions(snapshot, getSettings(commandLine, 'xml'), daemon?.readStatus);
    await daemon?.pause();
    const elements = statusElements(options);
    await daemon?.pause();
    if (values['as-xml']) {
      const document = element('crm_mon', { version: PACEMAKER_VERSION }, elements);
      report.raw(formatXml(restrictToSchema(document, report.hostSchema ?? Infinity), { pretty: true }));
    } else report.xml(...elements);
    return 'ok';
  },
};
