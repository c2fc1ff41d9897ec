using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Broker.State.Tiering;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Testing;

namespace ClusterLog.Broker.Tests.Controllers.Tiering;

public sealed class KeyRotationTests
{
    private const long None = DataKeyHistory.NoMasterKey;

    private static readonly GroupId Group = new(1);
    private static readonly byte[] KeyA = [.. Enumerable.Repeat((byte)1, 32)];
    private static readonly byte[] KeyB = [.. Enumerable.Repeat((byte)2, 32)];
    private static readonly RemoteManifest Plain =
        RemoteManifest.Empty.Apply(Upload(1, 0, [])).Apply(Upload(2, 10, []));

    private readonly ManualTimeProvider _time = new();
    private readonly TieredStorageOptions _options = new() { RewriteBytesPerSecond = 10 };

    /// <summary>This broker has master key 1. A null peer is unreachable; a null history is from 0.2.0.</summary>
    [Theory]
    [InlineData(new[] { 1L }, 1L, "nothing")]
    [InlineData(new[] { 1L }, 2L, "add")]
    [InlineData(new[] { 1L }, None, "add")]
    [InlineData(new[] { 1L, 2L }, 1L, "replace")]
    [InlineData(new[] { 1L, 2L }, null, "nothing")]
    [InlineData(new[] { None, 1L }, 1L, "replace")]
    [InlineData(new[] { None, 1L }, None, "nothing")]
    [InlineData(null, 1L, "replace")]
    [InlineData(null, None, "nothing")]
    public async Task FindChange_ReplacesAnExposedKeyOnceAllBrokersEncrypt(long[]? stored, long? peer, string expected)
    {
        var manifest = stored is null ? Plain with { Key = KeyA } : Plain.Apply(Rotate(3, KeyA, stored));

        var change = await Rotation(peer).FindChangeAsync(manifest, static () => new(7, 9), CancellationToken.None);

        Assert.Equal(expected, change switch { null => "nothing", { Key: [] } => "add", _ => "replace" });
        Assert.Null(await Rotation(peer).FindChangeAsync(
            change is null ? manifest : manifest.Apply(change), static () => default, CancellationToken.None));
    }

    [Fact]
    public async Task FindChange_BelowTheFeatureLevel_ProposesNothing() => Assert.Null(
        await Rotation(1, FeatureLevel.Tenants - 1)
            .FindChangeAsync(Plain, static () => default, CancellationToken.None));

    [Fact]
    public void TakeRewrite_KeepsToTheRateAndPassesAnUnreadableObject()
    {
        var (rotation, manifest) = (Rotation(1), Plain.Apply(Rotate(3, KeyA, 1)));
        Assert.Null(rotation.TakeRewrite(Group, Plain.Apply(Rotate(3, KeyA, None, 1))));

        Assert.Same(manifest.Segments[1], rotation.TakeRewrite(Group, manifest));
        rotation.OnRewriteFailed(Group, manifest.Segments[1]);
        _time.Advance(TimeSpan.FromSeconds(8));
        Assert.Null(rotation.TakeRewrite(Group, manifest));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Same(manifest.Segments[0], rotation.TakeRewrite(Group, manifest));
        _time.Advance(TimeSpan.FromMinutes(2));
        Assert.Same(manifest.Segments[1], rotation.TakeRewrite(Group, manifest));
    }

    [Fact]
    public void Manifest_RotatedTwice_KeepsEachKeyExactlyWhileAnObjectNeedsIt()
    {
        var manifest = Plain.Apply(Rotate(3, KeyA, 1)).Apply(Upload(4, 10, KeyA)).Apply(Rotate(6, KeyB, 2));
        Assert.Equal([[], KeyA], manifest.Segments.Select(manifest.KeyOf));

        // Uploads that began with the old key, and a repeated command, change nothing.
        var late = manifest.Apply(Upload(5, 20, KeyA)).Apply(Upload(7, 20, KeyA)).Apply(Rotate(3, KeyA, 1));
        Assert.Equal((20, KeyB), (late.NextOffset, late.Key));

        var rewritten = manifest.Apply(Upload(8, 10, KeyB));
        Assert.Equal([[], KeyB], rewritten.Segments.Select(rewritten.KeyOf));
        Assert.Empty(Assert.Single(rewritten.History!.Retired).Key);
        Assert.Empty(rewritten.TrimTo(10).History!.Retired);
    }

    [Fact]
    public void Decode_RandomlyChangedCommands_FailOrKeepTheStateReadable()
    {
        var (random, golden) = (new Random(1), Convert.FromHexString($"95430703c420{Convert.ToHexString(KeyA)}92ff01"));
        Assert.Equal(golden, Rotate(3, KeyA, None, 1).Encode().ToArray());
        for (var i = 0; i < 2_000; i++)
        {
            byte[] bytes = [.. golden];
            bytes[random.Next(2, bytes.Length)] = (byte)random.Next(256);
            var command = PartitionCommandCodec.Decode(bytes, out var error);
            Assert.NotEqual(command is null, error is null);

            var manifest = Plain.Apply(command as DataKeyCommand ?? Rotate(3, KeyB, 1));
            var state = PartitionStateCodec.Encode(new(200, 0, 0, 0, new()) { Remote = manifest });
            var read = PartitionStateCodec.Decode(state).Remote!;
            Assert.Equal(manifest.Segments.Select(manifest.KeyOf), read.Segments.Select(read.KeyOf));
            Assert.Equal(manifest.History?.MasterKeys.ToArray(), read.History?.MasterKeys.ToArray());
            Assert.Equal(manifest.History?.Since, read.History?.Since);
        }
    }

    private static UploadedCommand Upload(ulong sequence, long first, byte[] key) =>
        new(new(new(7, sequence), new(first, first + 10, 9, SizeBytes: 100, 8)), key);

    private static DataKeyCommand Rotate(ulong sequence, byte[] key, params long[] masterKeys) =>
        new(new(7, sequence), key, [.. masterKeys]);

    private KeyRotation Rotation(long? peerKey, int level = FeatureLevel.Tenants)
    {
        var peer = new BrokerInfo(2, "host", 2, "host:2", "", FeatureLevel.Spoken.Announce("test"), 1);
        var metadata = new MetadataSnapshot { FeatureLevel = level };
        metadata = metadata with { Brokers = metadata.Brokers.Add(2, peer) };
        var survey = new MasterKeySurvey(1, static () => 1, new Peer(peerKey), () => metadata, _time);
        return new(survey, _options, () => metadata, _time);
    }

    private sealed class Peer(long? key) : IPeerRequests
    {
        public Task<ReadOnlyMemory<byte>> RequestAsync(
            ReplicaId to, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
            Task.FromResult(key is { } id ? MasterKeySurvey.Call.EncodeResponse(new(id)) : default);
    }
}
