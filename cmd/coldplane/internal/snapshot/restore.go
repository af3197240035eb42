// Package snapshot runs etcdutl's restore so that it leaves either whole directories or nothing.
package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"

	etcdutl "go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
)

// Config has the flags of etcdutl snapshot restore.
type Config = etcdutl.RestoreConfig

// Restore makes a data directory of a file that dbcheck has passed: bbolt can end the process on any other.
// The result is kept only if confirm succeeds. A directory that cannot be used is a *DirError.
func Restore(c Config, confirm func() error) (err error) {
	dataDir, dataErr := filepath.Abs(c.OutputDataDir)
	walDir, walErr := filepath.Abs(cmp.Or(c.OutputWALDir, filepath.Join(dataDir, "member", "wal")))
	if err := cmp.Or(dataErr, walErr); err != nil {
		return err
	}
	// etcd replaces the log's directory with all that is in it.
	if rel, err := filepath.Rel(walDir, filepath.Join(dataDir, "member", "snap")); err == nil && filepath.IsLocal(rel) {
		return &DirError{"--wal-dir", walDir, errors.New("it would hold the database too")}
	}
	data, err := stage("--data-dir", dataDir)
	if err != nil {
		return err
	}
	defer data.close(&err)
	c.OutputDataDir = data.content()
	steps := []func() error{func() error { return run(c) }, confirm}
	if inside, relErr := filepath.Rel(dataDir, walDir); relErr == nil && filepath.IsLocal(inside) {
		c.OutputWALDir = filepath.Join(c.OutputDataDir, inside)
	} else {
		var wal *staging
		if wal, err = stage("--wal-dir", walDir); err != nil {
			return err
		}
		defer wal.close(&err)
		c.OutputWALDir, steps = wal.content(), append(steps, wal.commit)
	}
	for _, step := range append(steps, data.commit) {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func run(c Config) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil { // etcd's way to refuse a database
			err = fmt.Errorf("%v", r)
		}
	}()
	return etcdutl.NewV3(zap.NewNop().WithOptions(zap.WithFatalHook(zapcore.WriteThenPanic))).Restore(c)
}
