using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways.Jobs;
using ClusterLog.Gateways.Queues;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;

namespace ClusterLog.Aws.Sqs;

/// <summary>Runs a <see cref="MoveTask"/> for about a second and records the progress, which starts the next run.</summary>
internal sealed class MoveJob(ILocalBroker broker, TimeProvider time) : IBackgroundJob
{
    private const int RecordsMax = 100;
    private const int LeaseMs = 30_000;
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1);

    public string Kind => MoveTask.Kind;

    public bool IsNeeded(CatalogEntry entry) => MoveTask.Cache.Get(entry) is { IsRunning: true };

    public async Task RunAsync(CatalogEntry entry, ClientLease lease, CancellationToken cancellationToken)
    {
        var (task, source, start) = (MoveTask.Cache.Get(entry)!, entry.Key.Resource, time.GetTimestamp());
        var (moved, total, rate) = (task.Number(MoveTask.Moved) ?? 0, task.Number(MoveTask.ToMove) ?? 0, task.Number(MoveTask.Rate));
        string? failure = null;
        while (moved < total && failure is null && time.GetElapsedTime(start) < Slice)
        {
            var credit = (int)Math.Min(total - moved, Math.Clamp(rate ?? RecordsMax, 1, RecordsMax));
            var options = new ReceiverOptions { Topic = source, Lease = TimeSpan.FromMilliseconds(LeaseMs) };
            var records = await lease.Client.ReceiveOnceAsync(source, options, credit, Slice, cancellationToken);
            if (broker.FindSubscription(source)?.Version > entry.Version)
            {
                // The queue was created again, and this task was deleted with the earlier one.
                await QueueSettler.SettleAsync(
                    lease.Client, source, [new([.. records.Select(static one => one.Leased)], SettleVerb.Release)]);
                return;
            }

            // Others may have taken the rest. Messages in flight can be those of a run that was interrupted.
            if (records.Count == 0 && await lease.Client.Admin.Queues.CountAsync(source, cancellationToken) is { InFlight: 0, Ready: 0, Retrying: 0 })
            {
                total = moved;
            }

            var problems = await Task.WhenAll(records.Select(one => CopyAsync(task, lease, one.Leased.Record)));
            List<SettleCall> settles = [.. records.Zip(problems, static (one, problem) => new SettleCall([one.Leased], problem is null ? SettleVerb.Ack : SettleVerb.Release))];
            await QueueSettler.SettleAsync(lease.Client, source, settles);
            moved += settles.Count(static one => one is { Verb: SettleVerb.Ack, Failure: null, Lost: [] });
            failure = problems.FirstOrDefault(static problem => problem is not null);
            await Task.Delay(rate > 0 && moved < total ? TimeSpan.FromSeconds((double)records.Count / rate.Value) : TimeSpan.Zero, time, cancellationToken);
        }

        var status = failure is not null ? "FAILED" : moved < total ? "RUNNING" : "COMPLETED";
        var progress = task.Definition.With(new() { ["Status"] = status, [MoveTask.Moved] = $"{moved}", ["FailureReason"] = failure ?? "" });
        await lease.Client.Admin.Catalog.ChangeAsync([progress.Replace(entry)], cancellationToken);
    }

    /// <summary>Returns why the record cannot be moved, or null. Cancelling the task does not interrupt it, so that the copy is also acknowledged.</summary>
    private async Task<string?> CopyAsync(MoveTask task, ClientLease lease, ConsumedRecord record)
    {
        var topic = Arn.Resource(task.Definition.Get("DestinationArn"), "sqs") is { } name ? QueueNames.Of(name) : QueueMessage.Header(record, LetterHeaders.Subscription);
        if (topic is null || Queue.OfTopic(broker.Catalog, topic) is null)
        {
            return topic is null ? "CouldNotDetermineMessageSource" : AwsException.NoQueue().Code(isSns: false);
        }

        try
        {
            // The id makes a repeated copy a duplicate. The time tells it from a record whose offset a recovery reused.
            var id = $"{MessageView.IdOf(record)}-{record.Timestamp.ToUnixTimeMilliseconds()}";
            var copy = new ProducerRecord(topic, record.Value)
            {
                Key = record.Key,
                Headers = [.. LetterHeaders.OfOriginal(record)],
                MessageId = id,
            };
            await lease.Producer.ProduceAsync(copy, lease.Ended);
            return null;
        }
        catch (ClusterLogException error) when (AwsException.From(error) is { Status: < 500, Type: not "RequestThrottled" } permanent)
        {
            return permanent.Code(isSns: false);
        }
    }
}
