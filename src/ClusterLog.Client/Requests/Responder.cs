using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;

namespace ClusterLog.Client.Requests;

/// <summary>Has requests worked on as long as somebody waits for their replies, and sends these. Thread safe.</summary>
internal sealed class Responder(
    ClusterAccess access,
    Producer producer,
    Worker worker,
    Func<LeasedRecord, CancellationToken, Task<Reply>> handler)
{
    // An exception may say anything, at any length.
    private const int ErrorLengthMax = 1_024;

    // Settings may be altered while requests are worked on.
    private static readonly TimeSpan ScheduleAgeMax = TimeSpan.FromSeconds(10);

    private RetrySchedule? _schedule;

    /// <summary>Completes when the reply is delivered, or nobody waits for it.</summary>
    /// <returns>What the handler has sent, if anything. The reply then follows its commit.</returns>
    public async Task<HandlerOutput?> HandleAsync(LeasedRecord request, CancellationToken cancellationToken)
    {
        if (ReplyAddress.Read(request.Record) is not { } address)
        {
            return (await handler(request, cancellationToken).ConfigureAwait(false)).Output;
        }

        var left = address.LeftAt(EarliestNow());
        if (left == TimeSpan.Zero)
        {
            return null;
        }

        using var limit = new CancellationTokenSource(left, access.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        var reply = await handler(request, either.Token).ConfigureAwait(false);
        if (reply.Output is { } output)
        {
            output.OnCommitted = token => ReplyAsync(address, reply.Value, reply.Headers ?? [], token);
            return output;
        }

        await ReplyAsync(address, reply.Value, reply.Headers ?? [], either.Token).ConfigureAwait(false);
        return null;
    }

    /// <summary>What becomes of a request on which the handler has failed. It is done once its sender knows that.</summary>
    public async Task<SettleVerb> JudgeAsync(LeasedRecord request, Exception error, CancellationToken cancellationToken)
    {
        if (ReplyAddress.Read(request.Record) is not { } address)
        {
            return await worker.JudgeAsync(request, error, cancellationToken).ConfigureAwait(false);
        }

        var mayRetry = worker.Options.ShouldRetry(error);
        try
        {
            var left = address.LeftAt(EarliestNow());
            if (left == TimeSpan.Zero)
            {
                return SettleVerb.Ack;
            }

            if (mayRetry && (await GetScheduleAsync(cancellationToken).ConfigureAwait(false)).PauseAfter(request.Failures + 1) < left)
            {
                return SettleVerb.Fail;
            }

            var reason = FailureText.LineOf(error);
            var header = RecordHeader.Text(ReplyAddress.ErrorHeader, reason[..Math.Min(reason.Length, ErrorLengthMax)]);
            await ReplyAsync(address, null, [header], cancellationToken).ConfigureAwait(false);
            return SettleVerb.Ack;
        }
        catch (Exception problem) when (problem is ClusterLogException or OperationCanceledException)
        {
            // Nobody can be told now. The request comes again, and so does this, as long as anybody waits.
            return SettleVerb.Fail;
        }
    }

    /// <summary>By the local clock or the brokers', so that a fast clock acknowledges no live request.</summary>
    private DateTimeOffset EarliestNow() =>
        access.Time.GetUtcNow().AddMilliseconds(Math.Min(0, access.Connections.Skew.Milliseconds));

    private Task<DeliveryReport> ReplyAsync(
        ReplyAddress address,
        ReadOnlyMemory<byte>? value,
        IReadOnlyList<RecordHeader> headers,
        CancellationToken cancellationToken) =>
        producer.ProduceAsync(
            new ProducerRecord(address.Partition.Topic, value)
            {
                Partition = address.Partition.Partition,
                Headers = [RecordHeader.Text(ReplyAddress.CorrelationHeader, address.Correlation), .. headers],
            },
            cancellationToken);

    private async Task<RetrySchedule> GetScheduleAsync(CancellationToken cancellationToken)
    {
        if (_schedule is { } known && access.Time.GetElapsedTime(known.ReadAt) < ScheduleAgeMax)
        {
            return known;
        }

        var found = await new SubscriptionLookup(access).FindAsync(worker.Subscription, cancellationToken).ConfigureAwait(false);
        return _schedule = RetrySchedule.Read(found.Settings, access.Time.GetTimestamp());
    }
}
