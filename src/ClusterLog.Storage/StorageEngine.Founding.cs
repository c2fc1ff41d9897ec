using ClusterLog.Storage.Directories;

namespace ClusterLog.Storage;

/// <content>What this directory remembers of the cluster's founding, and of the directories beside it.</content>
internal sealed partial class StorageEngine
{
    private volatile IReadOnlyDictionary<int, long>? _founders;
    private volatile JoinedNote? _joined;

    /// <summary>What this directory remembers of having joined a cluster; null where it did not. Any thread.</summary>
    public JoinedNote? Joined => _joined;

    /// <summary>Remembers having joined; durable on return.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveJoined(JoinedNote note)
    {
        JoinedFile.Save(Disk, note);
        _joined = note;
    }

    /// <summary>
    /// The directory that each broker had when this one helped to found the cluster; null where it did not. Any thread.
    /// </summary>
    public IReadOnlyDictionary<int, long>? Founders => _founders;

    /// <summary>Remembers the directories that the broker has from now on, this one among them; durable on return.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveSet(DirectorySet set)
    {
        var identity = _identity with { Set = set };
        IdentityFile.Save(Disk, identity);
        _identity = identity;
    }

    /// <summary>Remembers the founders; durable on return.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void SaveFounders(IReadOnlyDictionary<int, long> founders)
    {
        FoundersFile.Save(Disk, founders);
        _founders = founders;
    }

    /// <summary>The id in the file CLUSTER; 0 if there is none.</summary>
    public long ClusterId { get; private set; }

    /// <summary>Writes the file CLUSTER if it does not hold this id yet. One thread at a time.</summary>
    public void SaveClusterId(long id)
    {
        try
        {
            if (ClusterId != id)
            {
                ClusterIdFile.Save(Disk, id);
                ClusterId = id;
            }
        }
        catch (IOException)
        {
            // Only a copy of what the metadata holds, so a full disk must not stop the broker. The next call or start retries.
        }
    }
}
