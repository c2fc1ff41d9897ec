using System.Collections.Immutable;
using System.Text;
using ClusterLog.Protocol.Schemas;

namespace ClusterLog.Broker.State.Schemas;

/// <summary>A subject that has versions or settings.</summary>
/// <param name="Versions">In ascending order.</param>
internal sealed record StoredSubject(SchemaSettings Settings, ImmutableList<StoredVersion> Versions)
{
    public string Name => Settings.Subject;

    public bool IsEmpty => Versions.IsEmpty && Settings.IsEmpty;

    /// <summary>The newest version that is not soft-deleted.</summary>
    public StoredVersion? Latest => Versions.FindLast(static version => !version.IsDeleted);

    /// <summary>The newest version, even if it is soft-deleted.</summary>
    public StoredVersion? Last => Versions.IsEmpty ? null : Versions[^1];

    /// <summary>Soft-deleted versions keep their numbers; permanently deleted ones do not.</summary>
    public long NextNumber => (Last?.Number ?? 0) + 1L;

    /// <summary>What it counts towards <see cref="SchemaStoreLimits.BytesMax"/>, without its schemas.</summary>
    public long SizeBytes => IsEmpty
        ? 0
        : ((Versions.Count + 1L) * (SchemaStoreLimits.OverheadBytes + Encoding.UTF8.GetByteCount(Name)))
            + Encoding.UTF8.GetByteCount(Settings.Config.Alias + Settings.Config.Hints);

    public StoredVersion? Find(int number) => IndexOf(number) is >= 0 and var index ? Versions[index] : null;

    /// <summary>The position of a version, or the complement of where it belongs.</summary>
    public int IndexOf(int number)
    {
        var (low, high) = (0, Versions.Count - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var found = Versions[middle].Number;
            if (found == number)
            {
                return middle;
            }

            (low, high) = found < number ? (middle + 1, high) : (low, middle - 1);
        }

        return ~low;
    }
}
