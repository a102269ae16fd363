version: "2"
linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - depguard
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - gochecknoinits
    - govet
    - ineffassign
    - lll
    - nilerr
    - noctx
    - staticcheck
    - unused
  settings:
    # Imports run one way: main, provider, agents, then connect, keys and wireshare, then wirecert.
    depguard:
      rules:
        below-provider:
          files: ["!**/internal/provider/**", "!**/main.go", "!**/internal/acctest/**",
                  "!**/internal/simulate/**"]
          deny:
            - pkg: github.com/hashicorp/terraform-plugin
              desc: only internal/provider knows Terraform
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider
              desc: imports run from the provider to the domain
        mechanisms:
          files: ["**/internal/{failure,redact,wait}/**", "!$test"]
          list-mode: strict
          # Every layer uses these packages, so they must not import a layer, a service client or
          # any other library.
          allow: [$gostd]
        keys:
          files: ["**/internal/keys/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect
              desc: keys knows client-go and no package of the project but failure and wait
            - pkg: github.com/billetdev/terraform-provider-billet/internal/wire
              desc: keys knows client-go and no package of the project but failure and wait
            - pkg: k8s.io/client-go/kubernetes
              desc: the clientset registers every API group
            - pkg: github.com/aws
              desc: keys knows no AWS
        agents:
          files: ["**/internal/agents/**", "!$test"]
          list-mode: strict
          # Antrea's module would bring its clientset, so the package decodes the few fields itself.
          allow:
            - $gostd
            - k8s.io/apimachinery/pkg/api/errors
            - github.com/billetdev/terraform-provider-billet/internal/connect/kube$
            - github.com/billetdev/terraform-provider-billet/internal/wait
        wirecert:
          files: ["**/internal/wirecert/**", "!$test"]
          deny:
            - pkg: net$
              desc: wirecert knows the file system and no network
            - pkg: net/http
              desc: wirecert knows the file system and no network
            - pkg: k8s.io
              desc: wirecert knows no Kubernetes
            - pkg: sigs.k8s.io
              desc: wirecert knows no Kubernetes
            - pkg: github.com/aws
              desc: wirecert knows no AWS
            - pkg: github.com/billetdev/terraform-provider-billet/internal/keys
              desc: imports run to wirecert, not from it
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect
              desc: imports run to wirecert, not from it
            - pkg: github.com/billetdev/terraform-provider-billet/internal/wireshare
              desc: imports run to wirecert, not from it
        wireshare:
          files: ["**/internal/wireshare/**", "!$test"]
          deny:
            - pkg: k8s.io
              desc: wireshare knows no Kubernetes
            - pkg: sigs.k8s.io
              desc: wireshare knows no Kubernetes
            - pkg: github.com/billetdev/terraform-provider-billet/internal/keys
              desc: keys and wireshare do not know each other
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect
              desc: wireshare takes clients as narrow interfaces
        wireshare-core:
          files:
            - "**/internal/wireshare/**"
            - "!**/internal/wireshare/secretsmanagerstore/**"
            - "!**/internal/wireshare/parameterstore/**"
            - "!**/internal/wireshare/awscall/**"
            - "!$test"
          deny:
            - pkg: github.com/aws
              desc: only the stores know their service
        provider-files:
          files: ["**/internal/provider/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile
              desc: the provider reaches a host's files only through wireshare
        provider-below:
          files: ["**/internal/provider/connection/**", "**/internal/provider/{attrs,claims,lifecycle,report}/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider/memberlist
              desc: the objects know what they share, not the other way round
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider/authority
              desc: the objects know what they share, not the other way round
        memberlist:
          files: ["**/internal/provider/memberlist/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider/authority
              desc: the objects do not know each other
            - pkg: github.com/billetdev/terraform-provider-billet/internal/wire
              desc: a Secret has no authority
        authority:
          files: ["**/internal/provider/authority/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider/memberlist
              desc: the objects do not know each other
            - pkg: github.com/billetdev/terraform-provider-billet/internal/keys
              desc: an authority has no gossip keys
        connect:
          files: ["**/internal/connect/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/keys
              desc: connect is below what it connects
            - pkg: github.com/billetdev/terraform-provider-billet/internal/wire
              desc: connect is below what it connects
        connect-setting:
          files: ["**/internal/connect/setting/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect/
              desc: setting belongs to no connection
            - pkg: k8s.io
              desc: setting belongs to no connection
            - pkg: github.com/aws
              desc: setting belongs to no connection
            - pkg: sigs.k8s.io
              desc: setting belongs to no connection
        connect-aws:
          files: ["**/internal/connect/awsclient/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect/kube
              desc: AWS knows no Kubernetes
            - pkg: k8s.io
              desc: AWS knows no Kubernetes
            - pkg: sigs.k8s.io
              desc: AWS knows no Kubernetes
        connect-kubernetes:
          files:
            - "**/internal/connect/kubeconfig/**"
            - "**/internal/connect/kube/**"
            - "!$test"
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect/awsclient
              desc: Kubernetes knows no AWS
            - pkg: github.com/aws
              desc: Kubernetes knows no AWS
        connect-kubeconfig:
          files: ["**/internal/connect/kubeconfig/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect/kube$
              desc: kubeconfig finds a cluster and does not go there
            - pkg: net/http
              desc: kubeconfig finds a cluster and does not go there
            - pkg: k8s.io/client-go/rest$
              desc: kubeconfig finds a cluster and does not go there
        acctest:
          files: ["**/internal/acctest/**", "!**/internal/acctest/harness/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/provider
              desc: of the test helpers, only the harness imports the provider
        simulated-core:
          files: ["!**/internal/simulate/**"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/simulate/terraform
              desc: outside the simulation, tests run the real CLI
        testing:
          files:
            - "!**/internal/acctest/**"
            - "!**/internal/simulate/**"
            - "!**/internal/wirecert/wirecerttest/**"
            - "!**/internal/connect/connecttest/**"
            - "!$test"
          deny:
            - pkg: testing$
              desc: the provider binary must not link the testing package
        production:
          files: ["!**/internal/acctest/**", "!**/internal/simulate/**", "!$test"]
          deny:
            - pkg: github.com/billetdev/terraform-provider-billet/internal/acctest
              desc: what runs the tests is no part of the provider
            - pkg: github.com/billetdev/terraform-provider-billet/internal/connect/connecttest
              desc: what runs the tests is no part of the provider
            - pkg: github.com/billetdev/terraform-provider-billet/internal/simulate
              desc: the simulated world is for tests
            - pkg: pgregory.net/rapid
              desc: rapid is for tests
            - pkg: k8s.io/client-go/kubernetes$
              desc: the clientset registers every API group
            - pkg: github.com/hashicorp/memberlist
              desc: memberlist is for tests
    # Only a switch that is marked //exhaustive:enforce must list every value.
    exhaustive:
      explicit-exhaustive: true
    forbidigo:
      forbid:
        - pattern: '^fmt\.Print(|f|ln)$'
          msg: standard output belongs to the plugin protocol
    lll:
      line-length: 100
      tab-width: 1
    staticcheck:
      # Report bugs only. The quick-fix suggestions and these style checks are off.
      checks: [all, -QF*, -ST1000, -ST1003, -ST1005, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023]
  exclusions:
    # Allow unchecked errors from calls such as Close after a read, or Fprint to a terminal.
    presets: [std-error-handling]
    rules:
      - path: internal/acctest/
        linters: [forbidigo, noctx]
      # Tests hold long lines of configurations.
      - path: _test\.go
        linters: [lll]
      - path-except: internal/provider/
        linters: [lll]
      # Tests fail on the results that they check, and their helper processes communicate over
      # standard output.
      - path: _test\.go
        linters: [bodyclose, errcheck, errorlint, forbidigo, noctx]
formatters:
  enable: [gofmt]
