using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>A least-recently-used cache of downloads. Those in progress count against its size, and are shared. Thread safe.</summary>
/// <param name="bytesMax">Exceeded only by a single item that is larger.</param>
internal sealed class BlockCache<T>(long bytesMax)
    where T : class
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string, long), LinkedListNode<Item>> _items = [];

    // In eviction order.
    private readonly LinkedList<Item> _order = new();
    private TaskCompletionSource? _unpinned;
    private long _bytes;
    private long _aheadBytes;

    /// <summary>Where loads rent their <see cref="Item.Buffer"/>.</summary>
    public ReadMemory Memory { get; } = new();

    /// <summary>Waits for an item, loading it if needed. It stays valid until <see cref="Release"/>. A failed load is not cached.</summary>
    /// <param name="cancellationToken">Ends the wait, but not the load.</param>
    public async Task<Item> AcquireAsync((string, long) key, int bytes, Func<Item, Task<T>> load, CancellationToken cancellationToken)
    {
        Item? item;
        while ((item = TryPin(key, bytes, load, out var room)) is null)
        {
            await room.WaitAsync(cancellationToken);
        }

        try
        {
            await item.Loaded.WaitAsync(cancellationToken);
            return item.Failure is { } failure ? throw new IOException(failure.Message, failure) : item;
        }
        catch (Exception)
        {
            Release(item);
            throw;
        }
    }

    /// <summary>Starts a load unless unread items would fill half of the cache. Returns the value if it is there already.</summary>
    public T? Prefetch((string, long) key, int bytes, Func<Item, Task<T>> load)
    {
        lock (_gate)
        {
            if (!_items.TryGetValue(key, out var node) && _aheadBytes + bytes <= bytesMax / 2)
            {
                TryAdd(key, bytes, load);
            }

            return node?.Value.Value;
        }
    }

    /// <summary>Whether an item is loaded or being loaded.</summary>
    public bool Contains((string, long) key)
    {
        lock (_gate)
        {
            return _items.ContainsKey(key);
        }
    }

    public void Release(Item item)
    {
        lock (_gate)
        {
            if (--item.Pins == 0)
            {
                _unpinned?.SetResult();
                _unpinned = null;
            }
        }
    }

    /// <summary>Waits for the loads in progress.</summary>
    public Task DrainAsync()
    {
        lock (_gate)
        {
            return Task.WhenAll(_order.Select(static item => item.Loaded));
        }
    }

    private Item? TryPin((string, long) key, int bytes, Func<Item, Task<T>> load, out Task room)
    {
        lock (_gate)
        {
            if ((_items.GetValueOrDefault(key) ?? TryAdd(key, bytes, load)) is not { } node)
            {
                room = WaitForRoomAsync();
                return null;
            }

            room = Task.CompletedTask;
            MarkRead(node.Value);
            _order.Remove(node);
            _order.AddLast(node);
            node.Value.Pins++;
            return node.Value;
        }
    }

    // WaitAsync on the source's own task would always pass through the thread pool, which the simulator cannot replay.
    private async Task WaitForRoomAsync() => await (_unpinned ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    private LinkedListNode<Item>? TryAdd((string, long) key, int bytes, Func<Item, Task<T>> load)
    {
        while (_bytes > 0 && _bytes + bytes > bytesMax)
        {
            if (_order.FirstOrDefault(static item => item.Pins == 0) is not { } oldest)
            {
                return null;
            }

            Remove(oldest);
        }

        var added = new Item(key, bytes);
        (_bytes, _aheadBytes) = (_bytes + bytes, _aheadBytes + bytes);
        added.Loaded = LoadAsync(added, load);
        return _items[key] = _order.AddLast(added);
    }

    private async Task LoadAsync(Item item, Func<Item, Task<T>> load)
    {
        try
        {
            // Leaves the lock and the caller's thread.
            await Task.Yield();
            item.Value = await load(item);
        }
        catch (Exception error)
        {
            // Those who wait for it rethrow.
            item.Failure = error;
            lock (_gate)
            {
                Remove(item);
            }
        }

        Release(item);
    }

    private void Remove(Item item)
    {
        _items.Remove(item.Key, out var node);
        _order.Remove(node!);
        _bytes -= item.Bytes;
        MarkRead(item);
        if (item.Buffer is { } buffer)
        {
            Memory.Return(buffer);
        }
    }

    private void MarkRead(Item item) => (_aheadBytes, item.IsRead) = (_aheadBytes - (item.IsRead ? 0 : item.Bytes), true);

    internal sealed class Item((string, long) key, int bytes)
    {
        public (string, long) Key => key;

        public int Bytes => bytes;

        public T? Value { get; set; }

        /// <summary>Returned to <see cref="Memory"/> on eviction.</summary>
        public byte[]? Buffer { get; set; }

        public Task Loaded { get; set; } = Task.CompletedTask;

        public Exception? Failure { get; set; }

        /// <summary>Its readers and its load.</summary>
        public int Pins { get; set; } = 1;

        public bool IsRead { get; set; }
    }
}
