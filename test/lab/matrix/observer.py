"""observer.py FOLDER: five times a second, appends what the kernel of this host has to FOLDER/HOST.copies."""
import json, os, re, socket, struct, sys, time

PROGRAMS = {'mariadbd', 'postgres', 'redis-server', 'apache2', 'nginx', 'haproxy', 'unit', 'restarted-unit', 'jobs', 'sloppy'}
GET_ADDRESSES = struct.pack('IHHIIB7x', 24, 22, 0x301, 0, 0, socket.AF_INET)
# The family and the prefix length come ten bytes before the address. A /32 is not the resource's.
ADDRESS = re.compile(b'\x02\x18.{10}' + re.escape(socket.inet_aton('10.77.9.100')), re.DOTALL)


def list_programs():
    for pid in filter(str.isdigit, os.listdir('/proc')):
        try:
            with open(f'/proc/{pid}/stat') as file:
                name, _, rest = file.read().partition('(')[2].rpartition(') ')
            # The start scripts run a server for a moment to read its settings. That process stays in their folder.
            is_query = name in ('mariadbd', 'postgres') and not os.readlink(f'/proc/{pid}/cwd').startswith('/srv/')
            if name == 'nginx':
                # A probe tests the configuration. Only a server changes its title.
                with open(f'/proc/{pid}/cmdline') as file:
                    is_query = not file.read().startswith('nginx: ')
            if name == 'haproxy':
                # The check of a node tests the configuration.
                with open(f'/proc/{pid}/cmdline') as file:
                    is_query = '-c' in file.read().split('\0')
        except OSError:
            continue
        if name in PROGRAMS and rest[0] != 'Z' and not is_query:
            yield name


def list_objects():
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW) as kernel:
        kernel.send(GET_ADDRESSES)
        if ADDRESS.search(kernel.recv(65536)):
            yield 'address'
    with open('/proc/mounts') as file:
        yield from (line.split()[1] for line in file if ' /srv/' in line)


with open(f'{sys.argv[1]}/{socket.gethostname()}.copies', 'a', buffering=1) as output:
    boot = time.time()
    while True:
        start = time.time() * 1000
        names = [*list_programs(), *list_objects()]
        output.write(json.dumps({'boot': boot, 'start': start, 'end': time.time() * 1000, 'names': names}) + '\n')
        time.sleep(0.2)
