---
namespace: billetdev
name: authority
version: 0.1.0
readme: README.md
authors:
  - The terraform-provider-billet maintainers
description: Adopt, rotate, retire and inspect the certificate authority of billet controllers.
license:
  - Apache-2.0
tags:
  - infrastructure
  - security
repository: https://github.com/billetdev/terraform-provider-billet
build_ignore:
  - .ansible
  - .ansible-lint
  - tests
