# Makes a cluster of Debian hosts, and applies platform.crm. See docs/operating/changes.md.
#
#   ansible-playbook -i node1,node2,node3 -e @vault.yml -e new_primary=node1 platform.yml
#
# pacemaker-ts.deb and platform.crm are beside this file, and vault.yml has the passwords.
# Leave new_primary out after the first run: it replaces the databases of the other hosts.
- name: Install the cluster software
  hosts: all
  become: true
  any_errors_fatal: true
  tasks:
    - name: Install the agents
      ansible.builtin.apt:
        name: [resource-agents, fence-agents]

    - name: Copy the package
      ansible.builtin.copy:
        src: pacemaker-ts.deb
        dest: /root/pacemaker-ts.deb
        mode: "0644"

    # The hosts get an upgrade one after the other: see docs/operating/upgrades.md.
    - name: Install the package
      throttle: 1
      ansible.builtin.apt:
        deb: /root/pacemaker-ts.deb

    - name: Give root a key for ssh
      ansible.builtin.user:
        name: root
        generate_ssh_key: true
        ssh_key_type: ed25519
      register: root

    - name: Let the first host log in
      ansible.builtin.lineinfile:
        path: /root/.ssh/authorized_keys
        line: "{{ hostvars[groups.all[0]].root.ssh_public_key }}"
        search_string: "{{ hostvars[groups.all[0]].root.ssh_public_key.split()[1] }}"
        create: true
        mode: "0600"

- name: Create and configure the cluster
  hosts: all[0]
  become: true
  gather_facts: false
  vars:
    configuration: "{{ lookup('file', 'platform.crm') }}"
    secrets:
      - { resource: ipmi1, name: password, value: "{{ ipmi_password }}" }
      - { resource: ipmi2, name: password, value: "{{ ipmi_password }}" }
      - { resource: ipmi3, name: password, value: "{{ ipmi_password }}" }
      - { resource: mailer-unit, name: env-PGPASSWORD, value: "{{ mailer_password }}" }
  tasks:
    - name: Create the cluster
      ansible.builtin.command: /usr/bin/crm cluster init -y -N {{ groups.all | join(',') }}
      register: init
      changed_when: "'exists already' not in init.stdout + init.stderr"

    # Somebody has stopped it for a reason, so the playbook ends here, and starts nothing.
    - name: Require a running cluster
      ansible.builtin.command: crm_node --quorum
      register: quorum
      changed_when: false
      failed_when: quorum.stdout != '1'

    - name: Read the stored secrets
      ansible.builtin.command:
        cmd: cibsecret --no-cib get {{ item.resource }} {{ item.name }}
        strip_empty_ends: false
      loop: "{{ secrets }}"
      register: stored
      changed_when: false
      failed_when: false
      no_log: true

    - name: Store the new secrets
      ansible.builtin.command:
        cmd: cibsecret --no-cib --whole-input set {{ item.item.resource }} {{ item.item.name }}
        stdin: "{{ item.item.value }}"
        stdin_add_newline: false
      loop: "{{ stored.results }}"
      when: item.rc != 0 or item.stdout[:-1] != item.item.value | string
      register: storing
      failed_when: storing.rc != 0 or 'WARNING' in storing.stdout
      no_log: true

    - name: Look for the database
      ansible.builtin.command: crm_resource --resource db --locate
      register: database
      changed_when: false
      failed_when: database.rc not in [0, 105]

    - name: Set up the database
      when: database.rc == 105 and new_primary is defined
      block:
        # Without the database, this applies the rest of the file, and fails.
        - name: Apply the fence devices, which the database needs
          ansible.builtin.command:
            cmd: /usr/bin/crm apply -
            stdin: "{{ configuration }}"
          register: partial
          failed_when: "'crm script run postgresql' not in partial.stdout + partial.stderr"

        - name: Copy the database to the other hosts
          ansible.builtin.command: >-
            /usr/bin/crm script run postgresql id=db ip=10.77.0.81 primary={{ new_primary }}
            replace={{ groups.all | reject('eq', new_primary) | join(',') }}

    - name: Apply the file
      ansible.builtin.command:
        cmd: /usr/bin/crm apply --json -
        stdin: "{{ configuration }}"
      register: applied
      changed_when: applied.rc == 0 and (applied.stdout | from_json).changed
