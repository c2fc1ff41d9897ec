using System.Runtime.ExceptionServices;

namespace ClusterLog.Storage.Disk;

/// <summary>
/// Has several syncs under way at a time, of which a disk does many in little more time than one. On threads of its own, started when
/// they are first needed: those of the pool must not wait for a disk. One caller at a time.
/// </summary>
/// <param name="atOnceMax">How many at most; with 1 the caller's thread does them all, in order.</param>
internal sealed class SyncThreads(int atOnceMax) : IDisposable
{
    // Its own monitor, since a BlockingCollection has each thread spin before it sleeps. Null ends a thread.
    private readonly Queue<Task?> _waiting = [];
    private readonly List<Thread> _threads = [];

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

        while (_threads.Count < Math.Min(items.Count, atOnceMax))
        {
            _threads.Add(new Thread(Process) { IsBackground = true, Name = "sync" });
            _threads[^1].Start();
        }

        var syncs = items.ConvertAll(item => new Task(() => sync(item)));
        syncs.ForEach(Post);
        try
        {
            Task.WhenAll(syncs).Wait();
        }
        catch (AggregateException errors)
        {
            ExceptionDispatchInfo.Throw(errors.InnerExceptions.OrderBy(static error => error is DiskFullException).First());
        }
    }

    public void Dispose()
    {
        _threads.ForEach(_ => Post(null));
        _threads.ForEach(static thread => thread.Join());
        _threads.Clear();
    }

    private void Post(Task? sync)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(sync);
            Monitor.Pulse(_waiting);
        }
    }

    private void Process()
    {
        while (Take() is { } sync)
        {
            sync.RunSynchronously(TaskScheduler.Default);
        }
    }

    private Task? Take()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0)
            {
                Monitor.Wait(_waiting);
            }

            return _waiting.Dequeue();
        }
    }
}
