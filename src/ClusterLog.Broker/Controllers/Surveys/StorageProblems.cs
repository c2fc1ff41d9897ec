using ClusterLog.Protocol.Messages;
using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>Describes what is wrong with a broker's data directories. Any thread.</summary>
internal static class StorageProblems
{
    public static IEnumerable<HealthProblem> Of(StorageSet storage)
    {
        foreach (var closed in storage.Closed)
        {
            yield return new(
                ProblemKind.DirectoryFailed,
                $"the data directory {closed.Directory} could not be opened: {closed.Reason.Message}");
        }

        foreach (var engine in storage.Engines)
        {
            var directory = engine.Directory;
            if (engine.Failure is { } failure)
            {
                yield return new(
                    ProblemKind.DirectoryFailed, $"the data directory {directory} has failed: {failure.Message}");
            }

            if (engine.State == StorageState.Full)
            {
                yield return new(
                    ProblemKind.DiskFull, $"the disk of data directory {directory} is full: records are refused");
            }

            if (engine.Counters.IsFullWithDamagedFiles)
            {
                yield return new(
                    ProblemKind.DamagedFiles,
                    $"files in {directory}/damaged take up space: list them with 'clusterlog-server damaged', and "
                    + "delete those that you do not need");
            }

            if (engine.IsStalled)
            {
                yield return new(
                    ProblemKind.DiskStalled, $"the disk of data directory {directory} is not responding to writes");
            }
        }
    }

    /// <summary>Null unless the metadata replica is corrupt, which keeps a broker from registering.</summary>
    public static HealthProblem? OfMetadata(StorageSet storage)
    {
        if (storage.DamageOf(GroupId.Metadata) is not { } damage)
        {
            return null;
        }

        return new(
            ProblemKind.MetadataCorrupt,
            $"the metadata replica is corrupt ({damage}), and only a majority of intact ones can rebuild it");
    }
}
