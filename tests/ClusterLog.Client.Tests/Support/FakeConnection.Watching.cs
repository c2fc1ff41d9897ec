using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Tests.Support;

/// <content>Tells of changes, and only of these, by what clients were told before.</content>
internal sealed partial class FakeConnection
{
    private TaskCompletionSource _nextWatch = new();

    private IReadOnlyList<ApiVersionRange> Apis =>
    [
        .. ApiRegistry.Ranges
            .Where(range => !_cluster.AreTooOldToTell || range.Api != ApiKey.WatchMetadata)
            .Where(range => !_cluster.WithoutExpiry.Contains(_broker.Id) || range.Api != ApiKey.CreateQueue),
    ];

    private async Task AnswerWatchAsync(uint id, WatchMetadataRequest request)
    {
        Assert.False(_cluster.AreTooOldToTell);
        if (request.MaxWaitMs > 0)
        {
            _nextWatch.TrySetResult();
            _nextWatch = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        var end = Task.WhenAny(Task.Delay(request.MaxWaitMs, _closing.Token), _nextWatch.Task);
        Count(request, 1);
        try
        {
            while (true)
            {
                var changed = _cluster.Changed;
                if (TryTell(request, isLast: end.IsCompleted || request.MaxWaitMs == 0) is { } answer)
                {
                    await AnswerAsync(id, answer);
                    return;
                }

                await Task.WhenAny(end, changed);
                _closing.Token.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            Count(request, -1);
        }
    }

    private void Count(WatchMetadataRequest request, int change)
    {
        lock (_cluster.Gate)
        {
            _broker.Watches += request.MaxWaitMs > 0 ? change : 0;
            _cluster.MetadataRequests += request.MaxWaitMs == 0 && change > 0 ? 1 : 0;
        }

        _cluster.SignalChange();
    }

    private WatchMetadataResponse? TryTell(WatchMetadataRequest request, bool isLast)
    {
        lock (_cluster.Gate)
        {
            var isKnown = request.Source == _broker.Life && request.Since > 0;
            if (request.Source != 0 && request.Source != _broker.Life)
            {
                _broker.StrangeSources.Add(request.Source);
            }

            var before = isKnown ? _broker.Told[(int)request.Since - 1] : [];
            var now = request.Topics!.Concat(request.NewTopics).ToDictionary(name => name, Describe);
            MetadataTopic[] changes =
            [
                .. request.Topics!.Select(name => isKnown ? ChangeOf(before[name], now[name]) : now[name]).OfType<MetadataTopic>(),
                .. request.NewTopics.Select(name => now[name]),
            ];
            if ((changes.Length == 0 || _cluster.WatchesLag) && isKnown && !isLast)
            {
                return null;
            }

            _broker.Told.Add(now);
            return new WatchMetadataResponse(_broker.Life, _broker.Told.Count, !isKnown, new MetadataResponse(
                "fake",
                1,
                _cluster.MetadataVersion,
                isKnown ? [] : [.. _cluster.Brokers.Select(broker => new MetadataBroker(broker.Id, "127.0.0.1", broker.Port))],
                changes));
        }
    }

    private MetadataTopic Describe(string name) => _cluster.Topics.TryGetValue(name, out var partitions)
        ? Topic(name) with { CreatedAt = _cluster.CreatedAt[partitions], TopicId = _cluster.TopicIds.GetValueOrDefault(name) }
        : Topic(name);

    private static MetadataTopic? ChangeOf(MetadataTopic before, MetadataTopic now)
    {
        if (before.Error != now.Error || before.CreatedAt != now.CreatedAt)
        {
            return now;
        }

        MetadataPartition[] changed = [.. now.Partitions.Where(partition =>
            partition.Partition >= before.Partitions.Count
            || (before.Partitions[partition.Partition] is var known
                && (known.LeaderId, known.LeaderTerm) != (partition.LeaderId, partition.LeaderTerm)))];
        return changed.Length == 0 && before.Splits == now.Splits ? null : now with { Partitions = changed };
    }
}
