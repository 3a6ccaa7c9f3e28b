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
const disk = numbers => `unit WorkingDirectory=@; script bin/stat 'echo ${numbers}'`;
const written = lines => `unit FragmentPath=@/file; printf '%s\\n' '[Service]' ${lines} >file`;
const conditions = lines => written(`'[Unit]' ${lines}`);
const FLAG = conditions('ConditionPathExists=@/on');
const AFTER_AGENT = `primitive first ocf:site:shop\n${UNIT}\ngroup site first shop`;
const AFTER_UNIT = `primitive first systemd:first\n${UNIT}\ngroup site first shop`;
const earlier = lines =>
  `echo ${lines} >>first; script bin/systemctl 'case $5 in first*) cat @/first ;; *) cat @/unit ;; esac'`;
const withVariables = line =>
  `starts @/run; echo "#!/usr/bin/env none9" >run; chmod +x run; echo ${line} >env; unit EnvironmentFiles=@/env`;
const VENV = `${withVariables('A=1')}; mkdir venv; ln -s /bin/sh venv/none9`;
const CLOSED_VENV = `${VENV}; unit User=nobody; script bin/setpriv 'case $7 in */venv/*) exit 77 ;; esac'`;
const logsWith = options => `unit LogsDirectory=.; script bin/stat :; script bin/findmnt 'echo ${options}'`;
const onLoopback = ignore => `script bin/ip 'echo 1: lo inet 10.0.0.9/32; echo 2: eth0 inet 10.0.0.2/24'
mkdir all eth0; echo 0 >all/arp_ignore; echo ${ignore} >eth0/arp_ignore; script bin/nft :; script bin/arptables-save :`;

testFindings([
  ['an agent without its interpreter', OCF, `echo '#!@/perl -w' >${AGENT}`, /interpreter @\/perl of/],
  ['an agent from Windows', OCF, `printf '#!/bin/sh\\r\\n' >${AGENT}`, /Windows line ends/],
  ['a missing fence agent', 'primitive power stonith:fence_none', '', /fence_none is not installed/],
  ['a missing alert agent', 'alert pager "@/page"', '', /alerts are lost, because @\/page is missing/],
  ['a missing script', UNIT, 'starts "/bin/sh @/shop.sh"', /@\/shop.sh is missing/],
  ['a program that is missing only once', UNIT, 'starts @/shop', NONE, { duringPause: `cp ${AGENT} shop` }],
  ['a command that may fail', UNIT, 'starts @/shop ignore-failure Pre', NONE],
  ['a program that the unit installs', UNIT, 'starts "/bin/cp x @/shop" "" Pre; starts @/shop', NONE],
  ['a program in another root', UNIT, 'starts @/shop; unit RootDirectory=/x', NONE],
  ['a program in a bound folder', UNIT, 'starts @/shop; unit BindPaths=/srv:@:rbind', NONE],
  [
    'a program beside a bound device',
    UNIT,
    'starts @/shop; unit BindReadOnlyPaths=/dev/log:/x:rbind',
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
  ['missing variables', UNIT, 'unit "EnvironmentFiles=@/env (ignore_errors=no)"', /@\/env is missing/],
  ['optional variables', UNIT, 'unit "EnvironmentFiles=@/env (ignore_errors=yes)"', NONE],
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
  [
    'variables that a job fetches',
    UNIT,
    'unit "EnvironmentFiles=@/env (ignore_errors=no)" Requires=fetch.service Type=oneshot',
    NONE,
  ],
  ['a number without an account', UNIT, 'unit User=47114', /account 47114 is missing/],
  [
    'a missing further group',
    UNIT,
    'unit SupplementaryGroups=no-such-group',
    /group no-such-group is missing/,
  ],
  ['a missing folder of the sandbox', UNIT, 'unit "ReadWritePaths=-@/a @/b"', /^.*@\/b is missing\n$/],
  [
    'a missing folder for the output',
    UNIT,
    written('StandardOutput=append:@/logs/out'),
    /@\/logs is missing/,
  ],
  [
    'a file that forbids the start',
    UNIT,
    conditions('ConditionPathExists=!@/unit'),
    /@\/unit forbids its start/,
  ],
  [
    'a condition of a unit that has a drop-in in /run',
    UNIT,
    `${FLAG}; unit DropInPaths=/run/systemd/system/shop.service.d/50-pacemaker.conf`,
    /@\/on is missing/,
  ],
  ['a masked unit', UNIT, 'unit Id=shop.service LoadState=masked', /shop.service is masked/],
  [
    'a unit that is enabled by another name',
    UNIT,
    'unit Id=store.service LoadState=loaded',
    /store.service is enabled/,
    { outputs: { serviceUnits: 'link /etc/systemd/system/multi-user.target.wants/store.service' } },
  ],
  [
    'a program that systemd has not loaded',
    UNIT,
    `starts /bin/sh; ${written('"ExecStart=@/new -x"')}`,
    /@\/new is missing/,
  ],
  ['a program that a drop-in replaces', UNIT, written('ExecStart=@/old ExecStart= ExecStart=-@/new'), NONE],
  ['a written program in another root', UNIT, `unit RootDirectory=/x; ${written('ExecStart=@/new')}`, NONE],
  ['an unmet condition', UNIT, conditions('AssertPathExists=@/on'), /@\/on is missing/],
  [
    'a deleted condition, and an alternative',
    UNIT,
    conditions('ConditionPathExists=@/on ConditionHost= "ConditionPathExists=|@/on"'),
    NONE,
  ],
  ['a condition in the wrong section', UNIT, written('ConditionPathExists=@/on'), NONE],
  ['an output in the wrong section', UNIT, conditions('StandardOutput=file:@/a/b ExecStart=@/new'), NONE],
  [
    'a condition in a drop-in without a section',
    UNIT,
    `${conditions('')}; unit DropInPaths=@/more; echo ConditionPathExists=@/on >more`,
    NONE,
  ],
  [
    'a condition that a drop-in deletes, after a deleted drop-in',
    UNIT,
    `${FLAG}; unit 'DropInPaths=@/gone @/more'; printf '[Unit]\n\tConditionHost\t= ' >more`,
    NONE,
  ],
  [
    'a condition that is deleted in the wrong section',
    UNIT,
    conditions("ConditionPathExists=@/on '[Service]' ConditionPathExists="),
    /@\/on is missing/,
  ],
  [
    'a condition within a continued line',
    UNIT,
    conditions("'Description=a \\' '# b' ConditionPathExists=@/on"),
    NONE,
  ],
  [
    'a condition after a comment and a value that end in backslashes',
    UNIT,
    conditions("'Description=a \\\\' '# b \\' 'ConditionPathExists=\\' @/on"),
    /@\/on is missing/,
  ],
  [
    'a condition from Windows',
    UNIT,
    "unit FragmentPath=@/file; printf '\\357\\273\\277[Unit]\\r\\n\\tConditionPathExists = @/on \\r\\n' >file",
    /@\/on is missing\n/,
  ],
  [
    'conditions that systemd drops',
    UNIT,
    conditions('ConditionPathNotEmpty=@/on ConditionPathExists=@/bin/../on'),
    NONE,
  ],
  [
    'the section Service of a timer',
    `${UNIT}.timer`,
    "unit FragmentPath=@/shop.timer; printf '[Service]\nExecStart=@/new' >shop.timer",
    NONE,
  ],
  [
    'only the second copy if a running unit has deleted the file of its condition',
    UNIT,
    `${FLAG}; unit ActiveState=active`,
    /^.*is active outside.*\n$/,
  ],
  [
    'a stopping unit that has created a file that forbids its start',
    UNIT,
    `${conditions('ConditionPathExists=!@/unit')}; unit ActiveState=deactivating`,
    NONE,
  ],
  ['an unmet condition of a failed unit', UNIT, `${FLAG}; unit ActiveState=failed`, /@\/on is missing/],
  ['a condition that an earlier agent can meet', AFTER_AGENT, FLAG, NONE],
  ['a condition that an earlier unit can meet', UNIT, `${FLAG}; unit Wants=first.service`, NONE],
  ['an unmet condition after a mount', STORED, FLAG, /@\/on is missing/],
  [
    'an unmet condition in /etc after an agent',
    AFTER_AGENT,
    conditions('ConditionPathExists=/etc/no-such-file'),
    /no-such-file is missing \(unless an earlier service creates it\)/,
  ],
  [
    'a folder that an earlier unit owns',
    AFTER_UNIT,
    `${earlier('StateDirectory=shop')}; unit WorkingDirectory=/var/lib/shop/a; script bin/stat :`,
    NONE,
  ],
  [
    'a folder beside that of an earlier unit',
    AFTER_UNIT,
    `${earlier('StateDirectory=shop')}; unit WorkingDirectory=/var/lib/shop2; script bin/stat :`,
    /shop2 is missing \(unless an earlier service creates it\)/,
  ],
  [
    'variables that an earlier unit writes',
    AFTER_UNIT,
    `starts '/bin/sh -c fetch >@/env; wait'; mv unit first; ${earlier('')}; unit 'EnvironmentFiles=@/env (ignore_errors=no)'`,
    NONE,
  ],
  [
    'an account that an earlier unit adds',
    AFTER_UNIT,
    `starts '/bin/sh -c useradd clerk9'; mv unit first; ${earlier('')}; unit User=clerk9`,
    NONE,
  ],
  ['a missing program after the main one', UNIT, 'starts @/wait "" Post', /@\/wait is missing\n/],
  [
    'a missing program of a condition',
    UNIT,
    "unit 'ExecConditionEx={ path=@/test ; argv[]=@/test ; flags= ; pid=0 }'",
    /@\/test is missing/,
  ],
  ['a missing disk', `${MOUNT} device=@/sdb`, '', /@\/sdb is missing/],
  ['a disk of DRBD', `${MOUNT} device=@/sdb\nprimitive copy drbd\ngroup site copy files`, '', NONE],
  ['a database on a mirror', MIRRORED, 'for name in mysqld_safe getent; do script bin/$name :; done', NONE],
  ['a missing label', `${MOUNT} device="-L shop"`, 'script bin/blkid "exit 2"', /disk LABEL=shop is missing/],
  ['a label that udev has not seen', `${MOUNT} device="-L shop"`, 'script bin/blkid :', NONE],
  [
    'a full disk for the output',
    UNIT,
    `${written('StandardOutput=append:@/logs/out')}; mkdir logs; script bin/stat '[ $4 != @/logs ] || echo 4096 9000 3 50 9'`,
    /the disk of @\/logs is full/,
  ],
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
  ['a search path with a blank', UNIT, `${VENV}; unit 'Environment="PATH=/x y"'`, NONE],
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
  ['a search path that a command may fill', UNIT, `${withVariables('PATH=/x')}; starts /bin/sh "" Pre`, NONE],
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
  ['a folder of variables', UNIT, 'unit "EnvironmentFiles=@/bin (ignore_errors=no)"', /@\/bin is a folder/],
  ['an optional folder of variables', UNIT, 'unit "EnvironmentFiles=@/bin (ignore_errors=yes)"', NONE],
  ['a file as the working folder', UNIT, 'unit WorkingDirectory=@/unit', /@\/unit is not a folder/],
  ['a folder as the output', UNIT, written('StandardError=file:@/bin'), /@\/bin is a folder/],
  ['an output that the start creates', UNIT, written('StandardOutput=append:@/out'), NONE],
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
]);

test('the check stores no variable that follows a path by mistake', OPTIONS, async context => {
  const setup = "unit 'EnvironmentFiles=@/env PW=swordfish (ignore_errors=no)'";
  const stored = await createCluster(context, UNIT, setup).store();
  assert.match(stored, /env PW=\*{6} is missing/);
  assert.doesNotMatch(stored, /swordfish/);
});
