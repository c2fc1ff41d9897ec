using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Web.Api;

/// <summary>
/// One receive request. Unlike a <see cref="Worker"/>, it neither extends nor releases leases, and it asks one leader at a time, so that it
/// never leases more than it returns. A record that cannot be decoded fails when its lease expires.
/// </summary>
internal sealed class QueueReceiver(ApiCall call, string subscription, int limit, int leaseMs)
{
    /// <summary>How long a leader is asked before the next. A caller that leaves strands only what arrives within this time.</summary>
    private const int TurnMs = 100;

    private readonly ClusterAccess _access = call.Client.Access;
    private readonly LeaseDecoder _decoder = new();
    private readonly List<Delivery> _deliveries = [];
    private int _bytes;

    private bool IsFull => _deliveries.Count >= limit || _bytes >= RecordJson.ResponseBytesMax;

    public async Task<List<Delivery>> ReceiveAsync(TimeSpan wait)
    {
        var start = call.Time.GetTimestamp();
        var lookup = new SubscriptionLookup(_access);
        var source = (await lookup.FindAsync(subscription, call.Aborted)).Topic;
        List<TopicPartition> partitions = [];
        foreach (var topic in TopicName.IsPattern(source) ? await lookup.FindTopicsAsync(subscription, call.Aborted) : [source])
        {
            partitions.AddRange((await _access.Metadata.GetTopicAsync(topic, call.Aborted)).Partitions.Select(one => new TopicPartition(topic, one.Partition)));
        }

        // A leader serves the first partition that has records, so a fixed order would starve the others.
        partitions = [.. partitions.OrderBy(_ => _access.Backoff.NextDouble())];
        await Task.Delay(partitions.Count == 0 ? wait : TimeSpan.Zero, call.Time, call.Aborted);
        var turnMs = 0;
        while (!await _access.RetryAsync(token => AskLeadersAsync(partitions, turnMs, token), call.Aborted) && call.Time.GetElapsedTime(start) < wait)
        {
            turnMs = TurnMs;
        }

        return _deliveries;
    }

    /// <summary>Whether there are records. Stops at the first leader with any, so that no lease runs out while another leader is slow.</summary>
    private async Task<bool> AskLeadersAsync(List<TopicPartition> partitions, int waitMs, CancellationToken cancellationToken)
    {
        var snapshot = _access.Metadata.Current;
        ClusterLogException? failure = null;
        foreach (var led in partitions.GroupBy(id => snapshot.FindLeader(id)?.Address).TakeWhile(_ => _deliveries.Count == 0))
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
                RecordJson.ResponseBytesMax - _bytes);
            var askedAt = call.Time.GetUtcNow();
            var answer = await Backpressure.SurfaceAsync(_access.CallAsync<ReceiveRequest, ReceiveResponse>(leader, request, cancellationToken, Lane.Workers));
            if (answer.Leases.Count == 0)
            {
                return;
            }

            partitions.Remove(new(answer.Topic, answer.Partition));
            foreach (var leased in _decoder.Decode(answer, out _))
            {
                _bytes += leased.Record.PayloadBytes;
                _deliveries.Add(new(
                    Receipt.Of(subscription, leased), askedAt.AddMilliseconds(answer.LeaseMs).UtcDateTime, leased.Deliveries, leased.Failures, new(leased.Record)));
            }
        }
    }

    internal sealed record Delivery(string Receipt, DateTime LeasedUntil, int Deliveries, int Failures, RecordJson Record);
}
