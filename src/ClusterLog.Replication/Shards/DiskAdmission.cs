using ClusterLog.Raft;
using ClusterLog.Raft.Quorum;
using ClusterLog.Storage;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Shards;

/// <summary>
/// Decides which entries a follower takes when its disk is full. It spends its reserve on records only if the group
/// cannot commit without it: a trim or an acknowledgement would otherwise wait behind those records forever. That is
/// bounded, because a leader refuses new records once no majority has space.
/// </summary>
internal static class DiskAdmission
{
    /// <summary>
    /// What a checkpoint file may take beyond its state: its header, a folder and rounding to blocks.
    /// </summary>
    public const int CheckpointOverheadBytes = 16 << 10;

    /// <summary>False if the message is to be dropped. The leader repeats it.</summary>
    public static bool Accepts(Replica follower, RaftMessage message) => message switch
    {
        AppendRequest { Entries.Count: > 0 } append => AcceptsEntries(follower, append),
        InstallSnapshotRequest install => AcceptsSnapshot(follower.Log.Storage, install.Snapshot),
        _ => true,
    };

    // A snapshot that cannot be saved would block the WAL, and the log that it replaces could not be cut any more.
    private static bool AcceptsSnapshot(StorageEngine storage, RaftSnapshot snapshot) =>
        storage.Lane.RequestSpace(snapshot.State.Length + CheckpointOverheadBytes);

    private static bool AcceptsEntries(Replica follower, AppendRequest append)
    {
        var storage = follower.Log.Storage;
        var space = storage.Space;
        if (space == DiskSpace.Ok)
        {
            return !WritePressure.IsTooHighToFollow(storage);
        }

        if (!append.Entries.Any(static entry => entry.Kind == EntryKind.Data))
        {
            return space < DiskSpace.Exhausted || follower.Group == GroupId.Metadata || IsNeeded(follower);
        }

        // A follower that is far behind may catch up only with the first half of its reserve.
        var isUncommitted = append.Entries[^1].Index > append.Commit;
        return space <= (isUncommitted ? DiskSpace.ReserveLow : DiskSpace.Full)
            && !WritePressure.IsTooHighToFollow(storage)
            && IsNeeded(follower);
    }

    /// <summary>
    /// Whether the other connected voters with space are too few to commit. A full one may be behind.
    /// </summary>
    private static bool IsNeeded(Replica follower) =>
        follower.Configuration.IsVoter(follower.Identity)
        && follower.Configuration.Quorum.Result(new OthersWithSpace(follower)) != VoteResult.Won;

    private readonly struct OthersWithSpace(Replica follower) : IVotes
    {
        public bool? VoteOf(ReplicaId voter) =>
            voter != follower.Identity
            && follower.Services.Peers.IsConnected(voter)
            && follower.Services.PeerDisks.SpaceOf(voter, follower.Group) == DiskSpace.Ok;
    }
}
