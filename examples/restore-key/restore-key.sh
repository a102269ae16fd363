#!/usr/bin/env bash
# Puts a gossip key back where keys_wo cannot. The provider's error prints the arguments, and
# docs/guides/key-repair.md has the procedure. Needs kubectl and openssl.
#
#   bash restore-key.sh BACKUP NAMESPACE/NAME FINGERPRINT [UID]
#
# BACKUP is a file with one key per line, or - for standard input. The script checks both ends:
#
# - The backup must begin with FINGERPRINT, because an older backup would bring back a retired key.
# - Only the Secret with UID loses its keys, because kubectl may point at a different cluster, and
#   a restarted antrea-controller may have written a new key since the error was printed.
#
# The script first saves the value that it overwrites, and prints the file's name.
set +x -euo pipefail
export LC_ALL=C

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

[[ ($# == 3 || $# == 4) && $2 == ?*/?* && $3 == SHA256:?* ]] ||
    fail 'Usage: bash restore-key.sh BACKUP NAMESPACE/NAME FINGERPRINT [UID]'
backup=$1 secret=$2 namespace=${2%%/*} name=${2#*/} fingerprint=$3 uid=${4-}
for program in kubectl openssl; do
    command -v $program >/dev/null || fail "Install $program. Nothing was written."
done

# Prints the keys of standard input, which must be valid for Antrea.
valid_keys() {
    local line number=0 keys='' char='[A-Za-z0-9+/]'
    local valid="^[[:space:]]*($char{22}==|$char{32}|$char{43}=)?[[:space:]]*\$"
    while read -r line || [[ $line ]]; do
        number=$((number + 1))
        [[ $line =~ $valid ]] ||
            fail "Line $number of the backup is not a key of 16, 24 or 32 bytes in base64."
        [[ ! ${BASH_REMATCH[1]} ]] || keys+=${BASH_REMATCH[1]}$'\n'
    done
    printf %s "$keys"
}

holds_keys() { [[ $(valid_keys 2>/dev/null) ]]; }

# Prints the fingerprint of the first of the keys.
fingerprint_of() {
    local sum
    sum=$(printf '%s\n' "${1%%$'\n'*}" | openssl base64 -d | openssl dgst -sha256 -binary | openssl base64 -A)
    echo "SHA256:${sum%=}"
}

# Prints the keys of standard input, which must be valid and begin with the fingerprint.
checked_keys() {
    local keys
    keys=$(valid_keys) || exit
    [[ $(fingerprint_of "$keys") == "$fingerprint" ]] || fail "The backup does not begin with key $fingerprint."
    printf %s "$keys"
}

# read would drop a NUL, which makes the keys invalid for Antrea.
decoded() { tr -d '[:space:]' | openssl base64 -d -A | tr '\0' '?'; }

# /dev/stdin can be a regular file in this run, and is the terminal in the next run.
backup_is_file() { [[ -f $backup && $backup != - && $backup != /dev/stdin && $backup != /dev/fd/* ]]; }

# Prints a text, and a pipeline from a command into this script.
advise() {
    local script
    script=$(printf ' %q' "$0" - "$secret" "$fingerprint" ${uid:+"$uid"})
    printf '%s\n\n    %s | bash%s\n\n' "$1" "$2" "$script"
}

# Prints a finding, and this script's command with a filter that turns the backup into plain keys.
advise_filter() {
    if backup_is_file; then
        advise "$1 Run:" "$(printf 'cat -- %q' "$backup") | $2"
    else
        advise "$1 Pipe the backup into:" "$2"
    fi
}

# gpg must open the file itself. Without GPG_TTY, gpg finds the terminal for its passphrase prompt
# through its standard input.
advise_gpg() {
    if backup_is_file; then
        advise "$1 Run:" "$(printf 'gpg --decrypt -- %q' "$backup")"
    else
        advise "$1 Run this, with the encrypted file as FILE:" 'gpg --decrypt FILE'
    fi
}

# Parses the manifest, because kubectl's annotation can also mention stringData.
has_string_data() {
    [[ $(printf %s "$1" | kubectl patch --local -f - --type merge -p '{}' -o jsonpath='{.stringData.keys}' 2>/dev/null) ]]
}

# Names the form of a refused backup, and how to get the keys from that form.
explain_form() {
    local keys text=$1 manifest="kind\"?[[:space:]]*:[[:space:]]*[\"']?Secret"
    if [[ $text != *[![:space:]]* ]]; then
        echo "The backup is empty. If it comes from a variable or a CI secret, check that the variable or secret is set. If gpg has failed, check gpg's error, and decrypt the backup again."
    elif [[ $text == $'\xef\xbb\xbf'* || $text == $'\xff\xfe'* || $text == $'\xfe\xff'* ]]; then
        echo 'The backup begins with a byte order mark. Save it as UTF-8 without a BOM.'
    elif [[ $text =~ $manifest ]] && has_string_data "$text"; then
        advise_filter "The backup is a Secret's manifest, which holds the keys in stringData.keys." \
            "kubectl patch --local -f - --type merge -p '{}' -o jsonpath='{.stringData.keys}'"
    elif [[ $text =~ $manifest ]]; then
        advise_filter "The backup is a Secret's manifest, which holds the keys encoded in data.keys." \
            "kubectl patch --local -f - --type merge -p '{}' -o jsonpath='{.data.keys}' | base64 -d"
    elif [[ $text == Salted__* || $text == U2FsdGVkX1* ]]; then
        echo 'The backup is still encrypted. Decrypt it with openssl enc -d and the options that encrypted it.'
    elif [[ $text == *'-----BEGIN PGP MESSAGE-----'* || $text == [$'\x84\x85\x8c\xc1\xc3']* ]]; then
        advise_gpg 'The backup is still encrypted.'
    elif printf %s "$text" | decoded 2>/dev/null | holds_keys; then
        advise_filter "The backup is still encoded, as data.keys is in kubectl's output." 'base64 -d'
    elif keys=$(printf %s "$text" | valid_keys 2>/dev/null); then
        # A refresh cannot see the pin, so the provider's command may name a retired key.
        echo "The backup begins with key $(fingerprint_of "$keys")."
        echo "If that key is this cluster's pin after a rotation, run this again with that fingerprint."
    fi
}

# In a pod, kubectl needs no context. A server's URL can hold a password.
if target=$(kubectl config view --minify -o jsonpath='{.clusters[0].cluster.server} {.current-context}' 2>/dev/null); then
    server=${target%% *}
    [[ $server != *@* ]] || server=${server##*@}
    cluster="context \"${target#* }\" ($server)"
else
    cluster="kubectl's default server (no context is selected)"
fi
echo "Cluster: $cluster"

object=$(kubectl --namespace="$namespace" get secret --ignore-not-found -o json -- "$name") ||
    fail "Secret $secret could not be read. Nothing was written."

# Applies a merge patch to the Secret as it was read, without a request.
patched() { printf %s "$object" | kubectl patch --local -f - --type merge -p "$@"; }

found_uid='' immutable='' terminating='' encoded=''
if [[ $object ]]; then
    fields=$(patched '{}' -o jsonpath='{.metadata.uid},{.immutable},{.metadata.deletionTimestamp},{.data.keys}')
    IFS=, read -r found_uid immutable terminating encoded < <(printf '%s\n' "$fields")
fi
live=$(printf %s "$encoded" | decoded | checked_keys 2>/dev/null) || live=''

if [[ $live && $immutable != true && ! $terminating ]]; then
    echo "Secret $secret already holds key $fingerprint. Nothing was written."
    exit
fi
if [[ $object && $found_uid != "$uid" && ($uid || $encoded || $immutable == true) ]]; then
    fail "kubectl finds a different Secret $secret than Terraform did. Nothing was written." \
        "Check kubectl's context, and plan again."
fi

# Succeeds if plain keys may be saved under the backup's name. People copy and commit a file that
# they take to be encrypted.
is_plain_backup() {
    case ${backup##*/} in *.gpg | *.gpg.* | *.pgp | *.asc | *.age | *.enc) return 1 ;; esac
    [[ ! -e $backup ]] || holds_keys <"$backup"
}

# A Secret that is about to be deleted may hold the only copy of the keys.
again='run this again'
if [[ $live && $backup != - && (-f $backup || ! -e $backup) ]]; then
    if ! is_plain_backup; then
        echo "Left $backup alone, because it is not a file of plain keys."
        backup=$(mktemp -- "$(dirname -- "$backup")/keys.backup.XXXXXX") || fail 'Nothing was written.'
        again="run this again with $backup as the backup"
    elif [[ -e $backup && $(<"$backup") != "$live" ]]; then
        earlier=$(mktemp "$backup.XXXXXX") && mv "$backup" "$earlier" || fail 'Nothing was written.'
        echo "Moved the earlier $backup to $earlier."
    fi
    (umask 077 && printf '%s\n' "$live" >"$backup")
    echo "Saved the keys of Secret $secret to $backup."
fi
# A variable cannot hold a NUL.
if [[ $backup == - ]]; then text=$(tr -d '\0'); else text=$(tr -d '\0' <"$backup"); fi ||
    fail 'The backup could not be read. Nothing was written to the Secret.'
if ! keys=$(printf %s "$text" | checked_keys); then
    explain_form "$text" >&2
    fail 'Nothing was written to the Secret. Use a decrypted backup of the key that agents use.'
fi
[[ ! $terminating ]] ||
    fail "Secret $secret is still being deleted. Keep the backup, and $again once the Secret is gone."

# The keys replace a placeholder inside the shell, because other users can see a program's arguments.
# kubectl would copy the keys to the annotation last-applied-configuration, if there is one.
manifest=$(printf '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"%s"},"data":{"keys":"@"}}' "$name")
[[ ! $object ]] || manifest=$(patched '{"immutable":null,"data":{"keys":"@"},
    "metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":null}}}' -o json)
manifest=${manifest/@/$(printf '%s\n' "${live:-$keys}" | openssl base64 -A)}

# Some shares ignore the mode. Windows has ACLs instead, which keep a home directory private.
is_private() { [[ $(ls -ld -- "$1") == d???--[-S]---* || $OSTYPE == msys || $OSTYPE == cygwin ]]; }

# Saves the Secret's value, byte for byte, in a new directory that git ignores, and prints the
# directory. The working directory comes last, because a remote Terraform run uploads it.
save_value() (
    umask 077
    for parent in "${HOME-}" "${TMPDIR-}" /tmp /dev/shm "$PWD"; do
        [[ $parent ]] || continue
        directory=$(mktemp -d -- "${parent%/}/gossip-keys.superseded-$(date -u +%Y%m%dT%H%M%SZ)-XXXXXX") || continue
        if is_private "$directory" && echo '*' >"$directory/.gitignore" &&
            printf %s "$encoded" | openssl base64 -d -A >"$directory/keys" &&
            [[ $(openssl base64 -A <"$directory/keys") == "$encoded" ]]; then
            printf %s "$directory"
            exit
        fi
        rm -rf -- "$directory"
    done 2>/dev/null
    exit 1
)

[[ $immutable != true ]] || kubectl --namespace="$namespace" auth can-i create secrets --quiet ||
    fail "An immutable Secret must be created again, and you may not create Secrets. Nothing was written."

# If the Secret already has the key, the script writes the same keys back and overwrites nothing.
if [[ $encoded && ! $live ]]; then
    saved=$(save_value) ||
        fail "The value of Secret $secret could not be saved. Nothing was written." \
            'Set TMPDIR to a writable directory that can keep a file private.'
    old=$(printf %s "$encoded" | decoded | valid_keys 2>/dev/null) || old=''
    content='invalid keys'
    [[ ! $old ]] || content="key $(fingerprint_of "$old")"
    echo "Saved the old value ($content) to $saved/keys"
    echo 'That file is not encrypted. Delete its directory once you need no undo.'
fi

verb=create
if [[ $immutable == true ]]; then
    kubectl --namespace="$namespace" delete secret --wait=false -- "$name" ||
        fail "Secret $secret is immutable and could not be deleted. Keep the backup, and $again."
elif [[ $object ]]; then
    verb=replace # fails if the Secret has changed since it was read
fi
printf %s "$manifest" | kubectl --namespace="$namespace" $verb -f - ||
    fail "Secret $secret was not restored. Keep the backup, and $again."
echo "Secret $secret in $cluster holds key $fingerprint. Delete any decrypted backup, and run terraform apply."
