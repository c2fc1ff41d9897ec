using ClusterLog.Raft;
using ClusterLog.Storage.Directories;

namespace ClusterLog.Storage;

/// <content>What the directories remember of the cluster's founding.</content>
internal sealed partial class StorageSet
{
    /// <summary>
    /// What <see cref="DirectoryId"/> of each broker was when this one helped to found the cluster; null where it did not.
    /// </summary>
    public IReadOnlyDictionary<int, long>? Founders =>
        Engines.Select(static engine => engine.Founders).FirstOrDefault(static founders => founders is not null);

    /// <summary>
    /// What this broker remembers of having joined a cluster with these very directories; null where it did not.
    /// </summary>
    public JoinedNote? Joined =>
        Engines.Select(static engine => engine.Joined).FirstOrDefault(note => note?.DirectoryId == DirectoryId);

    /// <summary>Where the others were when the broker joined, whatever directories it had then; null where it did not.</summary>
    public JoinedNote? JoinedBefore =>
        Engines.Select(static engine => engine.Joined).FirstOrDefault(static note => note is not null);

    /// <summary>Remembers having joined, where the metadata is; durable on return.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveJoined(JoinedNote note) => HomeFor(GroupId.Metadata).SaveJoined(note);

    /// <summary>Remembers the founders, where the metadata is; durable on return.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveFounders(IReadOnlyDictionary<int, long> founders) => HomeFor(GroupId.Metadata).SaveFounders(founders);

    /// <summary>The cluster id stored in any of the directories; 0 if there is none.</summary>
    public long ClusterId => Engines.Select(static engine => engine.ClusterId).FirstOrDefault(static id => id != 0);

    /// <summary>Stores the cluster id beside the metadata.</summary>
    public void SaveClusterId(long id) => HomeOf(GroupId.Metadata)?.SaveClusterId(id);
}
