---
- name: Record the overlap
  ansible.builtin.copy:
    content: "{{ _authority_loaded_overlap }}"
    dest: "{{ _authority_overlap_file }}"
    owner: "{{ _authority_user }}"
    group: "{{ _authority_group }}"
    mode: "0600"
