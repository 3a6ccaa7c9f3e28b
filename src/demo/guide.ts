import { relative } from 'node:path';
import { NODE_FOLDER_VARIABLE } from '../core/model/node-paths.ts';
import { findCommandFolder } from '../system/project-folder.ts';
import { quoteIfNeeded } from '../system/ssh/host-command.ts';
import type { Endpoint, Layout } from './layout.ts';

/** Instructions for using the running demo from another terminal. */
export function formatGuide({
  layout,
  endpoint,
  page,
}: {
  readonly layout: Layout;
  readonly endpoint: Endpoint;
  /** Address of the web page. */
  readonly page: string | undefined;
}): string {
  const folder = quoteIfNeeded(relative(process.cwd(), layout.folder) || '.');
  const bin = relative(process.cwd(), findCommandFolder());
  const examples = listExamples(layout, endpoint, folder);
  const width = Math.max(...examples.map(([description]) => description.length)) + 2;
  return [
    '',
    `The cluster is running.${page === undefined ? '' : ` Its web page: ${page}`}`,
    '',
    'For the command line, open another terminal in this folder and type:',
    '',
    `  export PATH="$PWD/${bin}:$PATH" ${NODE_FOLDER_VARIABLE}=${quoteIfNeeded(layout.folder)}`,
    '',
    'Then try:',
    '',
    ...examples.map(([description, command]) => `  ${description.padEnd(width)} ${command}`),
    '',
    'Press Ctrl-C here to stop the cluster.',
    '',
  ].join('\n');
}

function listExamples(
  { nodes }: Layout,
  { address, port }: Endpoint,
  folder: string,
): readonly (readonly [description: string, command: string])[] {
  const [first, second, third = second] = nodes;
  const demo = `pacemaker-demo -d ${folder}`;
  const general = [
    ['show the status', 'crm status'],
    ['watch the status', 'crm_mon'],
    ['load the web page', `curl http://${address}:${port}/`],
    ['follow the logs', `tail -f ${folder}/*/log/pacemakerd.log`],
    ['kill the web server', `kill -9 $(cat ${folder}/*/run/Web-res-Web.pid)`],
  ] as const;
  if (second === undefined) return general;
  return [
    ...general,
    ['move the web server to another node', `crm resource move grp-Ip-Fs-Web ${second}`],
    ['allow it on all nodes again', 'crm resource clear grp-Ip-Fs-Web'],
    ['move all resources away from a node', `crm node standby ${third}`],
    ['allow resources on the node again', `crm node online ${third}`],
    ["cut a node's power", `${demo} power ${second} off`],
    ['partition the network', `${demo} partition ${first} ${nodes.slice(1).join(',')}`],
    ['repair the network', `${demo} heal`],
  ];
}
