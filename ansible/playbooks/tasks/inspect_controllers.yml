---
# What rotate and retire require before they change anything: every controller answers, and every
# controller and the store hold an authority.
- name: Check the variables
  ansible.builtin.import_tasks: check_variables.yml

- name: Require every controller
  ansible.builtin.assert:
    that: _controllers is subset(ansible_play_hosts_all)
    fail_msg: >-
      --limit excludes {{ _controllers | difference(ansible_play_hosts_all) | join(', ') }}. A
      controller that misses this step would disconnect nodes when it takes over. Remove --limit.
      Nothing was changed.
    quiet: true

- name: Require the name of the active controller
  ansible.builtin.assert:
    that:
      - _active in _controllers
      - _controllers | length == 1 or authority_active_controller | default('') == _active
    fail_msg: >-
      Set authority_active_controller, for all controllers, to the controller that serves the nodes:
      one of {{ _controllers | join(', ') }}. Nothing was changed.
    quiet: true

- name: Connect to the controller
  ansible.builtin.command: id -un
  register: _remote_user
  check_mode: false
  changed_when: false
  ignore_unreachable: true
  # Otherwise the play ends here, without the explanation below.
  any_errors_fatal: false

- name: Refuse an unreachable controller
  ansible.builtin.assert:
    that: _remote_user is reachable
    fail_msg: >-
      The controller {{ inventory_hostname }} is unreachable. A controller that misses this step
      would disconnect nodes when it takes over. Restore access, or remove a controller that is
      gone for good from the inventory. Nothing was changed.
    quiet: true

- name: Read the authority
  ansible.builtin.import_tasks: status.yml

- name: Require an authority on the controller and in the store
  ansible.builtin.assert:
    that:
      - _status.local.fingerprint is defined
      - _status.published.fingerprint is defined
    fail_msg: >-
      {{ _status.message | default('') if _status.published.fingerprint is undefined else
         inventory_hostname ~ ' holds no authority in ' ~ _state_dir ~ '. Run billetdev.authority.adopt first.' }}
      Nothing was changed.
    quiet: true

# The status command compares the files with their directory, and does not know billet's account.
- name: Read the state directory's owner
  ansible.builtin.command:
    argv: [stat, --dereference, --format=%U, --, "{{ _state_dir }}"]
    expand_argument_vars: false
  register: _owner
  check_mode: false
  changed_when: false

- name: Refuse a state directory that billet could not use after a restart
  ansible.builtin.assert:
    that: _owner.stdout == _user
    fail_msg: >-
      {{ _state_dir }} belongs to {{ _owner.stdout }}, not to {{ _user }}. Set billet_service_user to
      the account that billet runs as, or give the directory and its files to {{ _user }}. Nothing
      was changed.
    quiet: true

- name: Read which overlap the server has loaded
  ansible.builtin.stat:
    path: "{{ _overlap_file }}"
    checksum_algorithm: sha256
    get_mime: false
    get_attributes: false
  register: _overlap
