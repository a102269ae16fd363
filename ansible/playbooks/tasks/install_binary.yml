---
- name: Require the host commands
  ansible.builtin.assert:
    that: _found.binary.exists or authority_binary_dir is defined
    fail_msg: >-
      {{ _binary }} does not exist on {{ inventory_hostname }}. Run "make host-binaries" in the
      provider's checkout and set authority_binary_dir to its .cache/host-binaries, or set
      authority_binary to a binary that is already on the host. Nothing was changed.
    quiet: true

- name: Install the host commands
  when: authority_binary_dir is defined
  vars:
    _architectures: { x86_64: amd64, aarch64: arm64 }
    _architecture: "{{ _architectures[ansible_facts.architecture] | default(ansible_facts.architecture) }}"
    # Without realpath, Ansible would look for a relative path inside the collection.
    _source: >-
      {{ authority_binary_dir | expanduser | realpath }}/terraform-provider-billet_linux_{{ _architecture }}
  block:
    - name: Require a binary for the host's architecture
      ansible.builtin.assert:
        that: _source is file
        fail_msg: >-
          {{ _source }} does not exist. Run "make host-binaries", and check authority_binary_dir.
          Nothing was changed.
        quiet: true

    - name: Copy the binary
      ansible.builtin.copy:
        src: "{{ _source }}"
        dest: "{{ _binary }}"
        mode: "0755"
