using System.IO.Enumeration;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Consuming;

/// <summary>What comes to some topics from now on, their partitions and topics included that come later.</summary>
internal sealed class LiveStream(ClusterAccess access, IReadOnlyList<string> topics) : RecordStream(access)
{
    // How soon a topic or partition is found that has just been created; what was written to it before that is read too.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(2);

    // Apart from the cursors, which have no id if they were started before the brokers were upgraded.
    private readonly Dictionary<string, Guid> _topicIds = [];

    protected override async Task<FetchLoop> OpenAsync(CancellationToken cancellationToken)
    {
        var known = new Dictionary<string, List<PartitionCursor>>();
        var first = await FindTopicsAsync(cancellationToken).ConfigureAwait(false);
        var loop = new FetchLoop(Access, new FetchSettings
        {
            FetchWaitMax = TimeSpan.FromMilliseconds(500),
            WhenOutOfRange = OffsetResetPolicy.Earliest,
            WaitsForTopics = true,
            ReadsParentsFirst = true,
        });
        first.ForEach(topic => Follow(loop, known, topic, StartPosition.Latest));
        loop.RunBeside(stopping => FollowAsync(loop, known, stopping));
        return loop;
    }

    private async Task FollowAsync(FetchLoop loop, Dictionary<string, List<PartitionCursor>> known, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(LookInterval, Access.Time, cancellationToken).ConfigureAwait(false);
            try
            {
                var found = await FindTopicsAsync(cancellationToken).ConfigureAwait(false);
                found.ForEach(topic => Follow(loop, known, topic, StartPosition.Earliest));
            }
            catch (ClusterLogException error) when (error.IsTransient)
            {
                // Nobody is there to tell: those that are known are read on, and others are found later.
            }
        }
    }

    private async Task<List<MetadataTopic>> FindTopicsAsync(CancellationToken cancellationToken)
    {
        var hasPattern = topics.Any(static topic => topic.Contains('*', StringComparison.Ordinal));
        var request = new MetadataRequest(hasPattern ? null : topics);
        var response = await Access.RetryAsync(
            token => Access.CallAnyOnceAsync<MetadataRequest, MetadataResponse>(request, token), cancellationToken).ConfigureAwait(false);
        if (response.Topics.FirstOrDefault(static topic => topic.Error == ErrorCode.AccessDenied) is { } denied)
        {
            throw new ClusterLogException(denied.Error, $"Access to topic '{denied.Name}' is denied.");
        }

        return [.. response.Topics.Where(topic => topic.Error == ErrorCode.None && IsWanted(topic.Name))];
    }

    /// <summary>Starts the partitions that are not read yet: all of them if the topic was created again.</summary>
    private void Follow(FetchLoop loop, Dictionary<string, List<PartitionCursor>> known, MetadataTopic topic, StartPosition start)
    {
        Access.Metadata.Watch(topic.Name);
        if (!known.TryGetValue(topic.Name, out var cursors))
        {
            known.Add(topic.Name, cursors = []);
        }

        if (TopicIds.Differ(_topicIds.GetValueOrDefault(topic.Name), topic.TopicId))
        {
            if (Access.Metadata.Current.FindTopicId(topic.Name) != topic.TopicId)
            {
                // The broker that answered may lag, and still describe the earlier topic.
                return;
            }

            cursors.ForEach(loop.Remove);
            cursors.Clear();
        }

        if (topic.TopicId != Guid.Empty)
        {
            _topicIds[topic.Name] = topic.TopicId;
        }

        while (cursors.Count < topic.Partitions.Count)
        {
            cursors.Add(new PartitionCursor(new TopicPartition(topic.Name, cursors.Count), start) { TopicId = topic.TopicId });
            loop.Add(cursors[^1]);
        }
    }

    private bool IsWanted(string name) =>
        topics.Any(topic => FileSystemName.MatchesSimpleExpression(topic, name, ignoreCase: false));
}
