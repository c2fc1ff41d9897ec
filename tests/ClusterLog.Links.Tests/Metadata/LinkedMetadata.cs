using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Links.Tests.Metadata;

/// <summary>
/// The metadata of three brokers, without threads. Commands take the leader's path, and commands and snapshots pass
/// through their codecs.
/// </summary>
internal sealed class LinkedMetadata
{
    public const long Id = 7;

    private static readonly MetadataOptions Options = new BrokerOptions().ToMetadataOptions() with { BrokerCount = 3 };

    private long _nextId = 100;

    public LinkedMetadata(bool hasLink = true, int level = FeatureLevel.Links)
    {
        foreach (var id in Enumerable.Range(1, 3))
        {
            Require(new RegisterBrokerCommand(new BrokerInfo(id, "host", id, $"host:{id}", "", "", id)));
        }

        Snapshot = Snapshot with { FeatureLevel = level };
        if (hasLink)
        {
            Require(new CreateLinkCommand(new(Id, Definition) { Secrets = new() { Password = "hunter2" } }));
        }
    }

    public static LinkDefinition Definition { get; } =
        new("old", LinkProtocol.Kafka, ["a:1", "b:1"], ["*"]) { User = "ann", UsesTls = true };

    public MetadataSnapshot Snapshot { get; private set; } = MetadataSnapshot.Empty;

    public LinkInfo Link => Snapshot.Links["old"];

    /// <summary>Such as "a:Copying b:Stopped".</summary>
    public string States => string.Join(' ', Link.Mirrors.Values.Select(one => $"{one.Topic}:{one.State}"));

    public static ControlLinkCommand Command(LinkAction action, params string[] topics) =>
        new(Id, action, [.. topics], 0);

    public static FinishPromotionCommand Finish(string topic, params int[] partitions) =>
        new(Id, topic, [.. partitions.Select(partition => new MirrorPartition(partition, 5, 6, 7, 0))]);

    public static StopMirrorCommand Stop(string topic, MirrorStopReason reason) => new(Id, topic, reason, "why");

    public CreateMirrorCommand Mirror(string name, int partitions = 1) =>
        new(Id, new(name, Guid.AllBitsSet), new(name, partitions, 0, _nextId++, []));

    public MetadataResult Apply(MetadataCommand command)
    {
        var (prepared, refusal) = MetadataPreparation.Prepare(command, Snapshot, Options);
        if (prepared is null)
        {
            return refusal!;
        }

        var decoded = MetadataCommandCodec.Decode(MetadataCommandCodec.Encode(prepared), out _)!;
        var (after, result) = MetadataState.Apply(Snapshot with { Version = Snapshot.Version.Next }, decoded);
        Snapshot = MetadataSnapshotCodec.Decode(MetadataSnapshotCodec.Encode(after));
        Assert.Equal(
            Snapshot.Links.Values.SelectMany(link => link.Unpromoted.Select(one => (one.Topic, link.Name))).Order(),
            Snapshot.Topics.Values.Where(one => one.Config.IsMirror).Select(one => (one.Name, one.Config.MirrorLink))
                .Order());
        return result;
    }

    /// <summary>Applies each command twice, and asserts that its repetition changes nothing.</summary>
    public void Require(params MetadataCommand[] commands)
    {
        foreach (var command in commands)
        {
            Assert.Equal("", Apply(command).Message);
            var once = Encode();
            if (command is not DeleteTopicCommand)
            {
                Assert.Equal("", Apply(command).Message);
                Assert.Equal(once, Encode());
            }
        }
    }

    public void AssertRefused(MetadataCommand command, ErrorCode code, string text)
    {
        var (before, result) = (Encode(), Apply(command));
        Assert.Contains(text, result.Message, StringComparison.Ordinal);
        Assert.Equal(code, result.Error);
        Assert.Equal(before, Encode());
    }

    private byte[] Encode() => MetadataSnapshotCodec.Encode(Snapshot with { Version = default }).ToArray();
}
