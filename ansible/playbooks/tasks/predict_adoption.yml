---
- name: Predict the adoption from the status command
  when: _found.directory.exists and _found.binary.exists
  block:
    - name: Read the authority
      ansible.builtin.import_tasks: status.yml

    - name: Refuse a store that does not hold the expected authority
      ansible.builtin.assert:
        that: _status.published.fingerprint | default('') == _fingerprint
        fail_msg: >-
          The store holds {{ _status.published.fingerprint | default('no authority') }}, and
          authority_fingerprint is {{ _fingerprint }}. Check authority_store and authority_region.
          After a rotation, run "terraform apply" and export the variables again.
        quiet: true

    - name: Refuse a controller that holds a different authority
      ansible.builtin.assert:
        that: >-
          _status.outcome == 'agree' or _status.local.stage == 'absent'
          or (_status.local == _status.published and not _found.identity.exists)
        fail_msg: "{{ _status.message | default('') }}"
        quiet: true

- name: Report the adoption that a real run would make
  ansible.builtin.debug:
    msg: >-
      Would adopt {{ _fingerprint }} into {{ _state_dir }}.{{ '' if _status is defined else
      ' The store was not checked, because the binary or the directory does not exist yet.' }}
  changed_when: true
  when: _status.outcome | default('') != 'agree'
