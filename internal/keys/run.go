package keys

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

const (
	firstRetry = 5 * time.Second
	lastRetry  = time.Minute
	// watchPatience is how long a restore waits for the watch to show the loss.
	watchPatience = 5 * time.Second
)

// RunOptions configures Run.
type RunOptions struct {
	// Report receives each failure, and a *RestoredError for each restore.
	Report func(error)
	// FieldManager is this program's name in managedFields. A RestoredError never blames that name.
	FieldManager string
}

// Run watches the Secret until ctx ends, and restores the keys whenever the Secret is deleted or
// emptied. ensured is the result of EnsureSecret, and holds the first keys to restore. Run is what
// the resource's hold_for does.
//
// Run does not use Decide, and has one rule: a lost key is replaced by the keys that the Secret held
// last, whoever wrote those keys. Run never generates a key, and never changes existing keys.
//
// A failure is retried after 5 seconds, and then at doubling intervals of up to a minute. Invalid
// data and a terminating Secret are not retried, because only a change of the Secret can help.
func (p *Provisioner) Run(ctx context.Context, ensured Result, options RunOptions) {
	r := &restorer{
		provisioner: p, report: options.Report, blame: blame{ownManager: options.FieldManager},
		queue: workqueue.NewTypedRateLimitingQueue(
			workqueue.NewTypedItemExponentialFailureRateLimiter[string](firstRetry, lastRetry)),
	}
	defer r.queue.ShutDown()
	defer context.AfterFunc(ctx, r.queue.ShutDown)()
	r.remember(ensured.stored)
	r.labelled = r.uid

	informer := newInformer(p.client, p.namespace, p.name, r.report, ensured.stored.secret(),
		cache.ResourceEventHandlerFuncs{
			AddFunc:    func(object any) { r.onEvent(object, secretChanged) },
			UpdateFunc: func(_, object any) { r.onEvent(object, secretChanged) },
			DeleteFunc: func(object any) { r.onEvent(object, secretDeleted) },
		})
	r.queue.Add(p.name) // a Secret that does not exist raises no event
	go informer.RunWithContext(ctx)
	for {
		item, shutdown := r.queue.Get()
		if shutdown {
			return
		}
		r.schedule(ctx, item, r.sync(ctx))
		r.queue.Done(item)
	}
}

// restorer is the state of one Run. The informer's goroutine uses only history, blame and queue.
type restorer struct {
	provisioner *Provisioner
	report      func(error)
	queue       workqueue.TypedRateLimitingInterface[string]
	history     watchHistory
	blame       blame
	// keys are the keys to restore, and uid is the Secret that held them.
	keys *Keyring
	uid  types.UID
	// labelled is the last Secret that received the labels and annotations.
	labelled types.UID
	// eventsBeforeSync counts the watch events that came before the current sync began.
	eventsBeforeSync int
	// waitingSince is when a read first found a loss that the watch has not shown yet.
	waitingSince time.Time
}

func (r *restorer) onEvent(object any, event watchEvent) {
	if secret := secretIn(object); secret != nil {
		r.blame.observe(secret)
		r.history.record(secret, event)
	}
	r.queue.Add(r.provisioner.name)
}

// sync reads the Secret, and restores the keys if they are lost.
func (r *restorer) sync(ctx context.Context) error {
	r.eventsBeforeSync = r.history.count()
	w := r.provisioner.newWriter()
	current, err := w.read(ctx)
	for err == nil && current.ownWrite == nil {
		var result Result
		if result, err = r.attempt(ctx, w, current); err == nil {
			r.finish(result)
			return nil
		}
		current, err = w.readBack(ctx, err)
	}
	if err == nil {
		r.finish(*current.ownWrite)
	}
	return err
}

func (r *restorer) attempt(ctx context.Context, w *writer, current snapshot) (Result, error) {
	r.blame.observe(current.secret())
	if current.keys.Empty() {
		if err := r.catchUp(current); err != nil {
			return Result{}, err
		}
		return w.writeKeys(ctx, current, Restore, r.keys.Fingerprints(), r.keys)
	}
	if current.Terminating() {
		return Result{}, deletingError(current.Observation)
	}
	r.remember(current)
	// Whoever recreated the Secret did not know the labels. Labels that change on the same Secret are
	// left alone, because Run would otherwise fight the controller that changed them, without end.
	if current.UID != r.labelled {
		return w.writeMetadata(ctx, current, Keep)
	}
	return Result{Observation: current.Observation}, nil
}

// catchUp takes the keys to restore from the watch. A key that was rotated and then deleted at once
// is visible to no read, and restoring the key before it would partition the agents. catchUp returns
// errWatchBehind until the watch has shown the loss, or until watchPatience has passed.
func (r *restorer) catchUp(current snapshot) error {
	shown := r.history.hasShown(r.uid, current.secret())
	if uid, keys := r.history.takeKeys(); !keys.Empty() {
		r.uid, r.keys = uid, keys
	}
	if r.waitingSince.IsZero() {
		r.waitingSince = time.Now()
	}
	switch {
	case !shown && time.Since(r.waitingSince) < watchPatience:
		return errWatchBehind
	case r.keys.Empty():
		return &NeverReadError{}
	}
	return nil
}

// remember makes the Secret's keys the keys to restore.
func (r *restorer) remember(current snapshot) {
	r.keys, r.uid = current.keys, current.UID
	r.history.forgetKeys(r.eventsBeforeSync) // a later event can be newer than the read
	r.blame.reset(current.secret())
}

// finish records a successful sync, and reports a restore.
func (r *restorer) finish(result Result) {
	r.labelled = result.Observation.UID
	if result.Action != Restore {
		return
	}
	restored := result.Observation
	r.report(&RestoredError{
		Namespace: restored.Namespace, Name: restored.Name, Fingerprint: restored.Primary(),
		Deleted: result.Change == CreatedSecret, UID: restored.UID, By: r.blame.manager(),
	})
	r.remember(result.stored)
	r.history.expect(restored.UID)
}

// schedule reports the error of a sync, and decides when to sync again.
func (r *restorer) schedule(ctx context.Context, item string, err error) {
	if errors.Is(err, errWatchBehind) {
		r.queue.AddAfter(item, watchPatience)
		return
	}
	r.waitingSince = time.Time{}
	_, terminating := errors.AsType[*DeletingError](err)
	switch {
	case err == nil:
		r.queue.Forget(item)
	case ctx.Err() != nil:
	case terminating || errors.Is(err, ErrInvalidSecret):
		r.queue.Forget(item)
		r.report(err)
	default:
		r.queue.AddRateLimited(item)
		r.report(err)
	}
}

// RestoredError reports that Run restored the keys. A successful restore is still reported as an
// error, because the keys existed only in this process's memory, and nothing restores them later.
type RestoredError struct {
	Namespace, Name string
	// Fingerprint names the restored primary key.
	Fingerprint string
	// Deleted is true if the whole Secret was gone, and not only its keys.
	Deleted bool
	// UID identifies the Secret that holds the keys now.
	UID types.UID
	// By is the last other field manager that changed the Secret before the loss, or "" if
	// managedFields do not tell. The API server does not record a deletion in managedFields.
	By string
}

func (e *RestoredError) Error() string {
	what := "had lost its keys"
	if e.Deleted {
		what = "was deleted"
	}
	by := ""
	if e.By != "" {
		by = fmt.Sprintf(" (last changed by the field manager %q)", e.By)
	}
	return fmt.Sprintf("the Secret %s/%s %s%s; the primary key %s was restored from memory",
		e.Namespace, e.Name, what, by, e.Fingerprint)
}
