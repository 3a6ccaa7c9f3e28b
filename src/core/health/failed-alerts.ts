/** While its agent fails, each alert is lost, and the silence looks like a cluster that is well. */

import { findAlertFailure, identifyAlert, listAlertFailures } from '../cib/alert-failures.ts';
import { type Alert, numberTwin, readAlerts } from '../cib/alerts.ts';
import { hideInText, hideRecipient } from '../model/secrets.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { createRuleContext } from '../status/configuration/attribute-sets.ts';
import type { Finding } from './problems.ts';

const showRecipient = ({ recipient = '' }: Alert): string => hideRecipient(hideInText(recipient));

function nameDelivery(alert: Alert, all: readonly Alert[]): string {
  const shown = showRecipient(alert);
  const twins = all.filter(other => other.id === alert.id && showRecipient(other) === shown);
  return shown === '' ? alert.id : `${alert.id} to ${numberTwin(alert, twins, shown)}`;
}

export function findFailedAlerts({ cib, nodes, rules }: ClusterStatus): readonly Finding[] {
  if (listAlertFailures(cib).length === 0) return [];

  const alerts = readAlerts(cib, createRuleContext(rules, {}));
  return alerts.flatMap(alert =>
    nodes.flatMap(({ name: node }): readonly Finding[] => {
      const place = { node, key: identifyAlert(alert) };
      const failure = findAlertFailure(cib, place);
      if (failure === undefined) return [];

      const command = `cibadmin --delete --xpath "${failure.xpath}"`;
      return [
        {
          kind: 'failed-alert',
          severity: 'attention',
          subject: node,
          cause: alert.id,
          text: `The agent of the alert ${nameDelivery(alert, alerts)} has failed on ${node}: ${failure.outcome}`,
          details: `That alert is lost. ${alert.path} runs as hacluster, and the log of ${node} has its output. After the repair, send a test from the web page of ${node}, or delete this note: ${command}`,
          command,
        },
      ];
    }),
  );
}
