using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Client.Managing;

/// <summary>Asks every broker about encryption, and combines the answers. What nobody reports is unknown.</summary>
internal static class EncryptionCollector
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static async Task<EncryptionStatus> CollectAsync(ClusterAccess access, CancellationToken cancellationToken)
    {
        var answers = await BrokerAnswers.CollectAsync<DescribeEncryptionRequest, DescribeEncryptionResponse>(
            access, new(), Timeout, cancellationToken).ConfigureAwait(false);
        return Combine([.. answers.Select(static one => new Answer(one.Broker, one.Response, one.Error))]);
    }

    public static EncryptionStatus Combine(IReadOnlyList<Answer> answers)
    {
        var responses = answers.Select(static one => one.Response).OfType<DescribeEncryptionResponse>().ToList();
        var ids = answers.Select(static one => one.Broker).Union(responses.SelectMany(static one => one.Brokers));
        var brokers = ids.Order()
            .Select(id => BrokerOf(answers.FirstOrDefault(one => one.Broker == id) ?? new(id, null, "not reachable")))
            .ToList();
        var topics = responses.SelectMany(static one => one.Topics)
            .GroupBy(static one => (one.Name, one.CreatedAt))
            .Select(parts => TopicOf([.. parts], brokers))
            .OrderBy(static topic => topic.Name, StringComparer.Ordinal)
            .ToList();
        var isCollecting = responses.Exists(static one => one.IsCollecting);
        var state = brokers.Select(static one => one.State)
            .Concat(topics.Select(static one => one.Objects ?? EncryptionState.Current))
            .Append(isCollecting ? EncryptionState.Unknown : EncryptionState.Current)
            .Max();
        return new(state, brokers, topics, [.. brokers.SelectMany(StepsOf), .. StepsOf(topics, isCollecting)]);
    }

    private static BrokerEncryption BrokerOf(Answer answer)
    {
        Dictionary<string, EncryptionState> directories = [];
        foreach (var directory in answer.Response?.Directories ?? [])
        {
            directories[directory.Path] = Enum.IsDefined(directory.State) ? directory.State : EncryptionState.Unknown;
        }

        var state = directories.Values.DefaultIfEmpty(EncryptionState.Unknown).Max();
        var keyId = answer.Response?.MasterKeyId is { Length: > 0 } id ? id : null;
        return new(answer.Broker, state, keyId, directories, answer.Error);
    }

    private static TopicEncryption TopicOf(EncryptedTopic[] parts, List<BrokerEncryption> brokers)
    {
        var disks = parts.SelectMany(static one => one.Brokers)
            .Select(id => brokers.Find(broker => broker.Id == id)?.State ?? EncryptionState.Unknown)
            .DefaultIfEmpty(EncryptionState.Unknown)
            .Max();
        var plaintext = parts.Sum(static one => one.PlaintextObjects);
        var oldKey = parts.Sum(static one => one.OldKeyObjects);
        var tiered = parts.Max(static one => one.TieredPartitions);
        var isSettled = parts.SelectMany(static one => one.Reported).Distinct().Count() == tiered
            && !parts.Any(static one => one.IsCollecting);
        EncryptionState? objects = tiered == 0 ? null
            : plaintext > 0 ? EncryptionState.Plaintext
            : oldKey > 0 ? EncryptionState.OldKey
            : isSettled ? EncryptionState.Current
            : EncryptionState.Unknown;
        var name = parts[0].Name.Length > 0 ? parts[0].Name : null;
        return new(name, disks, objects, plaintext, oldKey, parts.Sum(static one => one.BytesToRewrite));
    }

    private static IEnumerable<string> StepsOf(BrokerEncryption broker) => broker switch
    {
        { Error: { } error } =>
            [$"Broker {broker.Id} did not answer: {error.TrimEnd('.')}. Start, upgrade or remove it."],
        { MasterKeyId: null } =>
            [$"Broker {broker.Id} has no master key. Restart it with Encryption.KeyFile and empty disks."],
        _ => broker.Directories.Where(static one => one.Value != EncryptionState.Current).Select(one =>
            $"Broker {broker.Id}: {one.Key} {Explain(one.Value)}. Replace it with an empty disk, and erase it."),
    };

    private static string Explain(EncryptionState directory) => directory switch
    {
        EncryptionState.Plaintext => "was used before encryption was turned on",
        EncryptionState.OldKey => "was used with an earlier master key",
        _ => "is not open, or has no record of whether it was always encrypted",
    };

    private static IEnumerable<string> StepsOf(List<TopicEncryption> topics, bool isCollecting)
    {
        if (topics.Sum(static one => one.PlaintextObjects + one.OldKeyObjects) is > 0 and var count)
        {
            yield return $"Tiered objects to rewrite: {count}. Leaders do that at TieredStorage.RewriteBytesPerSecond "
                + "once every broker is upgraded, running and has its new master key.";
        }

        if (isCollecting || topics.Exists(static one => one.Objects == EncryptionState.Unknown))
        {
            yield return "Wait until every tiered partition has a leader that reaches all brokers and has deleted "
                + "unused objects. If this lasts, look for 'Tiered storage' in the brokers' logs.";
        }
    }

    /// <summary>A broker's response, or why there is none.</summary>
    internal sealed record Answer(int Broker, DescribeEncryptionResponse? Response, string? Error);
}
