using System.Collections.Concurrent;
using ClusterLog.Client.Channels;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Broadcasts messages that are not stored. Each current subscriber of a channel gets a message at most once.
/// Channels need not be created. Thread safe.
/// </summary>
public sealed class ChannelClient
{
    private readonly ClusterAccess _access;
    private readonly ChannelPublisher _publisher;
    private readonly ConcurrentDictionary<BrokerAddress, long> _silentBrokers = [];

    internal ChannelClient(ClusterAccess access) => (_access, _publisher) = (access, new(access));

    /// <summary>
    /// Publishes a message. Subscribers get this client's messages in the order of the calls, which need not wait for
    /// each other. A message whose outcome is unknown is not sent again. Needs Write on the channel.
    /// </summary>
    /// <param name="channel">Any name of up to 1,024 bytes.</param>
    /// <param name="value">Up to 4 MiB. It is copied.</param>
    /// <param name="cancellationToken">Cancels the wait; the message may still be published.</param>
    /// <returns>The number of subscriptions that matched, in the whole cluster.</returns>
    public Task<int> PublishAsync(
        string channel, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(channel);
        return PublishAsync(ChannelKey.Of(ChannelKind.Channel, channel), value).WaitAsync(cancellationToken);
    }

    /// <summary>
    /// Subscribes. Once this completes, the subscription gets what is published through any reachable broker. A message
    /// that matches several of its channels and patterns arrives once for each.
    /// </summary>
    /// <param name="channels">The names. Each needs Read.</param>
    /// <param name="patterns">
    /// Globs with <c>*</c>, <c>?</c> and <c>[a-z]</c>. Each needs Read on the prefix before its first wildcard.
    /// </param>
    /// <param name="cancellationToken">Cancels this call, but not the subscription that it has returned.</param>
    public async Task<ChannelSubscription> SubscribeAsync(
        IReadOnlyList<string> channels,
        IReadOnlyList<string>? patterns = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(channels);
        ChannelKey[] keys =
        [
            .. channels.Select(static name => ChannelKey.Of(ChannelKind.Channel, name)),
            .. (patterns ?? []).Select(static name => ChannelKey.Of(ChannelKind.Pattern, name)),
        ];
        var subscriber = keys.Length > 0
            ? OpenSubscriber()
            : throw new ArgumentException("Specify at least one channel or pattern.", nameof(channels));
        try
        {
            await subscriber.SubscribeAsync(keys, cancellationToken).ConfigureAwait(false);
            return new(subscriber);
        }
        catch (Exception)
        {
            await subscriber.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Lists the channels, then the patterns, that have subscribers. Each needs Describe.</summary>
    /// <param name="filter">A glob for the names; null for all.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<ChannelDescription>> ListAsync(
        string? filter = null, CancellationToken cancellationToken = default)
    {
        var glob = ChannelKey.Of(ChannelKind.Pattern, filter ?? "*").Name;
        var channels = await ListAsync(ChannelKind.Channel, glob, cancellationToken).ConfigureAwait(false);
        var patterns = await ListAsync(ChannelKind.Pattern, glob, cancellationToken).ConfigureAwait(false);
        return
        [
            .. from one in channels.Concat(patterns)
               select new ChannelDescription(one.Key.ToString(), one.Key.Kind == ChannelKind.Pattern, one.Subscribers),
        ];
    }

    internal Task<int> PublishAsync(ChannelKey channel, ReadOnlyMemory<byte> value) =>
        _publisher.PublishAsync(channel, value);

    internal ChannelSubscriber OpenSubscriber() => new(_access, _silentBrokers);

    internal async Task<List<ChannelCount>> ListAsync(
        ChannelKind kind, ReadOnlyMemory<byte> filter, CancellationToken cancellationToken)
    {
        List<ChannelCount> all = [];
        IReadOnlyList<ChannelCount> page;
        do
        {
            byte[] from = all.Count == 0 ? [] : [.. all[^1].Key.Name.ToArray(), 0];
            all.AddRange(page = await AskAsync(new(kind, filter, from, []), cancellationToken).ConfigureAwait(false));
        }
        while (page.Count == ChannelLimits.ItemsMax);
        return all;
    }

    internal async Task<List<ChannelCount>> CountAsync(
        IEnumerable<ChannelKey> keys, CancellationToken cancellationToken)
    {
        List<ChannelCount> all = [];
        foreach (var chunk in keys.Chunk(ChannelLimits.ItemsMax))
        {
            var request = new ListChannelsRequest(default, default, default, chunk);
            all.AddRange(await AskAsync(request, cancellationToken).ConfigureAwait(false));
        }

        return all;
    }

    // Every broker knows all subscribers.
    private async Task<IReadOnlyList<ChannelCount>> AskAsync(
        ListChannelsRequest request, CancellationToken cancellationToken)
    {
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<ListChannelsRequest, ListChannelsResponse>(request, token),
            cancellationToken).ConfigureAwait(false);
        return response.Channels;
    }
}
