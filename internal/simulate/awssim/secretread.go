package awssim

import "slices"

func (a *Account) getSecretValue(c Call, in input) (output, *Refusal) {
	found := a.findForRead(c, in.SecretID)
	switch {
	case found == nil:
		return nil, errNoSecret
	case !found.deletion.IsZero():
		return nil, errMarked
	}
	id, stage := in.VersionID, in.VersionStage
	if id == "" {
		if stage == "" {
			stage = currentStage
		}
		if id = found.holder(stage); id == "" {
			return nil, noValue("staging label", stage)
		}
	}
	value := found.versions[id]
	switch {
	case value == nil:
		return nil, noValue("VersionId", id)
	case stage != "" && !slices.Contains(found.stagesOf(id), stage):
		return nil, refused("InvalidRequestException",
			"You provided a VersionStage that is not associated to the provided VersionId.")
	}
	out := output{
		"ARN": found.arn, "Name": found.name, "VersionId": id, "VersionStages": found.stagesOf(id),
		"CreatedDate": seconds(value.created),
	}
	if value.binary != nil {
		out["SecretBinary"] = value.binary
	} else {
		out["SecretString"] = value.text
	}
	return out, nil
}

func (a *Account) describeSecret(c Call, in input) (output, *Refusal) {
	found := a.findForRead(c, in.SecretID)
	if found == nil {
		return nil, errNoSecret
	}
	out := output{
		"ARN": found.arn, "Name": found.name, "CreatedDate": seconds(found.created),
		"LastChangedDate": seconds(found.changed), "Tags": found.tags,
	}
	if found.tags == nil {
		delete(out, "Tags")
	}
	for field, text := range map[string]string{
		"Description": found.description, "KmsKeyId": found.key, "PrimaryRegion": found.primary,
	} {
		if text != "" {
			out[field] = text
		}
	}
	// A version without a stage is deprecated, and is not listed.
	stages := map[string][]string{}
	for id := range found.versions {
		if of := found.stagesOf(id); len(of) > 0 {
			stages[id] = of
		}
	}
	if len(stages) > 0 {
		out["VersionIdsToStages"] = stages
	}
	if !found.deletion.IsZero() {
		out["DeletedDate"] = seconds(found.deletionRequested)
	}
	if len(found.replicas) > 0 {
		status := []output{}
		for _, region := range found.replicas {
			status = append(status, output{"Region": region, "Status": "InSync"})
		}
		out["ReplicationStatus"] = status
	}
	return out, nil
}
