---
- name: Predict the adoption from the status command
  when: _host.found.directory and _binary_runs | default(_host.found.binary)
  vars:
    _status: "{{ _comparison.report }}"
  block:
    # With the fingerprint, the command can tell a wrong host from a wrong store.
    - name: Read the authority
      billetdev.authority.host_command:
        command: status
        target: "{{ _target }}"
        flags: { fingerprint: "{{ _fingerprint }}" }
        mismatch_remedy: "{{ _mismatch_remedy }}"
      register: _comparison

    - name: Check that the store holds an authority, and the controller no different authority
      ansible.builtin.assert:
        that: >-
          'fingerprint' in _status.published and (
          _status.outcome == 'agree' or _status.local.stage == 'absent'
          or (_status.local == _status.published and not _host.found.identity))
        fail_msg: "{{ _status.message | default('') }}"
        quiet: true

- name: Report the adoption that a real run would make
  ansible.builtin.debug:
    msg: >-
      Would adopt {{ _fingerprint }} into {{ _state_dir }}.{{ '' if _comparison is not skipped else
      ' The store was not checked, because the host has no working binary or no directory yet.' }}
  changed_when: true
  when: _comparison is skipped or _comparison.report.outcome != 'agree'
