using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Kafka.Admin;

/// <summary>Describes topics in pages of partitions, ordered by name.</summary>
internal sealed class TopicPageHandler(ClientServices services)
{
    /// <summary>Kafka's default for max.request.partition.size.limit.</summary>
    private const int PartitionsMax = 2000;

    private readonly MetadataHandler _metadata = new(services);

    public async Task<DescribeTopicPartitionsResponse> DescribeAsync(
        KafkaRequest request, DescribeTopicPartitionsRequest body)
    {
        string[] names = [.. body.Topics.Select(static topic => topic.Name).Distinct()];
        var cursor = body.Cursor ?? new("", 0);
        if (cursor.Partition < 0 || (body.Cursor is not null && names.Length > 0 && !names.Contains(cursor.Topic)))
        {
            var refused = names.Select(static name => new DescribeTopicPartitionsResponse.Topic(
                KafkaError.InvalidRequest, name, Guid.Empty, false, [], AuthorizedOperations.NotRequested));
            return new(request.ThrottleMs, [.. refused], null);
        }

        var limit = Math.Clamp(body.PartitionsMax, 1, PartitionsMax);
        var (page, next) = SelectPage(new KafkaCall(request), names, cursor, limit);
        var described = await _metadata.DescribeTopicsAsync(request, page);
        var topics =
            from topic in described
            where names.Length > 0 || topic.Error == KafkaError.None
            let first = topic.Name == cursor.Topic ? cursor.Partition : 0
            let end = topic.Name == next?.Topic ? next!.Partition : int.MaxValue
            select new DescribeTopicPartitionsResponse.Topic(
                topic.Error,
                topic.Name,
                topic.Id,
                topic.IsInternal,
                [.. topic.Partitions.Take(first..end).Select(Translate)],
                topic.Operations);
        return new(request.ThrottleMs, [.. topics], next);
    }

    private static DescribeTopicPartitionsResponse.Partition Translate(MetadataResponse.Partition one) =>
        new(KafkaError.None, one.Index, one.Leader, one.LeaderEpoch, one.Replicas, one.InSync, [], [], one.Offline);

    // Hidden topics take no room, so that a cursor reveals neither their names nor their sizes.
    private (List<string> Page, PartitionCursor? Next) SelectPage(
        KafkaCall call, string[] names, PartitionCursor cursor, int room)
    {
        services.RequireCaughtUp();
        var topics = services.Metadata.Snapshot.Topics;
        var all = names.Length > 0 ? names : topics.Keys.Where(name => !topics[name].IsInternal && CanSee(name));
        var page = new List<string>();
        foreach (var name in all.Where(IsAhead).Order(StringComparer.Ordinal))
        {
            var first = name == cursor.Topic ? cursor.Partition : 0;
            var count = topics.TryGetValue(name, out var topic) && CanSee(name) ? topic.Partitions.Length : 0;
            var left = Math.Max(0, count - first);
            if (left > 0 && room == 0)
            {
                return (page, new(name, first));
            }

            page.Add(name);
            if (left > room)
            {
                return (page, new(name, first + room));
            }

            room -= left;
        }

        return (page, null);

        bool CanSee(string name) => call.Access.CanSee(AclResourceType.Topic, name);

        bool IsAhead(string name) => string.CompareOrdinal(name, cursor.Topic) >= 0;
    }
}
