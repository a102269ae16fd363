package wirecert

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Inaccessible lists the paths that billet needs and that its user, the owner of the state
// directory, cannot use. Both lists are sorted.
type Inaccessible struct {
	// Misowned paths belong to another user, as after a restore or a rotation by root.
	Misowned []string
	// Unreadable paths have a mode that denies their own owner.
	Unreadable []string
}

// FindInaccessible checks owners and modes instead of opening the files, because root can open
// every file. It skips a path that it cannot inspect; reading the authority reports that error.
func FindInaccessible(stateDir string) Inaccessible {
	var found Inaccessible
	owner, group, err := safefile.Owner(stateDir)
	if err != nil || owner <= 0 {
		return found
	}
	const read, write, search = 4, 2, 1
	uses := map[string]fs.FileMode{
		filepath.Join(stateDir, dirName): read | write | search, LockPath(stateDir): read | write,
		filepath.Join(stateDir, idName): read,
	}
	for _, name := range Names() {
		uses[Path(stateDir, name)] = read
	}
	for path, need := range uses {
		info, err := os.Lstat(path)
		uid, gid, unknown := safefile.Owner(path)
		// Skip symbolic links: reading the authority refuses them anyway, and a chown or chmod command
		// printed for a link would change the link's target.
		if err != nil || unknown != nil || info.Mode()&fs.ModeSymlink != 0 {
			continue
		}
		may := info.Mode() & 7
		if gid == group {
			may = info.Mode() >> 3 & 7
		}
		// billet refuses a key that its group or others can read, so only the owner can use a key.
		if uid != owner && (may&need != need || isPrivateKey(info.Name())) {
			found.Misowned = append(found.Misowned, path)
		}
		// An owner may have made the authority read-only on purpose, and billet still starts.
		if need &^= write; uid == owner && (info.Mode()>>6)&need != need {
			found.Unreadable = append(found.Unreadable, path)
		}
	}
	slices.Sort(found.Misowned)
	slices.Sort(found.Unreadable)
	return found
}

// OnlyLinkChowned reports whether stateDir is another user's symbolic link to a directory of root.
// chown -R on the link leaves this state, in which billet can use the keys only if it runs as root.
func OnlyLinkChowned(stateDir string) bool {
	link, linkErr := safefile.LinkOwner(stateDir)
	owner, _, err := safefile.Owner(stateDir)
	return linkErr == nil && err == nil && link > 0 && owner == 0
}

// misowned returns the paths that belong to a different user than the state directory, so that billet
// cannot read them. Only root needs this check, because any other user's own read fails.
func misowned(stateDir string) []string {
	if os.Geteuid() != 0 {
		return nil
	}
	return FindInaccessible(stateDir).Misowned
}

// exposedKeyError refuses the key at path. Reading stops at that key, so the command also names an
// exposed previous key, which would have been read later.
func exposedKeyError(path string, mode fs.FileMode) error {
	chmod := []string{"chmod", "600", path}
	previous := filepath.Join(filepath.Dir(path), PreviousKeyName)
	if info, err := safefile.CheckRegular(previous); err == nil && previous != path && safefile.IsExposed(info) {
		chmod = append(chmod, previous)
	}
	return &FileError{Place: path, Err: ErrKeyExposed, Detail: fmt.Sprintf("its mode is %04o. This fault can hide "+
		"other faults, so correct the mode and repeat the check before billet starts. %s%s",
		mode.Perm(), safefile.BeforeChmod, paste.Block(paste.Command(chmod...)))}
}
