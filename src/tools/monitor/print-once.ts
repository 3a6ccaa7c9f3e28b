/** The part of `crm_mon` that `pacemakerd` runs itself: it prints the status of the cluster once, as text or XML. */
import { assert } from '../../core/base/assert.ts';
import { type Tool, ToolError } from '../shared/tool.ts';
import { definition } from './definition.ts';
import { getStatusOptions, xmlTool } from './print-xml.ts';
import { getSettings } from './settings.ts';
import { requestSnapshot } from './snapshot.ts';
import { formatStatusText } from './status.ts';

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['console', 'text', 'xml'],
  perform: async (commandLine, report, invocation) => {
    if (report.format === 'xml' || commandLine.values['as-xml'])
      return xmlTool.perform(commandLine, report, invocation);

    const { connection, daemon } = invocation;
    assert(connection !== undefined && daemon !== undefined, 'this tool runs inside pacemakerd');
    const snapshot = await requestSnapshot(connection, { isLive: true });
    if (snapshot === undefined) throw new ToolError('disconnected', 'Could not connect to the CIB');

    const options = getStatusOptions(snapshot, getSettings(commandLine, 'text'), daemon.readStatus);
    await daemon.pause();
    report.text(formatStatusText(options));
    return 'ok';
  },
};
