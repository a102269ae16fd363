# ansible-core 2.16 cannot compute any key of this billet_config, so only the host's own file has the paths.
all:
  hosts:
    n1:
      shared:
        node: {name: "{{ ansible_facts.hostname }}", tls: {cert: "CERT", ca: "BUNDLE"}}
      billet_config: "{{ shared | combine({'tiers': []}) }}"
