using ClusterLog.Backup;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Client;
using ClusterLog.Features.Links;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Links;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Objects;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.Metadata;

public sealed class LinkBackupTests
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Restore_OfABackupWithAMirror_KeepsItReadOnlyUnlessItIsRestoredAlone()
    {
        await using var lost = new LinkAdminTests.IdleSite();
        await using var restored = new LinkAdminTests.IdleSite();
        await Task.WhenAll(lost.InitializeAsync().AsTask(), restored.InitializeAsync().AsTask());
        var checkpoint = await CreateMirrorAsync(lost);
        using var repository = new BackupRepository(new DirectoryObjectStore(Path.Combine(lost.Folder, "b")), null);
        var run = new BackupRun(transfers: 1, warn: static _ => { });
        await new BackupWriter(lost.Native.Access, repository, run).CreateAsync(isFull: true, Cancelled);
        var manifest = (await repository.FindAsync(null, Cancelled)).ReadManifest(null);

        var restorer = new BackupRestorer(restored.Native.Access, repository, run);
        var notes = await restorer.RestoreAsync(manifest, newName: null, replicas: 0, Cancelled);
        await new BackupRestorer(restored.Native.Access, repository, run).RestoreAsync(manifest, "copy", 0, Cancelled);

        Assert.Contains(notes, note => note.StartsWith("Link 'old' lacks the password", StringComparison.Ordinal));
        var snapshot = restored.Hosts[0].Metadata.Snapshot;
        Assert.True(snapshot.Links["old"] is { IsPaused: true, Secrets: null });
        var position = await new MirrorWriter(restored.Services[1]).ReadAsync(snapshot.Topics["t"].Partitions[0]);
        Assert.Equal((9, checkpoint), (position.End, position.Checkpoint));
        Assert.Equal(5, Assert.Single(await restored.ReadNativeAsync("t")).Offset.Value);
        await using var producer = restored.Native.CreateProducer();
        var refusal = await Assert.ThrowsAnyAsync<ClusterLogException>(
            async () => await producer.ProduceAsync(new("t", new byte[1]), Cancelled));
        Assert.Equal(ErrorCode.ReadOnlyMirror, refusal.Code);
        Assert.Equal(9, (await producer.ProduceAsync(new("copy", new byte[1]), Cancelled)).Offset.Value);
    }

    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Restore_OfABackupWithAnOldCopy_KeepsItsRecordsReadOnly()
    {
        await using var lost = new LinkAdminTests.IdleSite();
        await using var restored = new LinkAdminTests.IdleSite();
        await Task.WhenAll(lost.InitializeAsync().AsTask(), restored.InitializeAsync().AsTask());
        await lost.Hosts[0].WaitForFeatureLevelAsync(FeatureLevel.StreamLifecycle, Cancelled);
        await CreateMirrorAsync(lost);
        var (store, link) = (new LinkStore(lost.Services[1]), lost.Snapshot.Links["old"]);
        await store.StopAsync(link, "t", MirrorStopReason.SourceRecreated, "why", default, Cancelled);
        await store.RetireAsync(link, lost.Snapshot.Topics["t"], DateTimeOffset.UnixEpoch, Cancelled);
        await store.CreateMirrorAsync(link, "t", Guid.Empty, 1, new(), Cancelled);
        using var repository = new BackupRepository(new DirectoryObjectStore(Path.Combine(lost.Folder, "b")), null);
        var run = new BackupRun(transfers: 1, warn: static _ => { });
        await new BackupWriter(lost.Native.Access, repository, run).CreateAsync(isFull: true, Cancelled);
        var manifest = (await repository.FindAsync(null, Cancelled)).ReadManifest(null);

        await new BackupRestorer(restored.Native.Access, repository, run).RestoreAsync(manifest, null, 0, Cancelled);

        var copy = Assert.Single(restored.Snapshot.Topics.Values, RetirementRules.IsOldCopy);
        Assert.Equal(("t", false), (copy.Config.RetiredFrom, copy.Config.HasRetention));
        Assert.Equal(5, Assert.Single(await restored.ReadNativeAsync(copy.Name)).Offset.Value);
        Assert.Equal("t", Assert.Single(restored.Snapshot.Links["old"].Mirrors.Keys));
        await using var producer = restored.Native.CreateProducer();
        var refusal = await Assert.ThrowsAnyAsync<ClusterLogException>(
            async () => await producer.ProduceAsync(new(copy.Name, new byte[1]), Cancelled));
        Assert.Equal(ErrorCode.UnknownTopic, refusal.Code);
    }

    // It has one record, at offset 5, and ends at 9.
    private static async Task<MirrorCheckpoint> CreateMirrorAsync(Site site)
    {
        var definition = new LinkDefinition("old", LinkProtocol.Kafka, ["127.0.0.1:1"], ["t"]) { User = "ann" };
        await site.Native.Admin.Links.CreateAsync(definition, new() { Password = "hunter2" }, Cancelled);
        var services = site.Services[1];
        var link = services.Metadata.Snapshot.Links["old"];
        await new LinkStore(services).CreateMirrorAsync(link, "t", Guid.Empty, 1, new(), Cancelled);
        await site.ReadNativeAsync("t");

        using var builder = new RecordBatchBuilder();
        builder.Append(1, new byte[1], new byte[1], [], default);
        var batch = builder.Build(producerId: -1, producerEpoch: -1, baseSequence: -1).ToArray();
        RecordBatchHeader.PatchBaseOffset(batch, 5);
        var checkpoint = new MirrorCheckpoint(1, 9, 2, 2, 0);
        var partition = services.Metadata.Snapshot.Topics["t"].Partitions[0];
        await new MirrorWriter(services).AppendAsync(partition, new(0, [new(batch)], 9, 0, checkpoint));
        return checkpoint;
    }
}
