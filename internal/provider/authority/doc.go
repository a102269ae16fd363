// Package authority implements billet_wire_authority (resource, data source and ephemeral
// resource). Package wireshare decides which authority may be written where.
//
// "The Terraform layer" in DESIGN.md defines the terms that this package uses.
//
// # Requests to AWS
//
// requests_acc_test.go lists the requests of each step, for a resource with state_dir. Three rules
// go with that list:
//
//   - Each provider start sends GetCallerIdentity, which needs no permission. Without an account
//     guard, skip_credentials_validation skips that request.
//   - The plan of a secret's deletion sends DescribeSecret, to check for replicas. So does the
//     refusal of an invalid value, to check for automatic rotation.
//   - Under aws.metadata_only, a refresh sends only DescribeSecret.
//
// The store's settings, which settings.go introduces, add these requests:
//
//   - With managed settings, an ordinary refresh adds one request: DescribeSecret, or
//     ListTagsForResource for a parameter's tags.
//   - If a new secret's only settings are default_tags that AWS may reject, the plan sends
//     DescribeSecret, to learn whether apply would send those tags.
//   - With a secret's kms_key_id, a create, publish or update adds DescribeSecret to compare the
//     keys.
//   - Changed settings of a secret add DescribeSecret, then UpdateSecret, TagResource and
//     UntagResource as needed.
//   - Changed tags of a parameter add ListTagsForResource, then AddTagsToResource and
//     RemoveTagsFromResource as needed.
//   - With a parameter's kms_key_id, a publish needs no DescribeParameters. An adoption, a version
//     from another writer, or a denied change of the key adds that lookup of the key.
package authority
