using ClusterLog.Broker.State.Accounts;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>
/// The subscribers of one broker, and the messages that wait for them. Subscribers register with every broker, so
/// brokers exchange nothing (ADR 0055). Thread safe.
/// </summary>
/// <param name="onSlow">Called under the lock for each subscriber that is dropped for its backlog.</param>
internal sealed class ChannelHub(Action<Caller, long> onSlow)
{
    private const int EntryBytes = 32;
    private const int PollBytesMax = 128 << 10;

    private readonly Lock _gate = new();
    private readonly Dictionary<(Caller, long), Subscriber> _subscribers = [];
    private readonly SubscriptionTable _table = new(ChannelLimits.Subscriptions.Bytes);
    private long _backlogBytes;

    public (long Subscribers, long BacklogBytes) Measure()
    {
        lock (_gate)
        {
            return (_subscribers.Count, _backlogBytes);
        }
    }

    public void Open(Caller caller, long id, string? tenant)
    {
        var subscriber = new Subscriber(caller, id, tenant);
        lock (_gate)
        {
            Close(caller, id);
            _table.Charge(subscriber, SubscriptionTable.SubscriberBytes);
            _subscribers.Add(subscriber.Key, subscriber);
            subscriber.OnDisconnect = caller.Closed.UnsafeRegister(_ => Close(caller, id), null);
        }
    }

    /// <returns>Whether it was open.</returns>
    public bool Close(Caller caller, long id, BrokerException? reason = null)
    {
        lock (_gate)
        {
            if (!_subscribers.Remove((caller, id), out var subscriber))
            {
                return false;
            }

            _table.Remove(subscriber, [.. subscriber.Members.Keys]);
            _table.Charge(subscriber, -SubscriptionTable.SubscriberBytes);
            while (subscriber.Backlog.Count > 0)
            {
                Dequeue(subscriber);
            }

            subscriber.End = reason ?? new(ErrorCode.ShuttingDown, "The subscriber was closed.");
            subscriber.OnDisconnect.Unregister();
            subscriber.Wake();
            return true;
        }
    }

    /// <exception cref="BrokerException">SubscriberDropped.</exception>
    public Subscriber Find(Caller caller, long id)
    {
        lock (_gate)
        {
            return _subscribers.GetValueOrDefault((caller, id)) ?? throw Dropped();
        }
    }

    /// <param name="rules">The ACLs that allow the keys.</param>
    public void Subscribe(Subscriber subscriber, IEnumerable<ChannelKey> keys, SecuritySnapshot rules)
    {
        lock (_gate)
        {
            _table.Add(subscriber.End is { } end ? throw end : subscriber, keys);
            subscriber.CheckedRules = ReferenceEquals(subscriber.CheckedRules, rules) ? rules : null;
        }
    }

    public void Unsubscribe(Subscriber subscriber, IEnumerable<ChannelKey> keys)
    {
        lock (_gate)
        {
            _table.Remove(subscriber, keys);
        }
    }

    /// <summary>The subscriptions that were not checked against these ACLs. The caller must check them.</summary>
    public ChannelKey[] TakeUnchecked(Subscriber subscriber, SecuritySnapshot rules)
    {
        lock (_gate)
        {
            var isChecked = ReferenceEquals(subscriber.CheckedRules, rules);
            subscriber.CheckedRules = rules;
            return isChecked ? [] : [.. subscriber.Members.Keys];
        }
    }

    /// <returns>The number of subscriptions that matched.</returns>
    public int Publish(ChannelKey channel, ReadOnlyMemory<byte> value)
    {
        var patterns = channel.Kind == ChannelKind.Channel
            ? Array.FindAll(_table.Patterns, pattern => ChannelGlob.IsMatch(pattern.Name.Span, channel.Name.Span))
            : [];
        var message = new SharedMessage(channel.Name, value);
        lock (_gate)
        {
            var needsDrops = Enqueue(channel, message);
            foreach (var pattern in patterns)
            {
                needsDrops |= Enqueue(pattern, message);
            }

            var receivers = message.References;
            if (needsDrops)
            {
                DropSlowest();
            }

            return receivers;
        }
    }

    /// <summary>Completes when there is a message, the subscriber has ended, or another poll waits instead.</summary>
    public Task WaitAsync(Subscriber subscriber)
    {
        lock (_gate)
        {
            subscriber.Wake();
            return subscriber.Backlog.Count > 0 || subscriber.End is not null
                ? Task.CompletedTask
                : (subscriber.Waiter = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <param name="reserve">Gets the size of the result. If it throws, the backlog stays as it is.</param>
    public List<ChannelDelivery> Take(Subscriber subscriber, Action<long> reserve)
    {
        lock (_gate)
        {
            var (taken, count, bytes) = (new List<ChannelDelivery>(), 0, 0L);
            foreach (var (member, message) in subscriber.End is { } end ? throw end : subscriber.Backlog)
            {
                var size = member.HasLeft ? 0 : EntryBytes + member.Key.Name.Length + message.Channel.Length
                    + message.Value.Length;
                if (taken.Count == ChannelLimits.ItemsMax || (bytes > 0 && bytes + size > PollBytesMax))
                {
                    break;
                }

                (count, bytes) = (count + 1, bytes + size);
                if (!member.HasLeft)
                {
                    taken.Add(new(member.Key, message.Channel, message.Value));
                }
            }

            reserve(bytes);
            for (; count > 0; count--)
            {
                Dequeue(subscriber);
            }

            if (SubscriptionTable.IsSparse(subscriber.Backlog.Count, subscriber.Backlog.Capacity))
            {
                subscriber.Backlog.TrimExcess();
            }

            return taken;
        }
    }

    public ChannelCount Count(ChannelKey key)
    {
        lock (_gate)
        {
            return new(key, _table.MembersOf(key)?.Count ?? 0);
        }
    }

    public List<ChannelCount> List(ChannelKind kind)
    {
        lock (_gate)
        {
            return _table.List(kind);
        }
    }

    private static BrokerException Dropped() => new(
        ErrorCode.SubscriberDropped,
        "The broker dropped the subscriber, because it read too slowly. It keeps at most "
        + $"{ChannelLimits.SubscriberBacklogBytesMax >> 20} MiB for one subscriber, and "
        + $"{ChannelLimits.Backlog.Bytes >> 20} MiB for all.");

    /// <returns>Whether a limit is exceeded.</returns>
    private bool Enqueue(ChannelKey key, SharedMessage message)
    {
        if (_table.MembersOf(key) is not { } members)
        {
            return false;
        }

        var isExceeded = false;
        foreach (var member in members)
        {
            var subscriber = member.Subscriber;
            subscriber.Backlog.Enqueue((member, message));
            subscriber.BacklogBytes += message.SizeBytes;
            _backlogBytes += EntryBytes + (message.References++ == 0 ? message.SizeBytes : 0);
            isExceeded |= IsSlow(subscriber);
            subscriber.Wake();
        }

        return isExceeded;
    }

    private void Dequeue(Subscriber subscriber)
    {
        var (_, message) = subscriber.Backlog.Dequeue();
        subscriber.BacklogBytes -= message.SizeBytes;
        _backlogBytes -= EntryBytes + (--message.References == 0 ? message.SizeBytes : 0);
    }

    private bool IsSlow(Subscriber subscriber) =>
        subscriber.BacklogBytes > ChannelLimits.SubscriberBacklogBytesMax
        || _backlogBytes > ChannelLimits.Backlog.Bytes;

    private void DropSlowest()
    {
        var slowestFirst = _subscribers.Values.OrderByDescending(static one => one.BacklogBytes).ToList();
        foreach (var subscriber in slowestFirst.TakeWhile(IsSlow))
        {
            onSlow(subscriber.Key.Caller, subscriber.BacklogBytes);
            Close(subscriber.Key.Caller, subscriber.Key.Id, Dropped());
        }
    }
}
