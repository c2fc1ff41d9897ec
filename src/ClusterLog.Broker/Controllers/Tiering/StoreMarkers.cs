using System.Collections.Concurrent;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Controllers.Tiering;

/// <summary>
/// Verifies that brokers share the store, by a marker object that each writes. Otherwise the same local path on several machines would
/// silently leave one copy of the records, which the next leader cannot read.
/// </summary>
internal sealed class StoreMarkers(RemoteStore store, int brokerId, Func<MetadataSnapshot> metadata)
{
    private readonly ConcurrentDictionary<string, bool> _seen = new();

    /// <summary>Writes this broker's marker unless that is done. Reports a failure and returns false.</summary>
    public async Task<bool> TryAnnounceAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (KeyOf(brokerId) is var key && !_seen.ContainsKey(key))
            {
                await store.Objects.PutAsync(key, AsyncEnumerable.Repeat<ReadOnlyMemory<byte>>("\n"u8.ToArray(), 1), cancellationToken);
                _seen[key] = true;
            }

            return true;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            store.Report(TieringOperation.Upload, KeyOf(brokerId), error.Message);
            return false;
        }
    }

    /// <exception cref="IOException">The marker of a replica's broker is not in the store.</exception>
    public async Task RequireAsync(PartitionInfo partition, CancellationToken cancellationToken)
    {
        foreach (var (broker, key) in partition.Replicas.Select(replica => (replica.Value, Key: KeyOf(replica.Value))).Where(one => !_seen.ContainsKey(one.Key)))
        {
            try
            {
                await store.Objects.ReadAsync(key, 0, new byte[1], cancellationToken);
                _seen[key] = true;
            }
            catch (FileNotFoundException error)
            {
                throw new IOException($"broker {broker} has not written {key}; TieredStorage.Location must be one store shared by all brokers", error);
            }
        }
    }

    private string KeyOf(int broker) => $"{store.Folder}brokers/{broker}-{metadata().Brokers.GetValueOrDefault(broker)?.DirectoryId:x16}";
}
