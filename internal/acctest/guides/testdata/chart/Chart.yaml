apiVersion: v2
name: antrea
description: Replaces Antrea's chart in tests. It installs only if the memberlist Secret has keys.
version: 2.7.0 # the version that examples/pre-provision asks for
