using System.Collections.Concurrent;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Client.Consuming;

/// <summary>
/// Fetches partitions from their leaders, as long as few answers of that leader wait to be read, and puts the answers in the
/// order in which they came. A partition is in one fetch at a time, so its records stay in order when it moves from leader to
/// leader. Partitions come and go at any time, without the others noticing.
/// </summary>
internal sealed partial class FetchLoop : IAsyncDisposable
{
    private readonly ConcurrentQueue<PartitionCursor> _added = new();
    private readonly ConcurrentQueue<Question> _returned = new();
    private readonly Dictionary<int, BrokerFetch> _brokers = [];
    private readonly HashSet<Task> _running = [];
    private readonly List<PartitionCursor> _cursors = [];
    private readonly CancellationTokenSource _stopping;
    private readonly LoopSignal _signal = new();
    private readonly Handoff _handoff = new();
    private readonly ClusterAccess _access;
    private readonly FetchSettings _settings;
    private readonly FollowerRouting _followers;
    private readonly FetchMemory? _memory;
    private readonly ParentGate? _parents;
    private readonly Action? _onFailed;
    private readonly ITimer _timer;
    private volatile Exception? _failure;
    private volatile bool _hasEnded;
    private Task _run = Task.CompletedTask;

    /// <param name="access">The cluster.</param>
    /// <param name="settings">How to fetch.</param>
    /// <param name="onFailed">Called when the loop ends with an error, be anybody reading or not.</param>
    public FetchLoop(ClusterAccess access, FetchSettings settings, Action? onFailed = null)
    {
        (_access, _settings, _onFailed) = (access, settings, onFailed);
        _followers = new FollowerRouting(settings.Rack, settings.FetchWaitMax, access.Time);
        _memory = settings.Memory is null ? null : new FetchMemory(settings.Memory);
        _parents = settings.ReadsParentsFirst ? new ParentGate(settings, access.Logger) : null;
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(access.Stopping);
        _timer = access.Time.CreateTimer(
            static state => ((LoopSignal)state!).Give(), _signal, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>What has been fetched. Ends when every partition is done, or with the error that ended the loop.</summary>
    public FetchedSets Sets { get; } = new();

    /// <summary>Has something go on beside the loop, until that ends; an error ends the loop. Only before it is started.</summary>
    public void RunBeside(Func<CancellationToken, Task> work) => _running.Add(Task.Run(
        async () =>
        {
            try
            {
                await work(_stopping.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                // The loop has ended.
            }
            catch (Exception error)
            {
                // Not swallowed: whoever reads gets it.
                Fail(error);
            }
        },
        CancellationToken.None));

    /// <summary>Starts fetching.</summary>
    public void Start()
    {
        _access.Metadata.Changed += _signal.Give;
        _run = Task.Run(RunAsync);
    }

    /// <summary>Fetches a partition too. Any thread.</summary>
    public void Add(PartitionCursor cursor)
    {
        _added.Enqueue(cursor);
        _signal.Give();
    }

    /// <summary>Fetches a partition no more; what was fetched of it is not to be read. Any thread.</summary>
    public void Remove(PartitionCursor cursor)
    {
        cursor.IsRemoved = true;
        _signal.Give();
    }

    /// <summary>The caller begins to read this answer: the next may be fetched from its broker.</summary>
    public void Begin(FetchedSet set)
    {
        set.Broker?.RemoveUnread();
        _signal.Give();
    }

    /// <summary>The caller has read this answer, and no longer refers to it.</summary>
    public void End(FetchedSet set)
    {
        if (_memory is not null)
        {
            _memory.Give(set.HeldBytes);
            _signal.Give();
        }
    }

    /// <summary>The caller has little left to read of a partition: more may be fetched. Any thread.</summary>
    public void Release(PartitionCursor cursor)
    {
        cursor.IsHeld = false;
        _signal.Give();
    }

    /// <summary>A question has its answer, or an error. Any thread.</summary>
    /// <param name="question">The question.</param>
    /// <param name="handoff">Of the calling loop, if it can spare its thread.</param>
    public void OnReturned(Question question, Handoff? handoff)
    {
        if (_hasEnded)
        {
            return;
        }

        _returned.Enqueue(question);
        _signal.Give(handoff);
    }

    /// <summary>Ends the loop, and whoever reads what it fetches, with this error. Any thread.</summary>
    public void Fail(Exception reason)
    {
        _failure ??= reason;
        _signal.Give();
    }

    /// <summary>Stops fetching and waits for the loop. What brokers answer afterwards is read by nobody.</summary>
    public async ValueTask DisposeAsync()
    {
        _access.Metadata.Changed -= _signal.Give;
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _run.ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false);
        _stopping.Dispose();
        _memory?.Dispose();
    }

    private async Task RunAsync()
    {
        Exception? reason = null;
        try
        {
            await ProcessAsync(_stopping.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            reason = new ObjectDisposedException(ObjectNames.Client);
        }
        catch (Exception error)
        {
            // Not swallowed: the caller's enumeration ends with it.
            reason = error;
            _onFailed?.Invoke();
        }

        // The reader may take long over the earlier answers, and no budget counts those that it will not get.
        _hasEnded = true;
        _returned.Clear();
        _cursors.ForEach(static cursor => cursor.Question = null);
        _handoff.Dispose();
        Sets.Complete(reason);
        await _stopping.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(_running).ConfigureAwait(false);
    }

    private async Task ProcessAsync(CancellationToken cancellationToken)
    {
        using var stopping = _signal.GiveOn(cancellationToken);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_failure is { } failure)
            {
                throw failure;
            }

            while (_added.TryDequeue(out var added))
            {
                _cursors.Add(added);
                _parents?.OnCursorAdded();
            }

            _cursors.RemoveAll(static cursor => cursor.IsRemoved);
            while (_returned.TryDequeue(out var question))
            {
                Take(question);
            }

            var snapshot = _access.Metadata.Current;
            _parents?.Update(_cursors, snapshot);
            if (_settings.EndsWhenDone && _cursors.TrueForAll(
                static cursor => cursor.IsDone || (cursor.WaitsFor ?? cursor).EndError is not null))
            {
                if (_cursors.Find(static cursor => cursor.EndError is not null) is { EndError: { } unavailable })
                {
                    throw unavailable;
                }

                return;
            }

            _running.RemoveWhere(static task => task.IsCompleted);

            // A reader who waits comes first; with Begin he wakes this loop for the next fetch.
            if (!_handoff.IsPending)
            {
                var now = _access.Time.GetTimestamp();
                StartAll(snapshot, now);
                Arm(now);
            }

            await _handoff.While(_signal.WaitAsync());
        }
    }

    private void Arm(long now)
    {
        var next = long.MaxValue;
        foreach (var cursor in _cursors)
        {
            next = Math.Min(next, _followers.DeadlineOf(cursor));
            if (cursor.PausedUntil > now && !cursor.IsBusy && !cursor.IsDone)
            {
                next = Math.Min(next, cursor.PausedUntil);
            }
        }

        if (next != long.MaxValue)
        {
            var wait = TimeSpan.FromSeconds((next - now) / (double)_access.Time.TimestampFrequency);
            _timer.Change(TimerDelay.RoundUp(wait), Timeout.InfiniteTimeSpan);
        }
    }
}
