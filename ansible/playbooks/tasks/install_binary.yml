---
# Replaces the binary only by a file that has run on this host. The copy module's validate option
# would run the file in a temporary directory, which may be mounted noexec, and only after emptying a
# destination that is a symbolic link.
- name: Read the installed binary's checksum
  ansible.builtin.stat:
    path: "{{ _binary }}"
    get_mime: false
    get_attributes: false
  register: _installed

# In check mode, the result has no checksum if the files differ.
- name: Compare the binary with its source
  ansible.builtin.copy:
    src: "{{ _binary_source }}"
    dest: "{{ _binary }}"
    mode: "0755"
  check_mode: true
  diff: false
  changed_when: false
  register: _source

- name: Try and install the binary
  vars:
    _candidate: "{{ _binary }}.candidate"
    _current: >-
      {{ _installed.stat.checksum is defined and _installed.stat.checksum == _source.checksum | default('')
         and _installed.stat.executable }}
    _uploads: "{{ not _current and not ansible_check_mode }}"
  block:
    - name: Upload the candidate beside the binary
      ansible.builtin.copy:
        src: "{{ _binary_source }}"
        dest: "{{ _candidate }}"
        mode: "0755"
      diff: false
      changed_when: false
      when: _uploads

    - name: Run the candidate, or else the installed binary
      ansible.builtin.command:
        argv: ["{{ _candidate if _uploads else _binary }}", version]
        expand_argument_vars: false
      register: _binary_trial
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Record whether the file runs
      ansible.builtin.set_fact:
        _binary_runs: "{{ 'terraform-provider-billet ' in _binary_trial.stdout | default('') }}"

    - name: Check that the source runs on this host
      ansible.builtin.assert:
        that: _binary_runs
        fail_msg: >-
          {{ _binary_source }} does not run on {{ inventory_hostname }} as the provider's binary. Nothing was changed.
          If the file is a Git LFS pointer, run "git lfs pull". Otherwise download or build the file again for
          linux_{{ _host.architecture }}, and check that {{ _binary | dirname }} is not mounted noexec.
        quiet: true
      # In check mode, a source that differs from the installed binary has not been tried.
      when: _uploads or _current

    - name: Copy the binary
      ansible.builtin.copy:
        src: "{{ _candidate if _uploads else _binary_source }}"
        remote_src: "{{ _uploads }}"
        dest: "{{ _binary }}"
        mode: "0755"
  always:
    - name: Remove the candidate
      ansible.builtin.file:
        path: "{{ _candidate }}"
        state: absent
      diff: false
      changed_when: false
