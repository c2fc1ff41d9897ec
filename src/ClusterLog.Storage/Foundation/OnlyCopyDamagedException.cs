namespace ClusterLog.Storage.Foundation;

/// <summary>A damaged directory is left as it is: see <see cref="StorageOptions.IsOnlyCopy"/>.</summary>
internal sealed class OnlyCopyDamagedException(string directory, CorruptLogException damage) : DataDirectoryException(
    $"The data directory {directory} is damaged, and this broker may have the only replica of a partition or of "
    + $"the metadata. {damage.Message} Nothing in it was changed. Put the file back if you have it. To go on with what "
    + "is intact, run 'clusterlog-server recover --isolate'.");
