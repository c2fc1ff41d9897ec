using System.Collections.Concurrent;
using System.Threading.Channels;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Channels;

/// <summary>
/// A changing set of channels and patterns, registered with every broker through one <see cref="SubscriberLink"/> each.
/// Make one change at a time, and receive with one reader.
/// </summary>
internal sealed class ChannelSubscriber : IAsyncDisposable
{
    /// <summary>A change waits this long for a silent broker.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);

    /// <summary>The client's changes then do not wait for it for this long, unless it answers.</summary>
    private static readonly TimeSpan SkipTime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly ClusterAccess _access;
    private readonly ConcurrentDictionary<BrokerAddress, long> _silentBrokers;
    private readonly HashSet<ChannelKey> _keys = [];
    private readonly Dictionary<BrokerAddress, SubscriberLink> _links = [];
    private readonly List<Task> _runs = [];

    // The backlog belongs in the brokers, which share its memory among subscribers and limit it.
    private readonly Channel<IReadOnlyList<ChannelDelivery>> _inbox =
        Channel.CreateBounded<IReadOnlyList<ChannelDelivery>>(1);

    // Never disposed: it has no timer, and its token outlives the subscriber.
    private readonly CancellationTokenSource _ended = new();
    private readonly CancellationTokenRegistration _onStopping;
    private bool _hasEnded;

    public ChannelSubscriber(ClusterAccess access, ConcurrentDictionary<BrokerAddress, long> silentBrokers)
    {
        access.ThrowIfDisposed();
        (_access, _silentBrokers) = (access, silentBrokers);
        access.Metadata.Changed += FollowBrokers;
        _onStopping = access.Stopping.Register(() => End(new ObjectDisposedException(ObjectNames.Client)));
    }

    /// <summary>Cancelled when it is disposed or has failed, even if nobody is receiving.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Why it has ended; null if it was disposed.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Completes when every broker that answers has the keys. After an error none is added.</summary>
    public async Task SubscribeAsync(IReadOnlyList<ChannelKey> keys, CancellationToken cancellationToken)
    {
        ChannelKey[] added;
        lock (_gate)
        {
            added = [.. keys.Where(key => !_keys.Contains(key)).Distinct()];
        }

        if (added.Length > 0 && ChannelLimits.Refuse(added.Max(static key => key.Name.Length)) is var (code, text))
        {
            throw new ClusterLogException(code, text);
        }

        try
        {
            await _access.RetryAsync(token => TrySubscribeAsync(added, token), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception)
        {
            await UnsubscribeAsync(added, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Messages that were received earlier can still have these keys.</summary>
    public Task UnsubscribeAsync(IReadOnlyList<ChannelKey> keys, CancellationToken cancellationToken) => AskAllAsync(
        () => _keys.ExceptWith(keys), link => link.UpdateAsync(SubscriberAction.Unsubscribe, keys), cancellationToken);

    /// <summary>Waits for messages. Returns none once it is disposed, and throws if it has failed.</summary>
    public async ValueTask<IReadOnlyList<ChannelDelivery>> ReceiveAsync(CancellationToken cancellationToken)
    {
        while (await _inbox.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            if (_inbox.Reader.TryRead(out var messages))
            {
                return messages;
            }
        }

        return Failure is null ? [] : throw Failure;
    }

    public async ValueTask DisposeAsync()
    {
        End(null);
        await _onStopping.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(_runs).ConfigureAwait(false);
    }

    private async Task<bool> TrySubscribeAsync(ChannelKey[] keys, CancellationToken cancellationToken)
    {
        if (_links.Count == 0)
        {
            await _access.Metadata.CatchUpAsync(failures: 0).WaitAsync(cancellationToken).ConfigureAwait(false);
            _access.Metadata.WatchBrokers();
        }

        // The links connect first. If one connected with a key that is then denied, that would end the subscriber.
        var answers = await AskAllAsync(FollowBrokers, static link => link.Attempt, cancellationToken)
            .ConfigureAwait(false);
        if (answers.Contains(null))
        {
            answers = await AskAllAsync(
                () => _keys.UnionWith(keys),
                link => link.UpdateAsync(SubscriberAction.Subscribe, keys),
                cancellationToken).ConfigureAwait(false);
        }

        // A link finds out by itself whether it was dropped, or was only not registered yet.
        answers.RemoveAll(static error => error?.Code == ErrorCode.SubscriberDropped);
        var error = Failure ?? answers.Find(static error => error is { IsTransient: false });
        ObjectDisposedException.ThrowIf(error is null && _hasEnded, this);
        return error is null && answers.Contains(null) ? true : throw error ?? answers.LastOrDefault()
            ?? new ClusterLogException(ErrorCode.LeaderNotAvailable, "No broker has confirmed the subscription.");
    }

    /// <summary>Changes the state and asks the links in one step, so a link that reconnects misses nothing.</summary>
    /// <returns>For each broker that answered in time, its error or null.</returns>
    private async Task<List<ClusterLogException?>> AskAllAsync(
        Action change, Func<SubscriberLink, Task<ClusterLogException?>> ask, CancellationToken cancellationToken)
    {
        List<(BrokerAddress Broker, Task<ClusterLogException?> Answer)> asked;
        lock (_gate)
        {
            change();
            asked = [.. _links.Select(pair => (pair.Key, ask(pair.Value)))];
        }

        var awaited = asked.FindAll(one => !IsSkipped(one.Broker)) is { Count: > 0 } answering ? answering : asked;
        Task all = Task.WhenAll(awaited.Select(static one => one.Answer));
        await all.WaitAsync(SilenceMax, _access.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        List<ClusterLogException?> answers = [];
        foreach (var (broker, answer) in awaited)
        {
            if (answer.IsCompleted)
            {
                answers.Add(await answer.ConfigureAwait(false));
            }
            else
            {
                _silentBrokers[broker] = _access.Time.GetTimestamp();
            }
        }

        return answers;
    }

    private bool IsSkipped(BrokerAddress broker) =>
        _silentBrokers.TryGetValue(broker, out var since) && _access.Time.GetElapsedTime(since) < SkipTime;

    private void FollowBrokers()
    {
        lock (_gate)
        {
            var brokers = _hasEnded ? [] : _access.Metadata.Current.Brokers.Values.ToList();
            foreach (var gone in _links.Keys.Except(brokers).ToList())
            {
                _links[gone].Stop();
                _links.Remove(gone);
            }

            foreach (var broker in brokers.Except(_links.Keys).ToList())
            {
                var link = _links[broker] = new(_access, broker, _gate, _keys, _inbox.Writer)
                {
                    OnAnswer = () => _silentBrokers.TryRemove(broker, out _),
                    OnFailure = End,
                };
                _runs.RemoveAll(static run => run.IsCompleted);
                _runs.Add(Task.Run(link.RunAsync));
            }
        }
    }

    private void End(Exception? failure)
    {
        lock (_gate)
        {
            if (_hasEnded)
            {
                return;
            }

            (_hasEnded, Failure) = (true, failure);
            FollowBrokers();
        }

        _access.Metadata.Changed -= FollowBrokers;
        _ended.Cancel();
        _inbox.Writer.Complete();
    }
}
