# ansible-galaxy collection install --force -r requirements.yml
collections:
  - name: https://github.com/billetdev/terraform-provider-billet.git#/ansible/
    type: git
    version: main # Pin the tag of the release that your binaries come from.
