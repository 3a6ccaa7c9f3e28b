/** Roles of users, and tokens for scripts. */

import type { ReactNode } from 'react';
import type { Token } from '../core/api/inventory.ts';
import { LIMIT_ROLE } from '../core/cib/access/permissions.ts';
import { formatRole, ROLE_NAMES, ROLES, type RoleName } from '../core/crm-language/acl-roles.ts';
import { getObjectKey } from '../core/crm-language/objects.ts';
import { showEdit } from './data/draft.ts';
import { backend, useConfigurationVersion, useLive } from './data/live.ts';
import { usePlanner, useRequest, useSnapshot } from './data/queries.ts';
import { StepButton } from './overview/actions.tsx';
import { Command } from './parts/command.tsx';
import { Button, Choice, Empty, Field, Pending, Sheet, State, Table, Title } from './parts/controls.tsx';
import { Dialog, dialogStore } from './parts/dialog.tsx';
import { Permitted } from './parts/permitted.tsx';
import { DAY_MS, Time } from './parts/text.tsx';

export const AccessPage = (): ReactNode => (
  <div className="page">
    <Title text="Access" hint="the cluster enforces roles for this page, the API and the commands">
      <Permitted to="give-access">
        <Button onClick={() => dialogStore.set(<UserDialog />)}>Give a role…</Button>
        <Button onClick={() => dialogStore.set(<TokenDialog />)}>Create a token…</Button>
      </Permitted>
    </Title>
    <div className="columns narrow-side">
      <div>
        <Users />
        <Tokens />
      </div>
      <Sheet title="Roles" hint="editable in the configuration">
        <div className="form">
          {ROLE_NAMES.map(name => (
            <p key={name}>
              <strong>{name}</strong> <span className="hint">{ROLES[name].summary}.</span>
            </p>
          ))}
        </div>
      </Sheet>
    </div>
  </div>
);

/** Whether the members of haclient have only the permissions of their roles. Undefined until that is known. */
function useHasRoles(): boolean | undefined {
  const hasLimit = usePlanner('objects', {}).answer?.some(({ id }) => id === LIMIT_ROLE);
  return useLive().login?.areAclsEnabled || hasLimit;
}

function Users(): ReactNode {
  const hasRoles = useHasRoles();
  const users =
    usePlanner('objects', {}).answer?.filter(({ kind }) => kind === 'acl_target' || kind === 'acl_group') ??
    [];
  return (
    <Sheet title="Users" hint="accounts in the group haclient">
      {users.length === 0 ? (
        <Empty>No user has a role.</Empty>
      ) : (
        <Table columns={['User or group', 'Roles', '']}>
          {users.map(({ kind, id, references }) => (
            <tr key={`${kind} ${id}`}>
              <th scope="row">{id}</th>
              <td>{references.join(', ')}</td>
              <td>
                <span className="actions">
                  <Permitted to="give-access">
                    <StepButton verb="delete" subject={getObjectKey({ kind, id })} />
                  </Permitted>
                </span>
              </td>
            </tr>
          ))}
        </Table>
      )}
      {hasRoles === false && (
        <footer>
          <State name="attention">ACLs are off: every member of haclient may do everything.</State>
        </footer>
      )}
    </Sheet>
  );
}

const ROLE_OPTIONS = ROLE_NAMES.map(name => [name, name] as const);

function UserDialog(): ReactNode {
  const self = useLive().login?.user ?? '';
  const hasRoles = useHasRoles();
  const { answer: shown, error } = useSnapshot();
  const submit = (user: string, role: RoleName): Promise<void> => {
    const existing = new Set(shown?.objects.map(getObjectKey));
    // The administrator who enables ACLs must keep the access.
    const keepsAccess = hasRoles || ['root', 'hacluster'].includes(self);
    const targets = new Map<string, RoleName>([
      ...(keepsAccess ? [] : [[self, 'all'] as const]),
      [user, role],
    ]);
    const roles = [...new Set(targets.values())]
      .filter(id => !existing.has(id))
      .map(id => formatRole(id, { id, description: ROLES[id].summary }));
    const statements = [
      ...roles,
      ...[...targets].map(target => `acl_target ${target.join(' ')}`),
      ...(hasRoles ? [] : ['property enable-acl=true']),
    ];
    return showEdit({ update: statements.join('\n') }, shown);
  };
  return (
    <Dialog
      title="Give a role"
      manual="operating/security.md#acls"
      action="Add to draft"
      isWaiting={shown === undefined}
      onSubmit={({ user = '', role }) => submit(user, role as RoleName)}
    >
      <Field name="user" label="User" required pattern="\S+" />
      <Choice name="role" label="Role" options={ROLE_OPTIONS} />
      {error !== undefined && <Pending error={error} />}
      {!hasRoles && (
        <p className="hint">This enables ACLs: other members of haclient without a role lose their access.</p>
      )}
    </Dialog>
  );
}

function Tokens(): ReactNode {
  const { answer: tokens, error } = useRequest<readonly Token[]>('GET tokens', useConfigurationVersion());
  const revoke = (name: string): void =>
    dialogStore.set(
      <Dialog
        title={`Revoke ${name}`}
        manual="operating/web.md#security"
        action="Revoke"
        onSubmit={() => backend.request(`DELETE tokens/${name}`)}
      >
        <p>Its scripts lose their access on all nodes.</p>
      </Dialog>,
    );
  return (
    <Sheet title="Tokens" hint={<a href="/api/v1/openapi.json">Description of the API</a>}>
      {tokens === undefined && <Pending error={error} />}
      {tokens?.length === 0 && <Empty>There is no token. A script needs one to use the API.</Empty>}
      {tokens?.[0] && (
        <Table columns={['Token', 'Role', 'Expires', '']}>
          {tokens.map(({ name, role, expires, networks }) => (
            <tr key={name}>
              <th scope="row">
                {name} <small>{networks.join(', ')}</small>
              </th>
              <td>{role}</td>
              <td>
                <Time value={expires} />
              </td>
              <td>
                <span className="actions">
                  <Permitted to="give-access">
                    <Button onClick={() => revoke(name)}>Revoke…</Button>
                  </Permitted>
                </span>
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Sheet>
  );
}

async function createToken({
  name,
  role,
  days,
  networks = '',
}: Partial<Record<string, string>>): Promise<void> {
  const body = {
    name,
    role,
    expires: new Date(Date.now() + Number(days) * DAY_MS),
    networks: networks.split(/[\s,]+/).filter(Boolean),
  };
  const { secret } = await backend.request<{ secret: string }>('POST tokens', { body });
  dialogStore.set(
    <Dialog title={`The token ${name}`}>
      <p>Copy it now: the cluster keeps only its digest.</p>
      <Command text={secret} />
      <pre>curl -H "Authorization: Bearer $TOKEN" {location.origin}/api/v1/status</pre>
    </Dialog>,
  );
}

const TokenDialog = (): ReactNode => (
  <Dialog title="Create a token" manual="operating/web.md#security" action="Create" onSubmit={createToken}>
    <Field name="name" label="Name" required pattern="[\w\-]+" />
    <Choice name="role" label="Role" options={ROLE_OPTIONS} />
    <Field name="days" label="Valid for days" type="number" required min={1} max={3650} defaultValue={90} />
    <Field name="networks" label="Networks" placeholder="any" hint="For example 192.0.2.0/24" />
  </Dialog>
);
