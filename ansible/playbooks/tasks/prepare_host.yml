---
# Every refusal comes before the first change.
- name: Read the host's architecture
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", platform, env]

- name: Inspect the state directory, the identity, the binary and billet's retirement status
  ansible.builtin.stat:
    path: "{{ item }}"
    follow: true
    get_checksum: false
    get_mime: false
    get_attributes: false
  loop:
    - "{{ _state_dir }}"
    - "{{ _state_dir }}/deployment-id"
    - "{{ _binary }}"
    - "{{ ansible_facts.env.BILLET_PROVIDER_HOST_ROOT | default('/var/lib/billet', true) }}/authority-status"
  register: _paths

- name: Record the host's files
  ansible.builtin.set_fact:
    _found:
      directory: "{{ _paths.results[0].stat }}"
      identity: "{{ _paths.results[1].stat }}"
      binary: "{{ _paths.results[2].stat }}"
      retirement: "{{ _paths.results[3].stat }}"

- name: Look for the ledger volume
  ansible.builtin.command:
    argv: [findmnt, --mountpoint, "{{ _state_dir }}"]
    expand_argument_vars: false
  register: _mount
  check_mode: false
  changed_when: false
  failed_when: _mount.rc not in [0, 1]
  when: billet_ledger_volume_id | default('', true) | length > 0

- name: Refuse a ledger volume that is not mounted
  ansible.builtin.assert:
    that: _mount is skipped or _mount.rc == 0
    fail_msg: >-
      The ledger volume {{ billet_ledger_volume_id | default('') }} is not mounted on
      {{ _state_dir }}, and billet's role refuses to mount it over files. Nothing was changed.
      Mount the volume without starting billet, and then run this playbook again:
      billet fleet converge -inventory INVENTORY -limit {{ inventory_hostname | quote }}
      -extra-vars '{"billet_server_prepare_only": true}'
    quiet: true

# Where the directory exists, the host commands read the status themselves.
- name: Refuse a retired controller
  ansible.builtin.assert:
    that: _found.directory.exists or not _found.retirement.exists
    fail_msg: >-
      "billet server retire" has moved {{ _state_dir }} away. Remove {{ inventory_hostname }} from
      the controllers in the inventory. Nothing was changed.
    quiet: true

- name: Refuse to take a deployment away from another account
  ansible.builtin.assert:
    that: not _found.identity.exists or _found.directory.pw_name | default('') == _user
    fail_msg: >-
      {{ _state_dir }} holds a deployment and does not belong to {{ _user }}. Set
      billet_service_user to the account that billet runs as, or give the directory and its files
      to {{ _user }}. Nothing was changed.
    quiet: true

- name: Install the host commands
  ansible.builtin.import_tasks: install_binary.yml

- name: Look up billet's account
  ansible.builtin.getent:
    database: passwd
    key: "{{ _user }}"
    fail_key: false

# These are the settings of billet's role, which refuses an account with a different home.
- name: Create billet's account
  when: not ansible_facts.getent_passwd[_user]
  block:
    - name: Create billet's group
      ansible.builtin.group:
        name: "{{ _group }}"
        system: true

    - name: Create billet's user
      ansible.builtin.user:
        name: "{{ _user }}"
        group: "{{ _group }}"
        home: "{{ _home }}"
        create_home: false
        shell: /usr/sbin/nologin
        system: true

# Otherwise the next task would give the missing parents to billet's account too.
- name: Create the state directory's parents
  ansible.builtin.command:
    argv: [install, -d, -m, "0755", --, "{{ _state_dir | normpath | dirname }}"]
    creates: "{{ _state_dir | normpath | dirname }}"
    expand_argument_vars: false
  when: not _found.directory.exists

# The installed files get the directory's owner, and a new volume belongs to root.
- name: Create the state directory for billet's account
  ansible.builtin.file:
    path: "{{ _state_dir }}"
    state: directory
    owner: "{{ _user }}"
    group: "{{ _group }}"
    mode: "0700"
  when: not _found.identity.exists
