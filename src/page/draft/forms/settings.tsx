/** Forms for the options of the cluster, the defaults and maintenance. */
import { type ReactNode, useState } from 'react';
import { getObjectKey } from '../../../core/crm-language/objects.ts';
import { isTrue } from '../../../core/model/boolean.ts';
import type { OptionScope } from '../../../core/model/options/definition.ts';
import type { OptionKind } from '../../../planning/edits/form-edits.ts';
import { showEdit } from '../../data/draft.ts';
import { useLive } from '../../data/live.ts';
import { useSnapshot } from '../../data/queries.ts';
import { Choice, MenuButton, Pending, Sheet } from '../../parts/controls.tsx';
import { Dialog, dialogStore } from '../../parts/dialog.tsx';
import { listOptions } from './completion.ts';
import { Parameters } from './forms.tsx';
import type { Values } from './statements.ts';

interface OptionForm {
  readonly kind: OptionKind;
  readonly scope: OptionScope;
  readonly title: string;
  readonly summary: string;
  /** Its section of the manual. */
  readonly page: string;
  /** Shown also without a value. */
  readonly usual: readonly string[];
}

const OPTION_FORMS: readonly OptionForm[] = [
  {
    kind: 'property',
    scope: 'cluster',
    title: 'Cluster options',
    summary: 'fencing, quorum, placement',
    page: 'reference/options.md#cluster-options',
    usual: ['stonith-enabled', 'no-quorum-policy'],
  },
  {
    kind: 'rsc_defaults',
    scope: 'resource',
    title: 'Resource defaults',
    summary: 'stickiness, failures',
    page: 'reference/options.md#meta-attributes-of-resources',
    usual: ['resource-stickiness', 'migration-threshold', 'failure-timeout'],
  },
  {
    kind: 'op_defaults',
    scope: 'operation',
    title: 'Operation defaults',
    summary: 'timeout',
    page: 'reference/options.md#options-of-operations',
    usual: ['timeout'],
  },
];

/** The cluster writes these itself. */
const GENERATED = ['dc-version', 'cluster-infrastructure', 'have-watchdog', 'last-lrm-refresh'];

export const Settings = (): ReactNode => (
  <Sheet title="Settings">
    <div className="menu">
      {OPTION_FORMS.map(form => (
        <MenuButton key={form.kind} {...form} onClick={() => dialogStore.set(<OptionsDialog {...form} />)} />
      ))}
      <MenuButton
        title="Maintenance"
        summary="the cluster, a node or a resource"
        onClick={() => dialogStore.set(<MaintenanceDialog />)}
      />
    </div>
  </Sheet>
);

function OptionsDialog({ kind, scope, title, page, usual }: OptionForm): ReactNode {
  const { answer: shown, error } = useSnapshot();
  const [values, setValues] = useState<Values>({});
  const present = Object.entries(shown?.options[kind] ?? {}).filter(([name]) => !GENERATED.includes(name));
  const parameters = listOptions(scope, [...usual, ...present.map(([name]) => name)]);
  const first = usual.filter(name => parameters.some(parameter => parameter.name === name));
  return (
    <Dialog
      title={title}
      manual={page}
      action="Show the plan"
      onSubmit={() => showEdit({ options: { kind, values } }, shown)}
    >
      <p className="hint">An empty field has the default.</p>
      {shown === undefined ? (
        <Pending error={error} />
      ) : (
        <Parameters
          parameters={parameters}
          values={Object.fromEntries([...first.map(name => [name, '']), ...present])}
          onInput={(name, value) => setValues({ ...values, [name]: value })}
        />
      )}
    </Dialog>
  );
}

const CLUSTER = 'cluster';

/** `subject`: `resource ID` or `node NAME`. */
export function MaintenanceDialog({ subject: first = CLUSTER }: { readonly subject?: string }): ReactNode {
  const { answer: shown, error } = useSnapshot();
  const [subject, setSubject] = useState(first);
  const { nodes = [], resources = [] } = useLive().overview ?? {};
  const [type, id = ''] = subject.split(' ');
  const object = shown?.objects.find(other => getObjectKey(other) === (type === 'node' ? subject : id));
  const values = type === 'node' ? object?.parameters : object?.meta;
  const isOn = isTrue(type === CLUSTER ? shown?.options.property['maintenance-mode'] : values?.maintenance);
  const submit = (): Promise<void> => {
    if (type === 'node')
      return showEdit({ steps: [{ verb: isOn ? 'ready' : 'maintenance', subject: id }] }, shown);
    if (type === CLUSTER)
      return showEdit({ options: { kind: 'property', values: { 'maintenance-mode': `${!isOn}` } } }, shown);
    if (object === undefined) return Promise.reject(new Error(`${id} is not an object of the configuration`));
    const location = { kind: object.kind, object: id, set: 'meta_attributes', name: 'maintenance' };
    return showEdit({ value: { ...location, text: isOn ? '' : 'true' } }, shown);
  };
  const configured = new Set(shown?.objects.map(getObjectKey));
  return (
    <Dialog
      title="Maintenance"
      manual="operating/maintenance.md#work-on-one-service"
      action={isOn ? 'End maintenance' : 'Begin maintenance'}
      isWaiting={shown === undefined}
      onSubmit={submit}
    >
      <Choice
        label="Of"
        value={subject}
        options={[
          [CLUSTER, 'the whole cluster'],
          ...nodes.map(({ name }) => [`node ${name}`, `node ${name}`] as const),
          ...resources
            .filter(({ id }) => configured.has(id))
            .map(({ id }) => [`resource ${id}`, id] as const),
        ]}
        onChange={({ target }) => setSubject(target.value)}
      />
      {shown === undefined && <Pending error={error} />}
      <p className="hint">
        In maintenance the services keep running, but the cluster does not monitor, recover or move them. To
        move them away from a node instead, empty the node.
      </p>
    </Dialog>
  );
}
