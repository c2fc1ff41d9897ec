using ClusterLog.Broker.Controllers.Tiering;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.State.Partitions;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.Services.Admin;

/// <summary>Reports what this broker stores, or has tiered, in plaintext or under an old key. Reads no data.</summary>
internal sealed class EncryptionService(ClientServices services)
{
    public async Task<(string KeyId, int[] Brokers, EncryptedDirectory[] Directories, EncryptedTopic[] Topics,
        bool IsCollecting)> DescribeAsync(ServiceRequest request)
    {
        request.Access.Cluster(AclOperation.Describe);
        services.RequireCaughtUp();
        var snapshot = services.Metadata.Snapshot;
        var inUse = await services.MasterKeys.AskAllAsync(request.Caller.Closed);
        List<EncryptedTopic> topics = [];
        foreach (var topic in snapshot.Topics.Values.Where(static topic => !topic.IsInternal))
        {
            var name = request.Access.CanSee(AclResourceType.Topic, topic.Name) ? topic.Name : "";
            topics.Add(await DescribeAsync(topic, name, inUse));
        }

        return (
            $"{services.Storage.Engines[0].Disk.Protection.MasterKeyId:x8}",
            [.. snapshot.Brokers.Keys],
            [.. services.Options.DataDirectories.Select(path => new EncryptedDirectory(path, StateOf(path)))],
            [.. topics],
            services.MasterKeys.Encrypts && services.Collector?.HasDeletedDropped(snapshot) == false);
    }

    private EncryptionState StateOf(string directory)
    {
        var engine = services.Storage.Engines.FirstOrDefault(engine => engine.Directory == directory);
        return engine?.Disk.Protection switch
        {
            { HasPlaintext: true } => EncryptionState.Plaintext,
            { HasOldKeys: true } => EncryptionState.OldKey,
            { HasPlaintext: false } => EncryptionState.Current,
            _ => EncryptionState.Unknown,
        };
    }

    private async Task<EncryptedTopic> DescribeAsync(TopicInfo topic, string name, MasterKeys inUse)
    {
        var brokers = topic.Partitions.SelectMany(static one => one.Replicas).Select(static one => one.Value);
        var tiered = topic.Config.RemoteStorage ? topic.Partitions : [];
        List<int> reported = [];
        var (plaintext, oldKey, bytes, isCollecting) = (0L, 0L, 0L, false);
        for (var number = 0; number < tiered.Length; number++)
        {
            var group = tiered[number].Group;
            var manifest = await services.Shards.AskAsync(group, shard =>
                TieringPlan.Of(shard.Find(group)?.Machine as Partition)?.Manifest);

            // Without every broker's master key, a data key cannot be judged.
            if (manifest is null || (manifest.Key.Length > 0 && !inUse.IsComplete))
            {
                continue;
            }

            reported.Add(number);
            var isExposed = !inUse.AllEncrypt || inUse.Exposes(manifest.History);
            foreach (var segment in manifest.Segments.Where(one => isExposed || manifest.IsOutdated(one)))
            {
                var isPlaintext = manifest.KeyOf(segment).Length == 0;
                (plaintext, oldKey) = isPlaintext ? (plaintext + 1, oldKey) : (plaintext, oldKey + 1);
                bytes += segment.Info.SizeBytes;
            }

            // Objects that retention has dropped stay until the next collection, even if none is listed.
            isCollecting |= manifest.LastUpload != default
                && (isExposed || services.Collector?.HasDeletedReplaced(group, manifest.History!) != true);
        }

        return new(
            name,
            (long)topic.CreatedAt.Value,
            [.. brokers.Distinct().Order()],
            tiered.Length,
            reported,
            plaintext,
            oldKey,
            bytes,
            isCollecting);
    }
}
