using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One broker's part of the encryption status.</summary>
/// <remarks>
/// <code>
/// masterKeyId   str                            empty without encryption at rest
/// brokers       array of int                   all registered brokers
/// directories   array of EncryptedDirectory
/// topics        array of EncryptedTopic
/// isCollecting  bool                           objects of deleted topics may still be in the store
/// </code>
/// </remarks>
internal sealed record DescribeEncryptionResponse(
    string MasterKeyId,
    IReadOnlyList<int> Brokers,
    IReadOnlyList<EncryptedDirectory> Directories,
    IReadOnlyList<EncryptedTopic> Topics,
    bool IsCollecting)
    : IWireFields<DescribeEncryptionResponse>
{
    public static int FieldCount => 5;

    public static DescribeEncryptionResponse Read(ref WireReader reader) => new(
        reader.ReadString(),
        WireList.ReadInts(ref reader),
        WireList.Read<EncryptedDirectory>(ref reader),
        WireList.Read<EncryptedTopic>(ref reader),
        reader.ReadBoolean());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(MasterKeyId);
        WireList.WriteInts(ref writer, Brokers);
        WireList.Write(ref writer, frame, Directories);
        WireList.Write(ref writer, frame, Topics);
        writer.Write(IsCollecting);
    }
}

/// <summary>A data directory.</summary>
internal sealed record EncryptedDirectory(string Path, EncryptionState State) : IWireFields<EncryptedDirectory>
{
    public static int FieldCount => 2;

    public static EncryptedDirectory Read(ref WireReader reader) =>
        new(reader.ReadString(), (EncryptionState)reader.ReadInt32());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Path);
        writer.Write((int)State);
    }
}

/// <summary>A topic. The counts are of the partitions in <paramref name="Reported"/>.</summary>
/// <param name="Name">Empty if the caller may not describe it.</param>
/// <param name="CreatedAt">The metadata entry that created it.</param>
/// <param name="Brokers">The brokers with a replica.</param>
/// <param name="TieredPartitions">0 unless the topic is tiered.</param>
/// <param name="Reported">The tiered partitions that this broker leads and can judge.</param>
/// <param name="IsCollecting">Whether rewritten objects may still be in the store.</param>
internal sealed record EncryptedTopic(
    string Name,
    long CreatedAt,
    IReadOnlyList<int> Brokers,
    int TieredPartitions,
    IReadOnlyList<int> Reported,
    long PlaintextObjects,
    long OldKeyObjects,
    long BytesToRewrite,
    bool IsCollecting)
    : IWireFields<EncryptedTopic>
{
    public static int FieldCount => 9;

    public static EncryptedTopic Read(ref WireReader reader) => new(
        reader.ReadString(),
        reader.ReadInt64(),
        WireList.ReadInts(ref reader),
        reader.ReadInt32(),
        WireList.ReadInts(ref reader),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadInt64(),
        reader.ReadBoolean());

    public void Write(ref WireWriter writer, FrameBuffer frame)
    {
        writer.Write(Name);
        writer.Write(CreatedAt);
        WireList.WriteInts(ref writer, Brokers);
        writer.Write(TieredPartitions);
        WireList.WriteInts(ref writer, Reported);
        writer.Write(PlaintextObjects);
        writer.Write(OldKeyObjects);
        writer.Write(BytesToRewrite);
        writer.Write(IsCollecting);
    }
}
