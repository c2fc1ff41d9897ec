using ClusterLog.Client;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Web.Api;

/// <summary>Streams the dead letters that are left, by offset. It takes no leases, which would hide letters from a concurrent redrive.</summary>
internal sealed class DeadLetterReader(ApiCall call, string subscription)
{
    private readonly SubscriptionLookup _lookup = new(call.Client.Access);
    private readonly string _redrive = RedriveSubscription.NameOf(subscription);

    public async Task<IAsyncEnumerable<ConsumedRecord>> OpenAsync(long from)
    {
        var topic = DeadLetterQueue.TopicOf((await _lookup.FindAsync(subscription, call.Aborted)).Settings)
            ?? throw new ArgumentException($"Subscription '{subscription}' has no dead-letter topic.");
        var (skipped, next) = await _lookup.HasRedriveAsync(subscription, topic, call.Aborted)
            ? await FindLeftAsync(topic)
            : ([], 0);
        var options = new ConsumeOptions
        {
            Topic = topic,
            Partitions = [0],
            From = StartPosition.AtOffset(skipped.Where(offset => offset >= from).Append(Math.Max(next, from)).Min()),
            UntilEnd = true,
            WhenOutOfRange = OffsetResetPolicy.Earliest,
            OnReset = RefusePastTheEnd,
        };
        return call.Client.ConsumeAsync(options, call.Aborted).Where(letter =>
            (letter.Offset.Value >= next || skipped.Contains(letter.Offset.Value)) && letter.GetHeader(LetterHeaders.Subscription) == subscription);
    }

    // Letters that retention deleted are passed over, but a cursor past the end must not restart the list.
    private static void RefusePastTheEnd(OffsetReset reset)
    {
        if (reset.To < reset.From)
        {
            throw new ClusterLogException(
                ErrorCode.OffsetOutOfRange, $"The cursor {reset.From} is past the end of {reset.Partition}.");
        }
    }

    /// <summary>The offsets that redrives have skipped or are holding, and the first that none has reached.</summary>
    private async Task<(HashSet<long> Skipped, long Next)> FindLeftAsync(string topic)
    {
        var progress = (await call.Admin.DescribeSubscriptionAsync(_redrive, call.Aborted)).Partitions.FirstOrDefault(static one => one.Partition == 0)
            ?? throw new ClusterLogException(ErrorCode.LeaderNotAvailable, $"The leader of '{topic}' did not answer.");
        var count = progress.Waiting + progress.InFlight + progress.Aside;
        if (count > ProtocolLimits.PeekedOffsetsMax)
        {
            throw new BadHttpRequestException(
                $"Earlier redrives skipped more than {ProtocolLimits.PeekedOffsetsMax} letters. Fetch from '{topic}' instead.", StatusCodes.Status409Conflict);
        }

        // Ready includes released letters, so this order finds a letter that is leased or released meanwhile.
        HashSet<long> skipped = [];
        foreach (var state in count == 0 ? [] : (WorkState[])[WorkState.Waiting, WorkState.Leased, WorkState.Ready])
        {
            var request = new PeekRequest(_redrive, topic, 0, state, state == WorkState.Ready ? (int)count : ProtocolLimits.PeekedOffsetsMax, MaxBytes: 1)
            {
                OffsetsOnly = true,
            };
            var answer = await call.Client.Access.AskLeaderAsync<PeekRequest, PeekResponse>(new(topic, 0), request, call.Aborted);
            skipped.UnionWith(answer.Batches.Count == 0
                ? answer.Records.SelectMany(static run => Enumerable.Range(0, run.Count).Select(i => run.Offset + i))
                : throw new ClusterLogException(ErrorCode.FeatureLevelTooLow, $"Upgrade the leader of '{topic}' to list partly redriven letters."));
        }

        return (skipped, progress.Next.Value);
    }
}
