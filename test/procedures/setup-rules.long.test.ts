import { testOmissions } from './omissions.ts';

testOmissions('./setup-scenarios.ts', [
  {
    title: 'a stop does not count the votes again',
    file: 'planning/procedures/setup/service-steps.ts',
    change: ['!isConfirmed &&', 'false &&'],
    run: ['cluster stop node3', 'healthy', /^a colleague stops node2/],
    violation: /^rule 1: shop was stopped \(quorum\)/m,
  },
  {
    title: 'a failed restart leaves the nodes stopped',
    file: 'planning/procedures/setup/service-steps.ts',
    change: ["verb === 'restart' ? restoreNodes", 'false ? restoreNodes'],
    run: ['cluster restart --all', 'healthy', /^failure .* stop corosync/],
    violation: /^rule 2: shop stays down/m,
  },
  {
    title: 'a second init creates the cluster again',
    file: 'crmsh/setup/init.ts',
    change: ['const isRepeated =', '$& false &&'],
    run: ['cluster init -y -N node2,node3', 'healthy'],
    violation: /^rule 3: the repetition has changed something/m,
  },
  {
    title: 'a removal has no mark',
    file: 'crmsh/setup/run-setup.ts',
    change: ['selectStates(last, markHosts)', '[]'],
    run: ['cluster remove -y node3', 'healthy'],
    violation: /^rule 4: no mark/m,
  },
  {
    title: 'a quorum device enables the start at boot',
    file: 'planning/procedures/setup/device-steps.ts',
    change: ['startsAtBoot(host) &&', ''],
    run: ['cluster init qdevice --qnetd-hostname witness', 'no start at boot'],
    violation: /^rule 5: a node starts at boot/m,
  },
]);
