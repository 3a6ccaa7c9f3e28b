/** Checks a password with PAM, as `login` and `ssh` do. Only root can check the passwords of other accounts. */
import koffi from 'koffi';

const ITEM_REMOTE_HOST = 4;
const PROMPT_HIDDEN = 1;
const PROMPT_VISIBLE = 2;
/** Debian's rules have `nullok`: without this flag, an account without a password accepts any. */
const DISALLOW_NULL_AUTHTOK = 1;

function load() {
  const pam = koffi.load('libpam.so.0');
  const c = koffi.load('libc.so.6');
  const message = koffi.struct('pam_message', { style: 'int', text: 'str' });
  const response = koffi.struct('pam_response', { text: 'void *', code: 'int' });
  const talk = koffi.proto(
    'int pam_talk(int count, const pam_message **messages, _Out_ void **responses, void *data)',
  );
  koffi.struct('pam_conv', { talk: koffi.pointer(talk), data: 'void *' });
  return {
    message,
    response,
    talk: koffi.pointer(talk),
    // PAM frees the responses.
    calloc: c.func('void *calloc(size_t count, size_t size)'),
    strdup: c.func('void *strdup(const char *text)'),
    start: pam.func(
      'int pam_start(const char *service, const char *user, pam_conv *conversation, _Out_ void **handle)',
    ),
    setItem: pam.func('int pam_set_item(void *handle, int type, const char *value)'),
    authenticate: pam.func('int pam_authenticate(void *handle, int flags)'),
    checkAccount: pam.func('int pam_acct_mgmt(void *handle, int flags)'),
    describe: pam.func('const char *pam_strerror(void *handle, int status)'),
    end: pam.func('int pam_end(void *handle, int status)'),
  };
}

export interface Credentials {
  readonly user: string;
  readonly password: string;
  /** The address of the client. Without it, the rules of the host take the login for one at the console. */
  readonly address?: string | undefined;
}

/** Returns why the login is refused, or nothing. `service` is the name of the file in `/etc/pam.d`. */
export function findLoginProblem(
  service: string,
  { user, password, address }: Credentials,
): string | undefined {
  // PAM would check only the part before a zero byte. A directory service can take an empty password for an anonymous login.
  if (`${user}${password}`.includes('\0') || user === '' || password === '') return 'Authentication failure';
  const pam = load();
  const answerPrompts = (count: number, messages: unknown, responses: unknown): number => {
    const size = koffi.sizeof(pam.response);
    const answers: unknown = pam.calloc(count, size);
    for (let index = 0; index < count; index += 1) {
      const pointer: unknown = koffi.decode(messages, index * koffi.sizeof('void *'), 'void *');
      const { style } = koffi.decode(pointer, pam.message) as { readonly style: number };
      if (style !== PROMPT_HIDDEN && style !== PROMPT_VISIBLE) continue;
      const text: unknown = pam.strdup(style === PROMPT_HIDDEN ? password : user);
      koffi.encode(answers, index * size, pam.response, { text, code: 0 });
    }
    koffi.encode(responses, 'void *', answers);
    return 0;
  };
  const talk = koffi.register(answerPrompts, pam.talk);
  const handle: unknown[] = [null];
  let status: number = pam.start(service, user, { talk, data: null }, handle);
  if (status === 0 && address !== undefined) status = pam.setItem(handle[0], ITEM_REMOTE_HOST, address);
  if (status === 0) status = pam.authenticate(handle[0], DISALLOW_NULL_AUTHTOK);
  if (status === 0) status = pam.checkAccount(handle[0], DISALLOW_NULL_AUTHTOK);
  const problem = status === 0 ? undefined : (pam.describe(handle[0], status) as string);
  pam.end(handle[0], status);
  koffi.unregister(talk);
  return problem;
}
