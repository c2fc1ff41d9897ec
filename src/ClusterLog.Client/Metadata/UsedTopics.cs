using ClusterLog.Protocol;

namespace ClusterLog.Client.Metadata;

/// <summary>
/// The topics that producers, consumers or workers may be running on. A deleted one stays for a while, so that they
/// learn of its deletion. Not thread safe.
/// </summary>
internal sealed class UsedTopics
{
    private const int AdditionsPerSweep = 500;

    private readonly HashSet<string> _names = [];

    // Deleted at the last sweep, and not used since.
    private HashSet<string> _abandoned = [];
    private int _additions;

    public bool Contains(string topic) => _names.Contains(topic);

    public void Remove(string topic) => _names.Remove(topic);

    /// <summary>Returns the deleted topics that were removed to make room.</summary>
    public string[] Add(string topic, ClusterSnapshot snapshot)
    {
        _abandoned.Remove(topic);
        if (!_names.Add(topic) || ++_additions < AdditionsPerSweep)
        {
            return [];
        }

        return Sweep(snapshot);
    }

    private string[] Sweep(ClusterSnapshot snapshot)
    {
        var deleted = _names.Where(name => snapshot.FindTopic(name)?.Error == ErrorCode.UnknownTopic).ToList();
        var removed = deleted.Where(_abandoned.Contains).ToArray();
        _names.ExceptWith(removed);
        _abandoned = [.. deleted.Except(removed)];
        _additions = 0;
        return removed;
    }
}
