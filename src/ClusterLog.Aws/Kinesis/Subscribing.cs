using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;

namespace ClusterLog.Aws.Kinesis;

/// <summary>SubscribeToShard: pushes a shard's records as events, as fast as the client reads them.</summary>
internal sealed class Subscribing
{
    public const int EventBytesMax = 1 << 20;

    private const string TakeoverSubject = "kinesis.takeover";

    private static readonly TimeSpan ThrottledPauseMin = TimeSpan.FromMilliseconds(200);

    private readonly TimeProvider _time;
    private readonly SubscriptionTimes _times;
    private readonly SubscriptionRegistry _registry;

    /// <param name="shorter">Replaces Kinesis's durations, if the host registers such a service.</param>
    public Subscribing(ILocalBroker broker, TimeProvider time, SubscriptionTimes? shorter = null)
    {
        _time = time;
        _times = shorter ?? new();
        _registry = new(time);
        broker.Peers.Serve<Takeover, bool>(
            TakeoverSubject, asked => _registry.TryYield(asked.Topic, asked.Consumer, asked.Shard, _times.Exclusive));
    }

    public async Task SubscribeAsync(AwsCall call)
    {
        var (arn, from) = (call.Input["ConsumerARN"].Required, call.Input["StartingPosition"]);
        var (stream, consumer) = await ConsumerActions.OfArnAsync(call, arn, AclOperation.Read);
        from.Only("Type", "SequenceNumber", "Timestamp");
        var start = await Getting.LocateAsync(
            call, stream, from["Type"].Required, from["SequenceNumber"], from["Timestamp"]);

        // The first read comes before the response starts, so that its error is an ordinary one.
        var reader = new ShardReader(call, stream, start) { TracksContinuation = true };
        var records = await ReadAsync(call, reader, mayWait: false);
        while (!reader.HasRead)
        {
            records = await ReadAsync(call, reader, mayWait: false);
        }

        using var claim = _registry.Open(start.TopicId, consumer.Key.Name, start.Shard, _times.Exclusive);
        await TakeOverElsewhereAsync(call, new(start.TopicId, consumer.Key.Name, start.Shard));
        call.Connection?.Hold(call.Response!, ResourceUse.Consumer(stream.Name));
        call.Broker.AddKinesisSubscriptions(1);
        try
        {
            await PushAsync(call, consumer, claim, reader, records);
        }
        finally
        {
            call.Broker.AddKinesisSubscriptions(-1);
        }
    }

    // This broker has its claim first, so of two concurrent subscriptions at least one sees the other.
    private async Task TakeOverElsewhereAsync(AwsCall call, Takeover wanted)
    {
        var answers = await call.Broker.Peers.AskAllAsync<bool?>(TakeoverSubject, wanted, call.Aborted);
        if (Array.Exists(answers, static hasYielded => hasYielded == false))
        {
            throw SubscriptionRegistry.TooYoung(wanted.Consumer, wanted.Shard, _times.Exclusive);
        }
    }

    private async Task PushAsync(
        AwsCall call,
        KinesisResource consumer,
        SubscriptionRegistry.Claim claim,
        ShardReader reader,
        List<Reply> records)
    {
        await call.Kinesis!.WriteEventAsync("initial-response", new());

        // A stopping broker ends the subscription as its lifetime does, and the client continues on another.
        long? sentAt = null;
        do
        {
            var hasEnded = reader.Children is not null;
            if (records.Count > 0 || hasEnded || sentAt is null
                || _time.GetElapsedTime(sentAt.Value) >= _times.Heartbeat)
            {
                await call.Kinesis.WriteEventAsync("SubscribeToShardEvent", new()
                {
                    ["Records"] = records,
                    ["ContinuationSequenceNumber"] = hasEnded ? null : reader.Continuation.ToString(),
                    ["ChildShards"] = reader.Children,
                    ["MillisBehindLatest"] = reader.MillisBehind,
                });
                sentAt = _time.GetTimestamp();
            }

            if (hasEnded)
            {
                return;
            }

            records.Clear();
            call.Memory.Dispose();
            records = await ReadAsync(call, reader, mayWait: true);
            CheckStillOpen(call, consumer, claim);
        }
        while (call.Broker.IsServing && _time.GetElapsedTime(claim.OpenedAt) < _times.Lifetime);
    }

    private static void CheckStillOpen(AwsCall call, KinesisResource consumer, SubscriptionRegistry.Claim claim)
    {
        call.Aborted.ThrowIfCancellationRequested();
        var key = consumer.Key;
        if (KinesisResource.OfConsumer(call.Catalog, key.Resource, key.Name)?.Created != consumer.Created)
        {
            throw ConsumerActions.NotFound(call, key.Name);
        }

        if (claim.IsTakenOver)
        {
            throw KinesisErrors.InUse($"Another subscription of consumer {key.Name} has taken over the shard.");
        }
    }

    // A quota slows a subscription down, and does not end it.
    private async Task<List<Reply>> ReadAsync(AwsCall call, ShardReader reader, bool mayWait)
    {
        try
        {
            return await reader.ReadAsync(ShardReader.RecordsMax, EventBytesMax, mayWait);
        }
        catch (ClusterLogException error) when (mayWait && Backpressure.Is(error.Code))
        {
            var pause = error.RetryAfter > ThrottledPauseMin ? error.RetryAfter : ThrottledPauseMin;
            await Task.Delay(pause, _time, call.Aborted);
            return [];
        }
    }

    private sealed record Takeover(Guid Topic, string Consumer, int Shard);
}
