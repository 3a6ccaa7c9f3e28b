/** Functions of the C library that Node.js lacks. Only daemons and the start of agents need them. */
import koffi from 'koffi';

interface Account {
  readonly uid: number;
  readonly gid: number;
}

/** Loads the C library of Linux. musl also answers to the name of glibc's file. */
function load() {
  const library = koffi.load('libc.so.6');
  const passwd = koffi.struct({ name: 'str', password: 'str', uid: 'uint32_t', gid: 'uint32_t' });
  const getpwnam = library.func('getpwnam', koffi.pointer(passwd), ['str']);
  return {
    /** Returns `undefined` if the user does not exist. `gid` is the user's main group. */
    findAccount: (user: string): Account | undefined => {
      const pointer: unknown = getpwnam(user);
      return pointer === null ? undefined : (koffi.decode(pointer, passwd) as Account);
    },
    /** Variadic: PowerPC passes the parameters of such functions in another way. */
    prctl: library.func('int prctl(int option, ...)'),
    capget: library.func('int capget(void *header, void *data)'),
    capset: library.func('int capset(void *header, void *data)'),
    getrlimit: library.func('int getrlimit(int resource, void *limits)'),
    setrlimit: library.func('int setrlimit(int resource, const void *limits)'),
    signal: library.func('uintptr_t signal(int number, uintptr_t handler)'),
    lsetxattr: library.func(
      'int lsetxattr(const char *path, const char *name, const void *value, size_t size, int flags)',
    ),
    removexattr: library.func('int removexattr(const char *path, const char *name)'),
    sync: library.func('void sync()'),
    reboot: library.func('int reboot(int command)'),
    _exit: library.func('void _exit(int status)'),
    socket: library.func('int socket(int family, int type, int protocol)'),
    setsockopt: library.func(
      'int setsockopt(int descriptor, int level, int option, void *value, uint32_t length)',
    ),
    connect: library.func('int connect(int descriptor, void *address, uint32_t length)'),
    bind: library.func('int bind(int descriptor, void *address, uint32_t length)'),
    recv: library.func('int64_t recv(int descriptor, void *buffer, size_t length, int flags)'),
    epoll_create1: library.func('int epoll_create1(int flags)'),
    epoll_ctl: library.func('int epoll_ctl(int epoll, int operation, int descriptor, void *event)'),
    epoll_wait: library.func('int epoll_wait(int epoll, void *events, int count, int timeout)'),
    ioctl: library.func('int ioctl(int descriptor, unsigned long request, ...)'),
    getifaddrs: library.func('int getifaddrs(_Out_ void **first)'),
    freeifaddrs: library.func('void freeifaddrs(void *first)'),
    syscall: library.func('long syscall(long number, ...)'),
    send: library.func('int64_t send(int descriptor, const char *text, size_t length, int flags)'),
  };
}

/** Only the daemons of a server use these. musl lacks `malloc_trim`. */
function loadMemoryCalls() {
  const library = koffi.load('libc.so.6');
  return {
    mlock2: library.func('int mlock2(uintptr_t address, size_t length, unsigned int flags)'),
    malloc_trim: library.func('int malloc_trim(size_t padding)'),
  };
}

/** Each system has these. `null` stands for the libraries of this process, whose names differ. */
function loadTimeCalls() {
  const library = koffi.load(null);
  return {
    localtime: library.func('void *localtime(int64_t *time)'),
    strftime: library.func('size_t strftime(void *text, size_t size, const char *format, void *time)'),
  };
}

function onFirstUse<Calls>(declare: () => Calls): () => Calls {
  let calls: Calls | undefined;
  return () => {
    calls ??= declare();
    return calls;
  };
}

export const libc = onFirstUse(load);
export const memoryCalls = onFirstUse(loadMemoryCalls);
export const timeCalls = onFirstUse(loadTimeCalls);
