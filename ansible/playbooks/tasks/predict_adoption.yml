---
- name: Predict the adoption from the status command
  when: _host.found.directory and _host.found.binary
  vars:
    _status: "{{ _comparison.report }}"
  block:
    - name: Read the authority
      billetdev.authority.host_command:
        command: status
        target: "{{ _target }}"
      register: _comparison

    - name: Check that the store holds the expected authority
      ansible.builtin.assert:
        that: _status.published.fingerprint | default('') == _fingerprint
        fail_msg: >-
          The store holds {{ _status.published.fingerprint | default('no authority') }}.
          {{ _mismatch_remedy }}
        quiet: true

    - name: Check that the controller holds no different authority
      ansible.builtin.assert:
        that: >-
          _status.outcome == 'agree' or _status.local.stage == 'absent'
          or (_status.local == _status.published and not _host.found.identity)
        fail_msg: "{{ _status.message | default('') }}"
        quiet: true

- name: Report the adoption that a real run would make
  ansible.builtin.debug:
    msg: >-
      Would adopt {{ _fingerprint }} into {{ _state_dir }}.{{ '' if _comparison is not skipped else
      ' The store was not checked, because the binary or the directory does not exist yet.' }}
  changed_when: true
  when: _comparison is skipped or _comparison.report.outcome != 'agree'
