using System.Runtime.ExceptionServices;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// Has several syncs under way at a time, of which a disk does many in little more time than one. On the caller's thread and on threads of
/// its own, started when they are first needed: those of the pool must not wait for a disk. One caller at a time.
/// </summary>
/// <param name="atOnceMax">How many at most; with 1 the caller's thread does them all, in order.</param>
/// <param name="portable">Whether to wait without a futex.</param>
internal sealed class SyncThreads(int atOnceMax, bool portable) : IDisposable
{
    // Nothing is due by the clock: each wait here ends by a signal.
    private static readonly TimeSpan LongWait = TimeSpan.FromHours(1);

    private readonly List<StorageThread> _helpers = [];
    private readonly WakeSignal _allDone = new(portable);
    private volatile Round? _round;

    /// <summary>
    /// Returns when all are done. If any has failed it throws, once none is under way any more: a full disk, which callers wait out,
    /// only where nothing worse has happened.
    /// </summary>
    public void Run<T>(List<T> items, Action<T> sync)
    {
        if (atOnceMax == 1 || items.Count <= 1)
        {
            items.ForEach(sync);
            return;
        }

        var helpers = Math.Min(items.Count, atOnceMax) - 1;
        StartHelpers(helpers);
        var round = _round = new Round(items.Count, index => sync(items[index]), _allDone);
        for (var i = 0; i < helpers; i++)
        {
            _helpers[i].Signal();
        }

        while (round.DoNext())
        {
        }

        while (!round.IsDone)
        {
#pragma warning disable RS0030 // The segment writer waits for the disk on its own thread, without the thread pool.
            _allDone.Wait(LongWait);
#pragma warning restore RS0030
        }

        _round = null;
        round.ThrowIfFailed();
    }

    public void Dispose()
    {
        _helpers.ForEach(static helper => helper.Stop());
        _helpers.Clear();
    }

    private void StartHelpers(int count)
    {
        while (_helpers.Count < count)
        {
            // A round keeps what its syncs throw, so nothing ends these threads.
            var helper = new StorageThread(
                "sync", portable, () => _round?.DoNext() ?? false, ExceptionDispatchInfo.Throw, static () => LongWait);
            helper.Start();
            _helpers.Add(helper);
        }
    }

    /// <summary>The syncs of one call, each done by the thread that comes first. Thread safe.</summary>
    private sealed class Round(int count, Action<int> sync, WakeSignal allDone)
    {
        private readonly Exception?[] _errors = new Exception?[count];
        private int _taken;
        private int _done;

        public bool IsDone => Volatile.Read(ref _done) == _errors.Length;

        /// <summary>False when all are taken. Never throws.</summary>
        public bool DoNext()
        {
            var index = Interlocked.Increment(ref _taken) - 1;
            if (index >= _errors.Length)
            {
                return false;
            }

            try
            {
                sync(index);
            }
#pragma warning disable CA1031 // It is thrown again on the caller's thread.
            catch (Exception error)
#pragma warning restore CA1031
            {
                _errors[index] = error;
            }

            if (Interlocked.Increment(ref _done) == _errors.Length)
            {
                allDone.Give();
            }

            return true;
        }

        public void ThrowIfFailed()
        {
            if (_errors.OfType<Exception>().MinBy(static error => error is DiskFullException) is { } worst)
            {
                ExceptionDispatchInfo.Throw(worst);
            }
        }
    }
}
