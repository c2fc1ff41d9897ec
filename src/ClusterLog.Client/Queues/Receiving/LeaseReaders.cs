namespace ClusterLog.Client.Queues;

/// <summary>Those who wait for records to work on: first come, first served. Thread safe.</summary>
/// <param name="leases">Where the records are.</param>
/// <param name="ahead">How many records are to wait while nobody wants any.</param>
internal sealed class LeaseReaders(LeaseTable leases, Prefetch ahead)
{
    private readonly Lock _gate = new();
    private readonly List<LeaseReader> _readers = [];
    private Exception? _end;
    private bool _isAheadOff;
    private volatile bool _isAbandoned;

    /// <summary>Raised when <see cref="IsAbandoned"/> becomes true, on any thread.</summary>
    public event Action? Abandoned;

    /// <summary>Raised under the lock when a reader has taken records, before the next reader can take any.</summary>
    public event Action? Served;

    /// <summary>
    /// Whether the last reader was cancelled and nothing is prefetched, so that no record is wanted soon.
    /// </summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>How many more records there should be: none until half of those ahead are gone.</summary>
    public long Wanted
    {
        get
        {
            lock (_gate)
            {
                var wanted = (_isAheadOff ? 0 : ahead.Records) - leases.WaitingCount;
                foreach (var reader in _readers)
                {
                    wanted += reader.RecordsMax;
                }

                // A few cost as much of a commit as many.
                return _readers.Count == 0 && wanted < ahead.Records / 2 ? 0 : wanted;
            }
        }
    }

    /// <summary>When the next of them stops waiting, as a timestamp; long.MaxValue for never, null if nobody waits any more.</summary>
    public long? NextEnd(long now)
    {
        lock (_gate)
        {
            long? next = _isAheadOff || ahead.Records == 0 ? null : long.MaxValue;
            foreach (var reader in _readers)
            {
                next = reader.EndsAt > now ? Math.Min(next ?? long.MaxValue, reader.EndsAt) : next;
            }

            return next;
        }
    }

    /// <summary>
    /// When the last of those came whose time is over: they only need to know whether there was anything then. Below 0 for none.
    /// </summary>
    public long LastOver(long now)
    {
        lock (_gate)
        {
            var last = -1L;
            foreach (var reader in _readers)
            {
                last = reader.EndsAt <= now ? Math.Max(last, reader.StartedAt) : last;
            }

            return last;
        }
    }

    /// <summary>One more waits. Fails once <see cref="Close"/> was called.</summary>
    public async Task<IReadOnlyList<HeldLease>> WaitAsync(LeaseReader reader, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            if (_end is { } end)
            {
                throw end;
            }

            (_isAheadOff, _isAbandoned) = (false, false);
            _readers.Add(reader);
        }

        Serve();
        using (cancellationToken.Register(() => Remove(reader, cancellationToken)))
        {
            return await reader.Leases.Task.ConfigureAwait(false);
        }
    }

    /// <summary>Gives them the records that wait.</summary>
    public void Serve()
    {
        lock (_gate)
        {
            while (_readers.Count > 0 && leases.Take(_readers[0].RecordsMax) is { Count: > 0 } taken)
            {
                ahead.OnTaken(taken.Count);
                Served?.Invoke();
                _readers[0].Leases.SetResult(taken);
                _readers.RemoveAt(0);
            }
        }
    }

    /// <summary>Sends those away, with nothing, for whom there is nothing.</summary>
    public void SendAway(Predicate<LeaseReader> isInVain)
    {
        lock (_gate)
        {
            foreach (var reader in _readers.FindAll(isInVain))
            {
                _readers.Remove(reader);
                reader.Leases.SetResult([]);
            }
        }
    }

    /// <summary>Tells those whose time was over at a timestamp why nobody knows whether there are records. They may ask again.</summary>
    public void Fail(long endedBy, ClusterLogException error)
    {
        lock (_gate)
        {
            foreach (var reader in _readers.FindAll(reader => reader.EndsAt <= endedBy))
            {
                _readers.Remove(reader);
                reader.Leases.SetException(error);
            }
        }
    }

    /// <summary>
    /// Nobody has come to records that waited: until somebody wants the next, none are to wait.
    /// </summary>
    public void StopAhead()
    {
        lock (_gate)
        {
            _isAheadOff = true;
        }
    }

    /// <summary>There will be no more records, for this reason.</summary>
    public void Close(Exception reason)
    {
        lock (_gate)
        {
            _end = reason;
            _readers.ForEach(reader => reader.Leases.SetException(reason));
            _readers.Clear();
        }
    }

    private void Remove(LeaseReader reader, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // Who has got records meanwhile has them.
            if (_readers.Remove(reader))
            {
                _isAbandoned = _readers.Count == 0 && ahead.Records == 0;
                reader.Leases.SetCanceled(cancellationToken);
            }
        }

        if (_isAbandoned)
        {
            Abandoned?.Invoke();
        }
    }
}
