using System.Collections.Immutable;
using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Security;

namespace ClusterLog.Simulation.Workload;

/// <summary>
/// Changes that Kafka's admin tools make, each with what must hold afterwards. None undoes another, so a delayed retry
/// changes nothing.
/// </summary>
internal static class KafkaAdminSteps
{
    private const string Topic = "pinned";
    private const string User = "kafka";

    private static readonly ImmutableArray<int> Brokers = [3, 1, 2];
    private static readonly QuotaHint Hint = new(User, "app", "request_percentage", "12.5");

    public static (string Name, MetadataCommand Command, Predicate<MetadataSnapshot> Holds)[] All { get; } =
    [
        (
            "the manual assignment",
            new CreateTopicCommand(Topic, 1, Brokers.Length, CreationId: 115, [Brokers]) { IsPinned = true },
            static snapshot => IsPinned(snapshot, snapshot.Topics[Topic].Partitions[0], Brokers)),
        StoreSetting("compression.type", "lz4"),
        SetCredential(changeId: 1, ScramMechanism.Sha256),
        (
            "the produce quota and its hint",
            new AlterQuotaCommand(2, User, new(ProduceBytesPerSecond: 100), [Hint]),
            static snapshot => snapshot.Security.QuotaOf(User).ProduceBytesPerSecond == 100
                && snapshot.Security.QuotaHints.Contains(Hint)),
        StoreSetting("min.insync.replicas", "2"),
        SetCredential(changeId: 3, ScramMechanism.Sha512),
        (
            "the fetch quota",
            new AlterQuotaCommand(4, User, new(FetchBytesPerSecond: 200), []),
            static snapshot => snapshot.Security.QuotaOf(User).FetchBytesPerSecond == 200),
    ];

    /// <summary>Whether a partition is pinned to these brokers, and keeps their number.</summary>
    public static bool IsPinned(MetadataSnapshot snapshot, PartitionInfo partition, ImmutableArray<int> brokers) =>
        partition.IsPinned
        && partition.ReplicaCountIn(snapshot) == brokers.Length
        && partition.Replicas.Select(static replica => replica.Value).SequenceEqual(brokers);

    private static (string, MetadataCommand, Predicate<MetadataSnapshot>) StoreSetting(string name, string value) => (
        $"the setting {name}",
        new AlterTopicCommand(Topic, new TopicConfigChange().WithKafkaValue(name, value)),
        snapshot => snapshot.Topics[Topic].Config.KafkaValues.Find(name) == value
            && snapshot.Topics[Topic].Partitions[0].Config.KafkaValues.Find(name) == value);

    private static (string, MetadataCommand, Predicate<MetadataSnapshot>) SetCredential(
        long changeId, ScramMechanism mechanism)
    {
        var key = new byte[mechanism == ScramMechanism.Sha256 ? 32 : 64];
        var verifier = new ScramVerifier(mechanism, ScramVerifier.IterationsMin, new byte[16], key, key);
        return (
            $"the {mechanism} credential",
            new AlterCredentialsCommand(changeId, User, [verifier], []),
            snapshot => snapshot.Security.Users.GetValueOrDefault(User)?.Verifiers.Contains(verifier) == true);
    }
}
