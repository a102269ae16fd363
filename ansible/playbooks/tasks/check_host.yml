---
# What adopt requires before its first change.
- name: Check the state directory and the ledger volume
  billetdev.authority.adoption_info:
    target: "{{ _authority_target }}"
    user: "{{ _authority_user }}"
    ledger_volume: "{{ billet_ledger_volume_id | default('', true) }}"
  register: _authority_host

- name: Check that the binary exists or can be installed
  ansible.builtin.assert:
    that: ((_authority_binary_source is file) if _authority_installs_binary else _authority_host.found.binary)
    fail_msg: "{{ _authority_no_source if _authority_installs_binary else _authority_not_installed }} Nothing was changed."
    quiet: true
  vars:
    _authority_no_source: >-
      {{ _authority_binary_source }} does not exist. Download {{ _authority_binary_source | basename }} from a release
      into that directory, or correct authority_binary_dir. In the provider's checkout,
      "make host-binaries" builds the file in .cache/host-binaries.
    _authority_not_installed: >-
      {{ _authority_binary }} does not exist on {{ inventory_hostname }}. Download
      {{ _authority_binary_source | basename }} from a release and set authority_binary_dir to its directory,
      or set authority_binary to a binary that is already on the host. In the provider's checkout,
      "make host-binaries" builds the file in .cache/host-binaries.

- name: Record that the checks passed
  ansible.builtin.set_fact:
    _authority_adoption_checked: true
