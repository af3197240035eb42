package collect

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
)

// maxLinks is how many links Linux follows in one path.
const maxLinks = 40

// firstUser is where accounts of people begin (UID_MIN in login.defs).
const firstUser = 1000

// otherUser reports an account that is neither the system's nor the collector's own.
func otherUser(uid int) bool { return uid >= firstUser && uid != os.Geteuid() }

func owner(fi fs.FileInfo) int { return int(fi.Sys().(*syscall.Stat_t).Uid) }

var errUsersLink = errors.New("symbolic link not followed, because its owner does not own the target")

// byUser reports that a link of this owner in dir may be a user's work. In a directory that
// root alone writes to it is root's, whomever chown gave it to.
func (r *nodeRoot) byUser(dir string, uid int) bool {
	if inside(dir, openDirs) {
		return uid != 0 && uid != os.Geteuid()
	}
	fi, err := r.lstat(dir)
	return otherUser(uid) && (err != nil || owner(fi) != 0 || fi.Mode()&0o022 != 0)
}

// openDirs are where any account has files.
var openDirs = []string{"/home", "/tmp"}

// resolve returns the path on the node that abs leads to, without a link in it. A user's
// link leads to that user's files only: else anybody could have root read any file.
func (r *nodeRoot) resolve(abs string) (string, error) {
	done, rest := "/", strings.Split(abs, "/")
	var users []int
	for links := 0; ; {
		next := path.Join(done, rest[0])
		fi, err := r.lstat(next)
		if err != nil {
			return "", err
		}
		if rest = rest[1:]; fi.Mode()&fs.ModeSymlink == 0 {
			if done = next; len(rest) > 0 {
				continue
			}
			if slices.ContainsFunc(users, func(uid int) bool { return uid != owner(fi) }) {
				return "", errUsersLink
			}
			return done, nil
		}
		target, err := r.readlink(next)
		if links++; err != nil || links > maxLinks {
			return "", cmp.Or[error](err, syscall.ELOOP)
		}
		if r.byUser(done, owner(fi)) {
			users = append(users, owner(fi))
		}
		if path.IsAbs(target) {
			done = "/"
		}
		rest = append(strings.Split(target, "/"), rest...)
	}
}
