/** Gives a session of GnuTLS its shared key or its certificates. */
import koffi from 'koffi';
import { checkCode, createObject, gnutls } from './gnutls.ts';
import type { SecretFile, TlsSettings } from './tls-settings.ts';

export type TlsRole = 'client' | 'server';

const USER = 'lrmd';
const CREDENTIALS = { certificate: 1, sharedKey: 4 } as const;
const RAW_KEY = 0;
const PEM = 1;
const REQUIRE_CERTIFICATE = 2;
/** `GNUTLS_SEC_PARAM_MEDIUM`: 2048 bits, for clients that name no group. */
const GROUP_LEVEL = 35;

/** Keys of the server sessions, by the number in `setOwner`. */
const serverKeys = new Map<number, Buffer>();
let keyFinder: unknown;

/** `onFree` gets the functions to call after the end of the session. Throws a `TlsSetupError`. */
export function setCredentials(
  session: unknown,
  { role, settings, id }: { readonly role: TlsRole; readonly settings: TlsSettings; readonly id: number },
  onFree: (free: () => void) => void,
): void {
  const library = gnutls();
  const create = (allocate: (result: unknown[]) => number, free: (credentials: unknown) => void) => {
    const credentials = createObject(allocate);
    onFree(() => free(credentials));
    return credentials;
  };
  let credentials: unknown;
  if (settings.kind === 'certificate') {
    credentials = create(library.createCertificate, library.freeCertificate);
    loadCertificates(credentials, settings);
    if (role === 'server') library.requestCertificate(session, REQUIRE_CERTIFICATE);
    // As in Pacemaker, every certificate of the authority is accepted, whatever name it has.
    library.verifyPeer(session, null, 0);
  } else if (role === 'client') {
    credentials = create(library.createClientKey, library.freeClientKey);
    checkCode(
      library.setClientKey(credentials, USER, toDatum(settings.key), RAW_KEY),
      `cannot use ${settings.key.path}`,
    );
  } else {
    credentials = create(library.createServerKey, library.freeServerKey);
    keyFinder ??= koffi.register(findKey, koffi.pointer(library.types.findKey));
    library.setKeyFinder(credentials, keyFinder);
    library.setKeyGroup(credentials, GROUP_LEVEL);
    library.setOwner(session, id);
    serverKeys.set(id, settings.key.content);
    onFree(() => serverKeys.delete(id));
  }
  const type = settings.kind === 'certificate' ? CREDENTIALS.certificate : CREDENTIALS.sharedKey;
  checkCode(library.setCredentials(session, type, credentials), 'cannot set up TLS');
}

const toDatum = ({ content }: SecretFile) => ({ data: content, size: content.length });

const NO_CERTIFICATE = -49;

function loadCertificates(
  credentials: unknown,
  { authorities, certificate, key, revocations }: Extract<TlsSettings, { readonly kind: 'certificate' }>,
): void {
  const library = gnutls();
  // These two functions return the number of entries, and ignore whatever is no entry.
  const checkCount = (count: number, { path }: SecretFile) =>
    checkCode(count || NO_CERTIFICATE, `cannot use ${path}`);
  checkCount(library.setAuthorities(credentials, toDatum(authorities), PEM), authorities);
  if (revocations !== undefined)
    checkCount(library.setRevocations(credentials, toDatum(revocations), PEM), revocations);
  checkCode(
    library.setCertificate(credentials, toDatum(certificate), toDatum(key), PEM),
    `cannot use ${certificate.path} with ${key.path}`,
  );
}

/** GnuTLS frees the copy of the key. */
function findKey(session: unknown, user: string, result: unknown): number {
  const library = gnutls();
  const key = serverKeys.get(Number(library.getOwner(session)));
  if (key === undefined || user !== USER) return -1;
  const data: unknown = library.allocate(key.length);
  if (data === null) return -1;
  library.copyFromBuffer(data, key, key.length);
  koffi.encode(result, library.types.datum, { data, size: key.length });
  return 0;
}
