---
- name: Install the binary
  ansible.builtin.import_tasks: install_binary.yml
  when: _authority_installs_binary

# These are the settings of billet's role, which refuses an account with a different home.
- name: Create billet's account
  when: not _authority_host.found.account
  block:
    - name: Create billet's group
      ansible.builtin.group:
        name: "{{ _authority_group }}"
        system: true

    - name: Create billet's user
      ansible.builtin.user:
        name: "{{ _authority_user }}"
        group: "{{ _authority_group }}"
        home: "{{ _authority_home }}"
        create_home: false
        shell: /usr/sbin/nologin
        system: true

# Otherwise the next task would give the missing parents to billet's account too.
- name: Create the state directory's parents
  ansible.builtin.command:
    argv: [install, -d, -m, "0755", --, "{{ _authority_state_dir | normpath | dirname }}"]
    creates: "{{ _authority_state_dir | normpath | dirname }}"
    expand_argument_vars: false
  when: not _authority_host.found.directory

# The installed files get the directory's owner, and a new volume belongs to root.
- name: Create the state directory for billet's account
  ansible.builtin.file:
    path: "{{ _authority_state_dir }}"
    state: directory
    # Check mode has not created the account, and the module cannot give an existing directory to an unknown owner.
    owner: "{{ omit if ansible_check_mode and not _authority_host.found.account else _authority_user }}"
    group: "{{ omit if ansible_check_mode and not _authority_host.found.account else _authority_group }}"
    mode: "0700"
  when: not _authority_host.found.identity
