/** The details of units, disks and addresses. Each case starts dozens of processes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  AGENT,
  createCluster,
  MOUNT,
  NONE,
  OCF,
  OPTIONS,
  STORED,
  testFindings,
  UNIT,
  VIP,
} from '../../test/support/hosts/checked-spare.ts';

const MIRRORED = `primitive copy drbd\nclone mirror copy meta promotable=true\n${MOUNT} device=/dev/drbd0
primitive db mysql config=@/data/my.cnf\ngroup site files db\ncolocation with inf: site mirror:Promoted`;
const disk = (numbers, folder = '@') =>
  `unit WorkingDirectory=@; script bin/stat 'printf "${numbers} ${folder}\\\\0"'`;
const output = line =>
  `unit FragmentPath=@/file ${line.replace(/:.*/, '')}; printf '%s\\n' '[Service]' ${line} >file`;
const required = state => `echo '{"data":[[["shop.socket","","${state}"]]]}' >states`;
const withVariables = line =>
  `starts @/run; echo "#!/usr/bin/env none9" >run; chmod +x run; echo ${line} >env; unit EnvironmentFiles=-@/env`;
const VENV = `${withVariables('A=1')}; mkdir venv; ln -s /bin/sh venv/none9`;
const CLOSED_VENV = `${VENV}; unit User=nobody; script bin/setpriv 'for t; do case $t in */venv/*) printf "failed %s\\\\0" "$t" ;; esac; done'`;
const logsWith = options => `unit LogsDirectory=shop; script bin/stat :; echo disk / ext4 ${options} >mounts`;
const onLoopback = ignore => `script bin/ip 'echo 1: lo inet 10.0.0.9/32; echo 2: eth0 inet 10.0.0.2/24'
mkdir all eth0; echo 0 >all/arp_ignore; echo ${ignore} >eth0/arp_ignore; script bin/nft :; script bin/arptables-save :`;

testFindings([
  ['an agent without its interpreter', OCF, `echo '#!@/perl -w' >${AGENT}`, /interpreter @\/perl of/],
  ['an agent from Windows', OCF, `printf '#!/bin/sh\\r\\n' >${AGENT}`, /Windows line ends/],
  ['a missing fence agent', 'primitive power stonith:fence_none', '', /fence_none is not installed/],
  ['a missing alert agent', 'alert pager "@/page"', '', /alerts are lost, because @\/page is missing/],
  ['a program that is missing only once', UNIT, 'starts @/shop', NONE, { duringPause: `cp ${AGENT} shop` }],
  ['a command that may fail', UNIT, 'starts -@/shop Pre', NONE],
  ['a program in another root', UNIT, 'starts @/shop; unit RootDirectory=/x', NONE],
  ['a program in a bound folder', UNIT, 'starts @/shop; unit BindPaths=/srv:@', NONE],
  [
    'a program beside a bound device',
    UNIT,
    'starts @/shop; unit BindReadOnlyPaths=/dev/log:/x',
    /shop is missing/,
  ],
  ['a program beside the storage', STORED, 'starts @/database', /@\/database is missing/],
  [
    'a program that a pool may have',
    `primitive pool ZFS\n${UNIT}\ngroup site pool shop`,
    'starts @/shop',
    NONE,
  ],
  ['a missing account', STORED, 'unit User=no-such-account', /the account no-such-account is missing/],
  ['a dynamic account', UNIT, 'unit User=no-such-account DynamicUser=yes', NONE],
  ['missing variables', UNIT, 'unit "EnvironmentFiles=@/env"', /@\/env is missing/],
  ['optional variables', UNIT, 'unit "EnvironmentFiles=-@/env"', NONE],
  ['a missing folder', UNIT, 'unit WorkingDirectory=@/home', /@\/home is missing/],
  [
    'a folder that systemd creates',
    UNIT,
    'unit WorkingDirectory=/var/lib/shop StateDirectory=shop; script bin/stat :',
    NONE,
  ],
  [
    'a program in the search path of the unit',
    UNIT,
    'starts shop; unit "ExecSearchPath=/x @/ocf/resource.d/site"',
    NONE,
  ],
  [
    'an interpreter that env lacks',
    UNIT,
    'starts @/run; echo "#!/usr/bin/env none9" >run; chmod +x run',
    /interpreter none9 of/,
  ],
  ['a number without an account', UNIT, 'unit User=47114', /account 47114 is missing/],
  [
    'a missing further group',
    UNIT,
    'unit SupplementaryGroups=no-such-group',
    /group no-such-group is missing/,
  ],
  ['a missing folder of the sandbox', UNIT, 'unit "ReadWritePaths=-@/a @/b"', /^.*@\/b is missing\n$/],
  ['a missing folder for the output', UNIT, output('StandardOutput=append:@/logs/out'), /@\/logs is missing/],
  ['a masked unit', UNIT, 'unit Id=shop.service LoadState=masked', /shop.service is masked/],
  [
    'a unit that is enabled by another name',
    UNIT,
    'unit Id=store.service LoadState=loaded',
    /store.service is enabled/,
    { outputs: { starters: 'link /etc/systemd/system/multi-user.target.wants/store.service' } },
  ],
  ['a missing program after the main one', UNIT, 'starts @/wait Post', /@\/wait is missing\n/],
  ['a missing disk', `${MOUNT} device=@/sdb`, '', /@\/sdb is missing/],
  ['a disk of DRBD', `${MOUNT} device=@/sdb\nprimitive copy drbd\ngroup site copy files`, '', NONE],
  ['a database on a mirror', MIRRORED, 'for name in mysqld_safe getent; do script bin/$name :; done', NONE],
  ['a missing label', `${MOUNT} device="-L shop"`, 'script bin/blkid "exit 2"', /disk LABEL=shop is missing/],
  ['a label that udev has not seen', `${MOUNT} device="-L shop"`, 'script bin/blkid :', NONE],
  ['a missing interpreter beside other variables', UNIT, withVariables('PORT=1'), /interpreter none9/],
  [
    'a search path without the interpreter',
    UNIT,
    `${VENV}; unit 'Environment=A=1 PATH=/x'`,
    /interpreter none9 of @\/run is missing/,
  ],
  [
    'a search path with the interpreter',
    UNIT,
    `${VENV}; unit 'Environment=PATH=/x:@/venv "A=b PATH=/x c"'`,
    NONE,
  ],
  [
    'a search path that a file replaces',
    UNIT,
    `${VENV}; unit Environment=PATH=@/venv; echo 'PATH="/x"' >env`,
    /interpreter none9/,
  ],
  ['the last search path of a file', UNIT, `${VENV}; echo PATH=/x >env; echo PATH=@/venv >>env`, NONE],
  ['a search path within another value', UNIT, `${VENV}; printf 'PATH=@/venv\nA="\nPATH=/x\n"' >env`, NONE],
  ['a search path with a relative folder', UNIT, withVariables('PATH=/x:venv'), NONE],
  ['a search path on the storage', STORED, withVariables('PATH=/x:@/data/bin'), NONE],
  ['a search path that PAM may replace', UNIT, `${withVariables('PATH=/x')}; unit PAMName=login`, NONE],
  [
    'a missing interpreter with options',
    UNIT,
    `${VENV}; echo '#!/usr/bin/env -S none9 -u' >run`,
    /interpreter none9/,
  ],
  [
    'a closed search path',
    UNIT,
    `${CLOSED_VENV}; unit ExecSearchPath=@/venv`,
    /nobody may not execute the interpreter none9/,
  ],
  [
    'a closed folder before an open one',
    UNIT,
    `${CLOSED_VENV}; script none9 :; echo PATH=@/venv:@ >env`,
    NONE,
  ],
  [
    'a closed interpreter',
    UNIT,
    `${CLOSED_VENV}; echo '#!@/venv/none9' >run`,
    /may not execute the interpreter @\/venv/,
  ],
  ['a folder of variables', UNIT, 'unit "EnvironmentFiles=@/bin"', /@\/bin is a folder/],
  ['an optional folder of variables', UNIT, 'unit "EnvironmentFiles=-@/bin"', NONE],
  ['a file as the working folder', UNIT, 'unit WorkingDirectory=@/unit', /@\/unit is not a folder/],
  ['a folder as the output', UNIT, output('StandardError=file:@/bin'), /@\/bin is a folder/],
  ['an output that the start creates', UNIT, output('StandardOutput=append:@/out'), NONE],
  ['a read-only log folder', UNIT, logsWith('ro,noatime'), /the disk of \/var\/log\S* is read-only/],
  ['a writable log folder', UNIT, logsWith('rw,errors=remount-ro'), NONE],
  ['a full disk', UNIT, disk('4096 9000 3 50 9'), /the disk of @ is full/],
  ['a disk without free inodes', UNIT, disk('4096 9000 8000 50 0'), /is full/],
  ['a large disk with some gigabytes', UNIT, disk('4096 900000000 900000 0 0'), NONE],
  ['an address on lo', VIP, onLoopback(0), /address 10.0.0.9 on lo is active/],
  ['an address on lo that ARP ignores', VIP, onLoopback(1), NONE],
  [
    'an address on lo behind a firewall',
    VIP,
    `${onLoopback(0)}; script bin/nft 'echo table arp filter'`,
    NONE,
  ],
  ['an address on lo for direct routing', `${VIP} lvs_support=true`, onLoopback(0), NONE],
  ['an address on lo beside a director', `${VIP}\nprimitive lvs systemd:ldirectord`, onLoopback(0), NONE],
  ['a second address that belongs on lo', `${VIP} nic=lo`, onLoopback(1), /on lo is active/],
  ['a missing program of a condition', UNIT, 'unit ExecConditionEx=@/test', /@\/test is missing/],
  [
    'a required socket',
    UNIT,
    `unit Requires=shop.socket; ${required('not-found')}`,
    /shop.socket is not installed/,
  ],
  [
    'a masked unit that it is bound to',
    UNIT,
    `unit BindsTo=shop.socket; ${required('masked')}`,
    /shop.socket is masked/,
  ],
  ['a required unit that is there', UNIT, `unit Requisite=shop.socket; ${required('loaded')}`, NONE],
  ['a wanted unit that is missing', UNIT, `unit Wants=shop.socket; ${required('not-found')}`, NONE],
  ['a working folder that may be missing', UNIT, "unit 'WorkingDirectory=!@/home'", NONE],
  [
    'a read-only output',
    UNIT,
    `${output('StandardOutput=append:@/out')}; echo disk / ext4 ro >mounts`,
    /@\/ is read-only/,
  ],
  [
    'a full disk for the output',
    UNIT,
    `${output('StandardOutput=append:@/bin/out')}; ${disk('4096 9000 3 50 9', '@/bin')}`,
    /the disk of @\/bin is full/,
  ],
  ['a program below an automount', UNIT, 'starts @/auto/shop; echo systemd-1 @/auto autofs rw >mounts', NONE],
  [
    'a program on storage whose folder is a link',
    STORED,
    'mkdir real; ln -s real data; starts @/real/shop',
    NONE,
  ],
]);

test('the check stores no variable that follows a path by mistake', OPTIONS, async context => {
  const setup = "unit 'EnvironmentFiles=@/env PW=swordfish'";
  const stored = await createCluster(context, UNIT, setup).store();
  assert.match(stored, /env PW=\*{6} is missing/);
  assert.doesNotMatch(stored, /swordfish/);
});
