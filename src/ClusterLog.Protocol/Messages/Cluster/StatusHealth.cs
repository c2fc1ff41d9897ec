using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>How a broker is, as it says itself in a <see cref="ClusterStatusResponse"/>.</summary>
/// <remarks>
/// <code>
/// isReady  bool          whether clients should be sent to it
/// reasons  array of str  why not, and what else is not as it should be, in words
/// lost     int           partitions whose only replica was on it, and is lost
/// noBackup bool          appended if true: it has no Backup.Location, so it runs no scheduled backups
/// </code>
/// </remarks>
internal sealed record StatusHealth(bool IsReady, IReadOnlyList<string> Reasons, int Lost) : IWireFields<StatusHealth>
{
    /// <inheritdoc/>
    public static int FieldCount => 3;

    /// <summary>Whether the broker runs no scheduled backups. False if its version does not report that.</summary>
    public bool HasNoBackupSchedule { get; init; }

    /// <inheritdoc/>
    public int AppendedFieldCount => HasNoBackupSchedule ? 1 : 0;

    /// <inheritdoc/>
    public static StatusHealth Read(ref WireReader reader) =>
        new(reader.ReadBoolean(), WireList.ReadStrings(ref reader), reader.ReadInt32());

    /// <inheritdoc/>
    public static StatusHealth ReadAppended(StatusHealth fields, ref WireReader reader, ref int left)
    {
        if (left == 0)
        {
            return fields;
        }

        left--;
        return fields with { HasNoBackupSchedule = reader.ReadBoolean() };
    }

    /// <inheritdoc/>
    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(IsReady);
        WireList.WriteStrings(ref writer, Reasons);
        writer.Write(Lost);
        if (HasNoBackupSchedule)
        {
            writer.Write(HasNoBackupSchedule);
        }
    }
}
