using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Gateways.Queues;

/// <summary>
/// One receive request. Unlike a <see cref="Worker"/>, it does not extend leases, and it asks one leader at a time, so that it
/// never leases more than it returns. A record that cannot be decoded fails when its lease expires.
/// </summary>
internal sealed class QueueReceiver(ClusterLogClient client, string subscription, int limit, int leaseMs)
{
    private const int BytesMax = 2 << 20;

    /// <summary>How long a leader is asked before the next.</summary>
    private const int TurnMs = 100;
    private const int LongTurnMs = 10_000;

    // Counts down, because the AMQP gateway counts up on the same connections.
    private static long _lastPollId;

    private readonly ClusterAccess _access = client.Access;
    private readonly TimeProvider _time = client.Options.TimeProvider;
    private readonly LeaseDecoder _decoder = new();
    private readonly List<Delivery> _deliveries = [];
    private int _bytes;

    /// <summary>Waits at a sole leader in long turns, which cancellation interrupts. Needs feature level 19.</summary>
    public bool PollsLong { get; init; }

    /// <summary>The subscription's topic, if the caller knows it. That saves a request.</summary>
    public string? Topic { get; init; }

    private bool IsFull => _deliveries.Count >= limit || _bytes >= BytesMax;

    public async Task<List<Delivery>> ReceiveAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        var lookup = new SubscriptionLookup(_access);
        var source = Topic ?? (await lookup.FindAsync(subscription, cancellationToken)).Topic;
        List<TopicPartition> partitions = [];
        foreach (var topic in TopicName.IsPattern(source) ? await lookup.FindTopicsAsync(subscription, cancellationToken) : [source])
        {
            partitions.AddRange((await _access.Metadata.GetTopicAsync(topic, cancellationToken)).Partitions.Select(one => new TopicPartition(topic, one.Partition)));
        }

        // A leader serves the first partition that has records, so a fixed order would starve the others.
        partitions = [.. partitions.OrderBy(_ => _access.Backoff.NextDouble())];
        await Task.Delay(partitions.Count == 0 ? wait : TimeSpan.Zero, _time, cancellationToken);
        var turnMs = 0;
        while (!await _access.RetryAsync(token => AskLeadersAsync(partitions, turnMs, token), cancellationToken) && _time.GetElapsedTime(start) < wait)
        {
            var left = Math.Min((wait - _time.GetElapsedTime(start)).TotalMilliseconds, client.Options.RequestTimeout.TotalMilliseconds / 2);
            turnMs = PollsLong ? (int)Math.Clamp(left, TurnMs, LongTurnMs) : TurnMs;
        }

        return _deliveries;
    }

    /// <summary>Whether there are records. Stops at the first leader with any, so that no lease runs out while another leader is slow.</summary>
    private async Task<bool> AskLeadersAsync(List<TopicPartition> partitions, int waitMs, CancellationToken cancellationToken)
    {
        var snapshot = _access.Metadata.Current;
        ClusterLogException? failure = null;
        var byLeader = partitions.ToLookup(id => snapshot.FindLeader(id)?.Address);
        waitMs = byLeader.Count == 1 ? waitMs : Math.Min(waitMs, TurnMs);
        foreach (var led in byLeader.TakeWhile(_ => _deliveries.Count == 0))
        {
            try
            {
                await AskAsync(led.Key ?? throw snapshot.NoLeader(led.First()), [.. led], waitMs, cancellationToken);
            }
            catch (ClusterLogException error)
            {
                failure = error;
            }
            catch (OperationCanceledException) when (_deliveries.Count > 0)
            {
                break;
            }
        }

        if (failure is null || _deliveries.Count > 0)
        {
            return _deliveries.Count > 0;
        }

        // A leader may not know a new subscription yet. The lookup fails if it was deleted.
        if (failure.Code == ErrorCode.UnknownSubscription)
        {
            await new SubscriptionLookup(_access).FindAsync(subscription, cancellationToken);
            throw new ClusterLogException(failure.Code, failure.Message) { IsTransient = true };
        }

        await (failure.IsTransient ? _access.Metadata.RefreshAsync().WaitAsync(cancellationToken) : Task.CompletedTask);
        throw failure;
    }

    private async Task AskAsync(BrokerAddress leader, List<TopicPartition> partitions, int waitMs, CancellationToken cancellationToken)
    {
        while (partitions.Count > 0 && !IsFull)
        {
            var request = new ReceiveRequest(
                subscription,
                [.. partitions.GroupBy(static id => id.Topic, static id => id.Partition, static (topic, numbers) => new TopicPartitions(topic, [.. numbers]))],
                leaseMs,
                _deliveries.Count == 0 ? waitMs : 0,
                limit - _deliveries.Count,
                BytesMax - _bytes);
            var askedAt = _time.GetUtcNow();
            var answer = await Backpressure.SurfaceAsync(PollAsync(leader, request, cancellationToken));
            if (answer.Leases.Count == 0)
            {
                return;
            }

            partitions.Remove(new(answer.Topic, answer.Partition));
            foreach (var leased in _decoder.Decode(answer, out _))
            {
                _bytes += leased.Record.PayloadBytes;
                _deliveries.Add(new(leased, askedAt.AddMilliseconds(answer.LeaseMs)));
            }
        }
    }

    private async Task<ReceiveResponse> PollAsync(BrokerAddress leader, ReceiveRequest request, CancellationToken cancellationToken)
    {
        var connection = await _access.Connections.GetAsync(leader, Lane.Workers).WaitAsync(cancellationToken);
        request = request.MaxWaitMs > TurnMs ? request with { PollId = Interlocked.Decrement(ref _lastPollId) } : request;
        cancellationToken.ThrowIfCancellationRequested();
        var poll = connection.SendAsync<ReceiveRequest, ReceiveResponse>(request, client.Options.RequestTimeout, _access.Stopping);
        try
        {
            return await poll.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            _ = AbandonAsync(connection, request, poll);
            throw;
        }
    }

    /// <summary>Ends the poll of a caller that has left, and releases whatever the leader leased to it in the meantime.</summary>
    private async Task AbandonAsync(BrokerConnection connection, ReceiveRequest request, Task<ReceiveResponse> poll)
    {
        var timeout = client.Options.RequestTimeout;
        try
        {
            if (request.PollId != 0)
            {
                Task interrupt = connection.SendAsync<ReceiveRequest, ReceiveResponse>(request with { Partitions = [], MaxWaitMs = 0 }, timeout, _access.Stopping);
                await interrupt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (await poll is { Leases.Count: > 0 } given)
            {
                var items = given.Leases.Select(static lease => new SettledItem(lease.Offset, lease.Count, lease.Token, SettleVerb.Release, DelayMs: 0, Reason: ""));
                var release = new SettleRequest(subscription, given.Topic, given.Partition, _access.BrokerTimeoutMs, [.. items]) { TopicId = given.TopicId };
                await connection.SendAsync<SettleRequest, SettleResponse>(release, timeout, _access.Stopping);
            }
        }
        catch (Exception error) when (error is ClusterLogException or OperationCanceledException or ObjectDisposedException)
        {
            // The leases expire instead.
        }
    }

    internal readonly record struct Delivery(LeasedRecord Leased, DateTimeOffset LeasedUntil);
}
