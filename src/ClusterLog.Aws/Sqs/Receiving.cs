using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Gateways;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.Caching.Memory;

namespace ClusterLog.Aws.Sqs;

/// <summary>ReceiveMessage. Its only state is the recent results that a ReceiveRequestAttemptId can ask for again.</summary>
internal sealed class Receiving : IDisposable
{
    /// <summary>Beyond this, attempts are forgotten, and their messages return after the visibility timeout.</summary>
    private const int AttemptBytesMax = 16 << 20;
    private const int RecordOverheadBytes = 1024;
    private const int ResponseBytesMax = 2 << 20;

    private readonly MemoryCache _attempts = new(new MemoryCacheOptions { SizeLimit = AttemptBytesMax });

    public async Task<Reply?> ReceiveAsync(AwsCall call)
    {
        var (queue, input) = (Queue.Of(call, AclOperation.Read), call.Input);
        var limit = input["MaxNumberOfMessages"].Number(1, Batch.EntriesMax) ?? 1;
        var leaseMs = 1000 * (input["VisibilityTimeout"].Number(0, QueueAttributes.VisibilitySecondsMax) ?? queue.Number("VisibilityTimeout"));
        var wait = TimeSpan.FromSeconds(input["WaitTimeSeconds"].Number(0, QueueAttributes.WaitSecondsMax) ?? queue.Number("ReceiveMessageWaitTimeSeconds"));
        var attempt = MessageText.Id(input["ReceiveRequestAttemptId"]) is { } id ? $"{queue.Topic} {queue.Entry.Version} {id} {call.Lease.User}" : null;
        var view = new MessageView(call, queue);
        await call.FollowAsync(queue.Topic);
        if (attempt is null || await RepeatAsync(call, queue, attempt, leaseMs) is not { } records)
        {
            var options = new ReceiverOptions
            {
                Topic = queue.Topic,
                Lease = TimeSpan.FromMilliseconds(leaseMs),
                BytesMax = ResponseBytesMax,
                KeyBatches = queue.IsFifo,
                Exists = () => call.Broker.FindSubscription(queue.Topic) is not null,
                ReportsAtOnce = Backpressure.Is,
            };
            var received = await call.Lease.Client.ReceiveOnceAsync(queue.Topic, options, limit, wait, call.Aborted);
            records = received.ConvertAll(static one => one.Leased);
            if (attempt is not null && records.Count > 0)
            {
                // A record shares its buffer with up to as many bytes that were not leased.
                var bytes = records.Sum(static one => (2 * one.Record.PayloadBytes) + RecordOverheadBytes);
                _attempts.Set(attempt, records, new MemoryCacheEntryOptions { Size = bytes, AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(5) });
            }
        }

        return new() { ["Messages"] = records.Count > 0 ? records.ConvertAll(view.Describe) : null };
    }

    public void Dispose() => _attempts.Dispose();

    private async Task<List<LeasedRecord>?> RepeatAsync(AwsCall call, Queue queue, string attempt, int leaseMs)
    {
        if (_attempts.Get<List<LeasedRecord>>(attempt) is not { } records)
        {
            return null;
        }

        var extend = new SettleCall(records, SettleVerb.Extend, leaseMs);
        await call.Lease.Client.SettleAsync(queue.Topic, [extend]);
        return extend.Failure is { } failure ? throw failure : records.Except(extend.Lost).ToList() is [_, ..] held ? held : null;
    }
}
