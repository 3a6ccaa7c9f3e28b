/**
 * Bindings for the system's GnuTLS. `node:tls` cannot replace it: it refuses shared keys above 512 bytes, and joins writes
 * into one record, which Pacemaker does not read.
 */
import koffi from 'koffi';

/** A problem of this host's installation or files. */
export class TlsSetupError extends Error {}

const FILE = 'libgnutls.so.30';

function declareTypes() {
  return {
    datum: koffi.struct('gnutls_datum', { data: 'void *', size: 'unsigned int' }),
    transfer: koffi.proto('intptr_t gnutls_transfer(intptr_t transport, void *bytes, size_t size)'),
    isReadable: koffi.proto('int gnutls_is_readable(intptr_t transport, unsigned int timeout)'),
    findKey: koffi.proto('int gnutls_find_key(void *session, const char *user, void *key)'),
  };
}

function load() {
  const library = koffi.load(FILE);
  const libc = koffi.load('libc.so.6');
  const bind = (declaration: string) => library.func(declaration);
  return {
    types: declareTypes(),
    allocate: libc.func('void *malloc(size_t size)'),
    copyFromBuffer: libc.func('void *memcpy(void *target, const uint8_t *source, size_t size)'),
    copyToBuffer: libc.func('void *memcpy(_Out_ uint8_t *target, const void *source, size_t size)'),
    describeError: bind('const char *gnutls_strerror(int code)'),

    createSession: bind('int gnutls_init(_Out_ void **session, unsigned int flags)'),
    freeSession: bind('void gnutls_deinit(void *session)'),
    setPriorities: bind('int gnutls_priority_set_direct(void *session, const char *text, void *position)'),
    setCredentials: bind('int gnutls_credentials_set(void *session, int type, void *credentials)'),
    setTransport: bind('void gnutls_transport_set_ptr(void *session, intptr_t transport)'),
    setErrno: bind('void gnutls_transport_set_errno(void *session, int errno)'),
    setPush: bind('void gnutls_transport_set_push_function(void *session, gnutls_transfer *push)'),
    setPull: bind('void gnutls_transport_set_pull_function(void *session, gnutls_transfer *pull)'),
    setIsReadable: bind(
      'void gnutls_transport_set_pull_timeout_function(void *session, gnutls_is_readable *test)',
    ),
    setHandshakeTimeout: bind('void gnutls_handshake_set_timeout(void *session, unsigned int timeout)'),
    setOwner: bind('void gnutls_session_set_ptr(void *session, intptr_t owner)'),
    getOwner: bind('intptr_t gnutls_session_get_ptr(void *session)'),
    handshake: bind('int gnutls_handshake(void *session)'),
    send: bind('intptr_t gnutls_record_send(void *session, const uint8_t *bytes, size_t size)'),
    receive: bind('intptr_t gnutls_record_recv(void *session, _Out_ uint8_t *bytes, size_t size)'),
    sendEnd: bind('int gnutls_bye(void *session, int how)'),
    sendAlert: bind('int gnutls_alert_send_appropriate(void *session, int code)'),
    getAlert: bind('int gnutls_alert_get(void *session)'),
    describeAlert: bind('const char *gnutls_alert_get_name(int alert)'),

    createClientKey: bind('int gnutls_psk_allocate_client_credentials(_Out_ void **credentials)'),
    freeClientKey: bind('void gnutls_psk_free_client_credentials(void *credentials)'),
    setClientKey: bind(
      'int gnutls_psk_set_client_credentials(void *credentials, const char *user, const gnutls_datum *key, int format)',
    ),
    createServerKey: bind('int gnutls_psk_allocate_server_credentials(_Out_ void **credentials)'),
    freeServerKey: bind('void gnutls_psk_free_server_credentials(void *credentials)'),
    setKeyFinder: bind(
      'void gnutls_psk_set_server_credentials_function(void *credentials, gnutls_find_key *find)',
    ),
    setKeyGroup: bind('int gnutls_psk_set_server_known_dh_params(void *credentials, int level)'),

    createCertificate: bind('int gnutls_certificate_allocate_credentials(_Out_ void **credentials)'),
    freeCertificate: bind('void gnutls_certificate_free_credentials(void *credentials)'),
    setAuthorities: bind(
      'int gnutls_certificate_set_x509_trust_mem(void *credentials, const gnutls_datum *text, int format)',
    ),
    setRevocations: bind(
      'int gnutls_certificate_set_x509_crl_mem(void *credentials, const gnutls_datum *text, int format)',
    ),
    setCertificate: bind(
      'int gnutls_certificate_set_x509_key_mem(void *credentials, const gnutls_datum *certificate, const gnutls_datum *key, int format)',
    ),
    requestCertificate: bind('void gnutls_certificate_server_set_request(void *session, int request)'),
    verifyPeer: bind(
      'void gnutls_session_set_verify_cert(void *session, const char *name, unsigned int flags)',
    ),
    getPeerExpiry: bind('long gnutls_certificate_expiration_time_peers(void *session)'),
    getVerification: bind('unsigned int gnutls_session_get_verify_cert_status(void *session)'),
  };
}

let library: ReturnType<typeof load> | undefined;

/** Loads the library on first use. Throws a `TlsSetupError` if it is not installed. */
export function gnutls(): ReturnType<typeof load> {
  try {
    library ??= load();
    return library;
  } catch (error) {
    throw new TlsSetupError(
      `cannot load ${FILE}: install the package libgnutls30 (Debian, Ubuntu, SUSE) or gnutls (Red Hat, Fedora)`,
      { cause: error },
    );
  }
}

/** Throws a `TlsSetupError` if a function has returned an error code. */
export function checkCode(code: number, subject: string): number {
  if (code < 0) throw new TlsSetupError(`${subject}: ${describeError(code)}`);
  return code;
}

export const describeError = (code: number): string =>
  String(gnutls().describeError(code)).replace(/\.$/, '');

/** Calls a function that returns an object in its first parameter. */
export function createObject(create: (result: unknown[]) => number): unknown {
  const result = [null];
  checkCode(create(result), 'cannot set up TLS');
  return result[0];
}
