using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Channels;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Services.Channels;

/// <summary>Publishes to channels, and serves their subscribers. One for each broker.</summary>
internal sealed class ChannelService
{
    private const int WaitMsMax = 60_000;

    private static readonly Comparer<ReadOnlyMemory<byte>> ByBytes =
        Comparer<ReadOnlyMemory<byte>>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    private readonly ClientServices _services;
    private readonly ChannelHub _hub;
    private readonly LogThrottle<string> _warnings;

    public ChannelService(ClientServices services)
    {
        (_services, _hub, _warnings) = (services, new(OnSlow), new(services.Time));
        Metrics.Read = _hub.Measure;
    }

    private ChannelMetrics Metrics => _services.Metrics.Channels;

    private SecuritySnapshot Rules => _services.Metadata.Snapshot.Security;

    /// <returns>The number of subscriptions that matched.</returns>
    public int Publish(ServiceRequest request, ChannelKey channel, ReadOnlyMemory<byte> value)
    {
        request.Caller.Closed.ThrowIfCancellationRequested();
        RequireLevel();
        RequireSize(channel.Name.Length, value.Length);
        if (channel.Kind == ChannelKind.Pattern)
        {
            throw new BrokerException(ErrorCode.InvalidArgument, "A message needs a channel, not a pattern.");
        }

        ChannelAccess.Require(request, channel, AclOperation.Write);
        Metrics.Published();
        return _hub.Publish(channel, value);
    }

    /// <summary>Registers a subscriber without subscriptions, until it is closed or its connection ends.</summary>
    public void Open(ServiceRequest request, long id)
    {
        RequireLevel();
        request.Access.AnyChannel();
        var user = request.Caller.Principal.Name;
        var tenant = Rules.Tenants.OfAccount(user) ?? Rules.AdministeredBy(user).FirstOrDefault();
        _hub.Open(request.Caller, id, tenant?.Name);
    }

    public void Subscribe(ServiceRequest request, long id, IReadOnlyList<ChannelKey> keys)
    {
        var rules = Rules;
        Require(request, keys, AclOperation.Read);
        _hub.Subscribe(_hub.Find(request.Caller, id), keys, rules);
    }

    public void Unsubscribe(ServiceRequest request, long id, IReadOnlyList<ChannelKey> keys) =>
        _hub.Unsubscribe(_hub.Find(request.Caller, id), keys);

    public void Close(ServiceRequest request, long id) => _hub.Close(request.Caller, id);

    /// <exception cref="BrokerException">SubscriberDropped, or AccessDenied, which also ends it.</exception>
    public async Task<IReadOnlyList<ChannelDelivery>> PollAsync(ServiceRequest request, long id, int waitMs)
    {
        var subscriber = _hub.Find(request.Caller, id);
        if (_hub.WaitAsync(subscriber) is { IsCompleted: false } news)
        {
            request.Shelve();
            await request.WaitForNewsAsync(news, TimeSpan.FromMilliseconds(Math.Clamp(waitMs, 0, WaitMsMax)));
        }

        if (request.Access.Mode == AuthorizationMode.Enforce
            && _hub.TakeUnchecked(subscriber, Rules) is { Length: > 0 } keys)
        {
            await Task.Yield();
            CheckAgain(request, id, keys);
        }

        var messages = _hub.Take(subscriber, bytes =>
        {
            request.HoldRecords(bytes);
            request.Weigh(bytes);
        });
        Metrics.Delivered(messages.Count);
        return messages;
    }

    public IReadOnlyList<ChannelCount> Count(ServiceRequest request, IReadOnlyList<ChannelKey> keys)
    {
        RequireLevel();
        Require(request, keys, AclOperation.Describe);
        return [.. keys.Select(_hub.Count)];
    }

    /// <summary>One page of the names that the caller may describe.</summary>
    public IReadOnlyList<ChannelCount> List(
        ServiceRequest request, ChannelKind kind, ReadOnlyMemory<byte> filter, ReadOnlyMemory<byte> from)
    {
        RequireLevel();
        RequireSize(filter.Length);
        var page = _hub.List(kind)
            .Where(one => ByBytes.Compare(one.Key.Name, from) >= 0)
            .OrderBy(static one => one.Key.Name, ByBytes)
            .TakeWhile(_ => !request.Caller.Closed.IsCancellationRequested)
            .Where(one => ChannelAccess.CanSee(request, one.Key))
            .Where(one => ChannelGlob.IsMatch(filter.Span, one.Key.Name.Span));
        return [.. page.Take(ChannelLimits.ItemsMax)];
    }

    private static void Require(ServiceRequest request, IReadOnlyList<ChannelKey> keys, AclOperation operation)
    {
        foreach (var key in keys)
        {
            RequireSize(key.Name.Length);
            ChannelAccess.Require(request, key, operation);
        }
    }

    private static void RequireSize(int nameBytes, int messageBytes = 0)
    {
        if (ChannelLimits.Refuse(nameBytes, messageBytes) is var (code, message))
        {
            throw new BrokerException(code, message);
        }
    }

    private void RequireLevel() => FeatureGate.Require(FeatureLevel.Streams, "using channels", _services.Metadata);

    private void CheckAgain(ServiceRequest request, long id, ChannelKey[] keys)
    {
        try
        {
            Require(request, keys, AclOperation.Read);
        }
        catch (BrokerException denial)
        {
            if (_hub.Close(request.Caller, id, denial))
            {
                Metrics.Dropped("denied");
            }

            throw;
        }
    }

    private void OnSlow(Caller caller, long bytes)
    {
        Metrics.Dropped("slow");
        if (_warnings.ShouldLog(caller.Principal.Name))
        {
            var host = caller.ForwardedHost ?? caller.Host;
            ChannelLog.SlowSubscriber(_services.Logger, caller.Principal.Name, host, bytes);
        }
    }
}
