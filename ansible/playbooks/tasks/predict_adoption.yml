---
- name: Predict the adoption from the status command
  when: _authority_host.found.directory and _authority_binary_runs | default(_authority_host.found.binary)
  vars:
    _authority_report: "{{ _authority_comparison.report }}"
  block:
    # With the fingerprint, the command can tell a wrong host from a wrong store.
    - name: Read the authority
      billetdev.authority.host_command:
        command: status
        target: "{{ _authority_target }}"
        flags: { fingerprint: "{{ _authority_fingerprint }}" }
        mismatch_remedy: "{{ _authority_mismatch_remedy }}"
      register: _authority_comparison

    - name: Check that the store holds an authority, and the controller no different authority
      ansible.builtin.assert:
        that: >-
          'fingerprint' in _authority_report.published and (
          _authority_report.outcome == 'agree' or _authority_report.local.stage == 'absent'
          or (_authority_report.local == _authority_report.published and not _authority_host.found.identity))
        fail_msg: "{{ _authority_report.message | default('') }}"
        quiet: true

- name: Report the adoption that a real run would make
  ansible.builtin.debug:
    msg: >-
      Would adopt {{ _authority_fingerprint }} into {{ _authority_state_dir }}.{{ '' if _authority_comparison is not skipped else
      ' The store was not checked, because the host has no working binary or no directory yet.' }}
  changed_when: true
  when: _authority_comparison is skipped or _authority_comparison.report.outcome != 'agree'
