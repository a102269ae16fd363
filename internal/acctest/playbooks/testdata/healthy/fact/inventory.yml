# Nothing gathers the facts, and the playbooks do not need these keys.
all:
  hosts:
    a:
      billet_config:
        server: {state_dir: "STATE_DIR", max_vcpu: "{{ ansible_facts.processor_vcpus }}"}
    n1:
      billet_config:
        node: {name: "{{ ansible_facts.hostname }}", tls: {cert: "CERT", ca: "BUNDLE"}}
