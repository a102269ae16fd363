---
- name: Record the overlap
  ansible.builtin.copy:
    content: "{{ _loaded_overlap }}"
    dest: "{{ _overlap_file }}"
    owner: "{{ _user }}"
    group: "{{ _group }}"
    mode: "0600"
