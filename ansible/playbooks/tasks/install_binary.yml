---
# Replaces the binary only by a file that has run on this host. The copy module's validate option
# would run the file in a temporary directory, which may be mounted noexec, and only after emptying a
# destination that is a symbolic link.
- name: Read the installed binary's checksum
  ansible.builtin.stat:
    path: "{{ _authority_binary }}"
    get_mime: false
    get_attributes: false
  register: _authority_installed

# In check mode, the result has no checksum if the files differ.
- name: Compare the binary with its source
  ansible.builtin.copy:
    src: "{{ _authority_binary_source }}"
    dest: "{{ _authority_binary }}"
    mode: "0755"
  check_mode: true
  diff: false
  changed_when: false
  register: _authority_source

- name: Try and install the binary
  vars:
    _authority_candidate: "{{ _authority_binary }}.candidate"
    _authority_current: >-
      {{ _authority_installed.stat.checksum is defined
         and _authority_installed.stat.checksum == _authority_source.checksum | default('')
         and _authority_installed.stat.executable }}
    _authority_uploads: "{{ not _authority_current and not ansible_check_mode }}"
  block:
    - name: Upload the candidate beside the binary
      ansible.builtin.copy:
        src: "{{ _authority_binary_source }}"
        dest: "{{ _authority_candidate }}"
        mode: "0755"
      diff: false
      changed_when: false
      when: _authority_uploads

    - name: Run the candidate, or else the installed binary
      ansible.builtin.command:
        argv: ["{{ _authority_candidate if _authority_uploads else _authority_binary }}", version]
        expand_argument_vars: false
      register: _authority_binary_trial
      check_mode: false
      changed_when: false
      failed_when: false

    - name: Record whether the file runs
      ansible.builtin.set_fact:
        _authority_binary_runs: "{{ 'terraform-provider-billet ' in _authority_binary_trial.stdout | default('') }}"

    - name: Check that the source runs on this host
      ansible.builtin.assert:
        that: _authority_binary_runs
        fail_msg: >-
          {{ _authority_binary_source }} does not run on {{ inventory_hostname }} as the provider's binary. Nothing was changed.
          If the file is a Git LFS pointer, run "git lfs pull". Otherwise download or build the file again for
          linux_{{ _authority_host.architecture }}, and check that {{ _authority_binary | dirname }} is not mounted noexec.
        quiet: true
      # In check mode, a source that differs from the installed binary has not been tried.
      when: _authority_uploads or _authority_current

    - name: Copy the binary
      ansible.builtin.copy:
        src: "{{ _authority_candidate if _authority_uploads else _authority_binary_source }}"
        remote_src: "{{ _authority_uploads }}"
        dest: "{{ _authority_binary }}"
        mode: "0755"
  always:
    - name: Remove the candidate
      ansible.builtin.file:
        path: "{{ _authority_candidate }}"
        state: absent
      diff: false
      changed_when: false
