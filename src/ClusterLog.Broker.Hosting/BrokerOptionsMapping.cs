using System.Net;
using ClusterLog.Broker.Foundation;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Transports;
using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Storage.Directories;
using ClusterLog.Storage.Disk;
using ClusterLog.Storage.Encryption;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Hosting;

/// <summary>What each part of a broker takes from the broker's options.</summary>
internal static class BrokerOptionsMapping
{
    /// <summary>What stands for the first members in the data directory of a broker that is none of them.</summary>
    private const string JoinedMembers = "joined";

    /// <summary>Whose the data directories are.</summary>
    public static DirectoryIdentity ToDirectoryIdentity(this BrokerOptions options) => new(
        options.ClusterName,
        options.Cluster.Count == 0 ? JoinedMembers : string.Join(',', options.Cluster.OrderBy(member => member.BrokerId)),
        options.BrokerId,
        DirectoryId: 0);

    /// <summary>
    /// Each data directory's options. What bounds the broker's memory, its open files, and what a loss of power may cost
    /// is split evenly: which of them is used how much, no one knows.
    /// </summary>
    public static IReadOnlyList<StorageOptions> ToDirectories(
        this BrokerOptions options, Func<GroupId, string>? nameOf = null)
    {
        var count = options.DataDirectories.Count;
        return [.. options.DataDirectories.Select(directory =>
        {
            var storage = options.Storage.ToStorageOptions(directory);
            storage.NameOf = nameOf ?? GroupNames.ByDirectory;
            storage.Encryption = options.Encryption;
            storage.TailBytesMax /= count;
            storage.SegmentFilesOpenMax = OpenFileLimit.CachedSegments(storage.SegmentFilesOpenMax) / count;
            storage.UnsyncedBytesMax /= count;
            return storage;
        })];
    }

    public static PeerOptions ToPeerOptions(this BrokerOptions options, ulong incarnation, long directoryId) => new()
    {
        DirectoryId = directoryId,
        BrokerId = options.BrokerId,
        ClusterName = options.ClusterName,
        Cluster = options.Cluster,
        Overrides = options.PeerAddresses,
        Incarnation = incarnation,
        PeerFrameBytesMax = options.Limits.PeerFrameBytesMax,
        OutboundBytesMax = options.Limits.PeerOutboundBytesMax,
        SuspectAfterMin = options.Raft.TickInterval * options.Raft.ElectionTicks / 2,
    };

    /// <param name="directory">The data directory that it is in.</param>
    public static KeyIndexOptions ToKeyIndexOptions(this BrokerOptions options, string directory, DataCipher? cipher) => new()
    {
        Folder = Path.Combine(directory, "keys"),
        Cipher = cipher,
        MemoryBytes = options.Compaction.IndexMemoryBytes,
        CheckpointInterval = options.Compaction.IndexCheckpointInterval,
        MinFreeBytes = options.Storage.MinFreeBytes,
    };

    public static MetadataOptions ToMetadataOptions(this BrokerOptions options) => new()
    {
        BrokerCount = options.Cluster.Count,
        TopicsMax = options.Topics.TopicsMax,
        ReplicasPerBrokerMax = options.Topics.ReplicasPerBrokerMax,
        PartitionsPerTopicMax = options.Topics.PartitionsPerTopicMax,
        PartitionsDefault = options.Topics.PartitionsDefault,
        ReplicasDefault = options.Topics.ReplicasDefault,
    };

    /// <summary>How this broker makes itself known; ports that were left to the system are by now those really bound.</summary>
    public static BrokerInfo ToBrokerInfo(
        this BrokerOptions options,
        IPEndPoint client,
        IPEndPoint peer,
        IPEndPoint http,
        long directoryId,
        CertificateStore? certificates)
    {
        var advertised = options.ClientAdvertised ?? options.ClientListen with { Port = client.Port };
        var peerAddress = FindNewPeerAddress(options, certificates) ?? options.ListedPeerAddress;
        if (peerAddress.Port == 0)
        {
            peerAddress = peerAddress with { Port = peer.Port };
        }

        var levels = FeatureLevel.Spoken with
        {
            Highest = Math.Min(FeatureLevel.Spoken.Highest, options.FeatureLevelMax),
        };
        return new BrokerInfo(
            options.BrokerId,
            advertised.Host,
            advertised.Port,
            peerAddress.ToString(),
            (options.HttpListen with { Port = http.Port }).ToString(),
            levels.Announce(options.Upgrade.Hold ? BrokerVersion.Text + UpgradeHold.VersionMark : BrokerVersion.Text),
            directoryId)
        {
            Rack = options.Rack,
            LeaderRacks = LeaderRacks.Normalize(options.Replication.LeaderRacks),
        };
    }

    /// <summary>Null also if peers would reject this broker's certificate there.</summary>
    private static ListenAddress? FindNewPeerAddress(BrokerOptions options, CertificateStore? certificates)
    {
        if (options.NewPeerAddress is not { } address)
        {
            return null;
        }

        var own = options.Tls.PeerMode == TlsMode.Off ? null : certificates!.Trust.Own.Identity!.TargetCertificate;
        return own is null || CertificateChecks.CheckHost(own, address.Host) is null ? address : null;
    }
}
