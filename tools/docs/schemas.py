"""Adapts the schemas before and after tfplugindocs. See generate.sh."""

import json
import re
import sys
from pathlib import Path

# The page that prints each shared nested schema, and the link to that page.
SHARED = {
    "kubernetes": (
        "index.md",
        "https://github.com/billetdev/terraform-provider-billet/blob/main/docs/index.md",
    ),
    "store": (
        "resources/wire_authority.md",
        "https://github.com/billetdev/terraform-provider-billet/blob/main/docs/resources/wire_authority.md",
    ),
}


def prepare(templates: Path) -> None:
    """Filters `terraform providers schema -json` so that every version gives the same docs/."""
    document = json.load(sys.stdin)
    [schema] = document["provider_schemas"].values()
    # Only newer Terraform versions print these two schemas, so the templates describe them by hand.
    schema.pop("resource_identity_schemas", None)
    for name, listed in schema.pop("list_resource_schemas", {}).items():
        page = "list-resources/" + name.split("_", 1)[1] + ".md.tmpl"
        documented = re.findall(r"(?m)^- `(\w+)` \(", (templates / page).read_text("utf-8"))
        arguments = sorted(listed["block"]["attributes"])
        if sorted(documented) != arguments:
            sys.exit(f"templates/{page} must list these arguments: {arguments}")
    # tfplugindocs finds a schema only under the namespace "hashicorp" or the bare name.
    document["provider_schemas"] = {"billet": schema}
    json.dump(document, sys.stdout)


def share(docs: Path) -> None:
    """Replaces each repeated nested schema with a link."""
    for page in docs.rglob("*.md"):
        text = page.read_text("utf-8")
        for name, (home, link) in SHARED.items():
            if page == docs / home:
                continue
            anchor = "nestedatt--" + name
            text = re.sub(rf'(?ms)^<a id="{anchor}(--[\w-]+)?">.*?(?=^<a id=|^## |\Z)', "", text)
            text = text.replace(f"[below for nested schema](#{anchor})", f"[nested schema]({link}#{anchor})")
        page.write_text(text.rstrip() + "\n", "utf-8")


if __name__ == "__main__":
    {"prepare": prepare, "share": share}[sys.argv[1]](Path(sys.argv[2]))
