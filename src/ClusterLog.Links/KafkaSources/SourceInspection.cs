using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.KafkaSources;

/// <summary>The findings about a Kafka source that only a check reports.</summary>
internal static class SourceInspection
{
    public static void AddRanges(
        SourceCluster cluster,
        IReadOnlyDictionary<TopicPartition, SourceRange> ranges,
        ICollection<LinkFinding> findings)
    {
        foreach (var topic in cluster.Topics)
        {
            var partitions = Enumerable.Range(0, topic.Partitions).Select(one => new TopicPartition(topic.Name, one));
            var known = partitions.ToLookup(ranges.ContainsKey);
            foreach (var silent in known[false].Take(1))
            {
                Add(topic, $"The source does not report the offsets of {silent}. Its leader may be down, or missing "
                    + "from Links.AllowedSources.");
            }

            foreach (var held in known[true].Where(one => ranges[one].Stable < ranges[one].End).Take(1))
            {
                Add(topic, $"{held} has an open transaction from offset {ranges[held].Stable} on. Later records are "
                    + "copied only when it ends, and a promotion waits for that.");
            }
        }

        void Add(SourceTopic topic, string message) =>
            findings.Add(new(FindingSeverity.Warning, "topic", topic.Name, message));
    }

    public static async Task AddAccountsAsync(
        BrokerDirectory brokers,
        Func<string, bool> existsHere,
        ICollection<LinkFinding> findings,
        CancellationToken cancellationToken)
    {
        // Null also means all users, but Kafka 4.3 never answers it if it denies the request.
        var users = await AskAsync<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse>(
            new(Users: []), static one => one.ThrottleMs);
        foreach (var user in (users?.Users ?? []).Where(user => !existsHere(user.Name)))
        {
            const string Message = "Kafka does not export passwords. Create this user here before its clients move.";
            findings.Add(new(FindingSeverity.Warning, "user", KafkaErrorText.Printable(user.Name), Message));
        }

        if (users?.Error != KafkaError.None)
        {
            const string Message = "The source does not list its users, and passwords are never copied. Create the "
                + "users here before their clients move.";
            findings.Add(new(FindingSeverity.Info, "user", "", Message));
        }

        var quotas = await AskAsync<DescribeClientQuotasRequest, DescribeClientQuotasResponse>(
            new([], IsStrict: false), static one => one.ThrottleMs);
        foreach (var (entity, limits) in quotas?.Entries ?? [])
        {
            var name = string.Join(", ", entity.Select(static part => $"{part.Type}={part.Name ?? "<default>"}"));
            var keys = KafkaErrorText.Printable(string.Join(", ", limits.Select(static limit => limit.Key)));
            var message = $"Its quotas are not copied: {keys}.";
            findings.Add(new(FindingSeverity.Warning, "user", KafkaErrorText.Printable(name), message));
        }

        if (quotas?.Error != KafkaError.None)
        {
            const string Message = "The source does not list its quotas, and they are never copied.";
            findings.Add(new(FindingSeverity.Info, "user", "", Message));
        }

        // Null if the source lacks the API.
        Task<TResponse?> AskAsync<TRequest, TResponse>(TRequest request, Func<TResponse, int> throttleOf)
            where TRequest : class
            where TResponse : class => brokers.UseAnyAsync<TResponse?>(async channel =>
            await channel.VersionOfAsync<TRequest>(cancellationToken) < 0
                ? null
                : await channel.AskAsync(request, throttleOf, cancellationToken));
    }

    public static void AddProducers(ICollection<LinkFinding> findings) => findings.Add(new(
        FindingSeverity.Info,
        "source",
        "",
        "Producer ids and transactions are not copied, so producers must restart when they move to this cluster."));
}
