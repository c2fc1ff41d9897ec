using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;

namespace ClusterLog.Broker.Tests.State.Metadata;

public sealed class CatalogRulesTests
{
    private static readonly CatalogEntry Entry = new(new("k", AclResourceType.Topic, "t"), "v"u8.ToArray());
    private static readonly MetadataSnapshot Start = new() { Version = new LogIndex(5) };

    private static readonly MetadataCommand[] Commands =
    [
        new AlterCatalogCommand(7, [CatalogChange.Put(Entry with { OwnerTopic = "t", Writer = "ann" }, 3), CatalogChange.Delete(Entry.Key)]),
        new CreateQueueCommand(new("q", 1, 1, 7, [[1]]), new("q", "q", 7, [], new() { Policy = new(1, true, true, true, 2, true) }), []),
        new CreateQueueCommand(null, new("q", "q", 7, [], new()), [CatalogChange.Put(Entry)]),
        new AttachQueueCommand(new LogIndex(4), new Attachment("q", 7, AttachmentRole.Consumer, 1_000).ToEntry()),
        new AlterQueueCommand("q", SettingChanges.OfSubscription("ttl=1s"), [CatalogChange.Put(Entry, 3)]),
        new DeleteQueueCommand("q", new LogIndex(4), IfIdle: true),
        new AlterSubscriptionCommand("q", SettingChanges.OfSubscription("ttl=none")),
    ];

    [Fact]
    public void Decode_OfCommandsAndTheirMutations_RoundTripsOrGivesAReason()
    {
        var random = new Random(39);
        foreach (var bytes in Commands.Select(static command => MetadataCommandCodec.Encode(command).ToArray()))
        {
            Assert.Equal(bytes, MetadataCommandCodec.Encode(MetadataCommandCodec.Decode(bytes, out _)!).ToArray());
            for (var i = 0; i < 2_000; i++)
            {
                var mutated = bytes[..(i % 4 == 0 ? random.Next(1, bytes.Length) : bytes.Length)];
                mutated[random.Next(mutated.Length)] = (byte)random.Next(256);
                Assert.True(MetadataCommandCodec.Decode(mutated, out var error) is not null || error is not null, Convert.ToHexString(mutated));
            }
        }
    }

    [Fact]
    public void Commands_BelowTheFeatureLevel_AreRefused() =>
        Assert.All(Commands, static command => Assert.Equal(ErrorCode.FeatureLevelTooLow, FeatureGate.Refuse(command, Start with { FeatureLevel = 18 })?.Error));

    [Fact]
    public void Alter_RetriedAfterALaterDelete_ReturnsItsVersionAndChangesNothing()
    {
        var put = new AlterCatalogCommand(1, [CatalogChange.Put(Entry)]);
        var deleted = CatalogRules.Alter(CatalogRules.Alter(Start, put).Snapshot with { Version = new LogIndex(6) }, new(2, [CatalogChange.Delete(Entry.Key)]));

        var (after, result) = CatalogRules.Alter(deleted.Snapshot, put);

        Assert.Equal((5, 0), (result.Payload, after.Catalog.SizeBytes));
    }

    [Theory]
    [InlineData("ttl=1s", CatalogChange.Absent, ErrorCode.None)]
    [InlineData("ttl=1s", 3, ErrorCode.CatalogConflict)]
    [InlineData("discards=dead-letter", CatalogChange.Absent, ErrorCode.InvalidArgument)]
    public void AlterQueue_ChangesSettingsAndEntriesOrNeither(string setting, long expected, ErrorCode error)
    {
        var queue = new SubscriptionInfo("q", "q", new LogIndex(4), 7, 1, [], new() { FailuresMax = 0 });
        var before = Start.With(Start.Subscriptions.Add("q", queue));
        var change = SettingChanges.OfSubscription(setting);

        var (after, result) = QueueRules.Alter(before, new("q", change, [CatalogChange.Put(Entry, expected)]));

        Assert.Equal(error, result.Error);
        Assert.Equal(result.IsOk, after.Subscriptions["q"].Settings != queue.Settings);
        Assert.Equal(result.IsOk, after.Catalog.Find(Entry.Key) is not null);
    }

    [Fact]
    public void Change_BeyondTheSizeLimit_ChangesNothing()
    {
        var half = Entry with { Value = new byte[CatalogRules.BytesMax / 2] };

        var (after, result) = CatalogRules.Change(Start, [CatalogChange.Put(half), CatalogChange.Put(half with { Key = Entry.Key with { Name = "2" } })]);

        Assert.Equal((ErrorCode.CatalogFull, 0), (result.Error, after.Catalog.SizeBytes));
    }
}
