#!/usr/bin/python3
"""shop.py PORT FILE: a web server that exits while FILE exists, as a program does whose database is down. SIGUSR1 starts a job."""
import os, signal, socket, sys, time

signal.signal(signal.SIGHUP, signal.SIG_IGN)
signal.signal(signal.SIGUSR1, lambda *_: os.system('sleep 200 &'))
time.sleep(1)
server = socket.create_server(('', int(sys.argv[1])))
server.settimeout(0.3)
while not os.path.exists(sys.argv[2]):
    try:
        with server.accept()[0] as client:
            client.recv(1000)
            client.send(b'HTTP/1.0 200 OK\r\n\r\n')
    except OSError:
        pass
sys.exit(1)
