using System.Collections.Immutable;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Partitions;

/// <summary>
/// The backups that are copying a partition. While there is one, replicas neither compact nor remove records from storage. Clients see
/// no difference, because the start offset still advances. A hold ends only through the log, so clocks cannot end it unnoticed.
/// Immutable and replicated: <c>[id, from, until, ...]</c>.
/// </summary>
internal sealed class BackupHolds(ImmutableArray<(long Id, long From, long Until)> holds)
{
    public const long LifetimeMs = 300_000;

    /// <summary>A further hold replaces the one that expires first.</summary>
    public const int CountMax = 16;

    public static BackupHolds None { get; } = new([]);

    public ImmutableArray<(long Id, long From, long Until)> All => holds;

    public bool IsEmpty => holds.IsEmpty;

    /// <summary>The first offset that any backup needs.</summary>
    public long From { get; } = holds.IsEmpty ? long.MaxValue : holds.Min(static hold => hold.From);

    public static BackupHolds Read(ref WireReader reader)
    {
        var read = ImmutableArray.CreateBuilder<(long, long, long)>();
        for (var left = reader.ReadArrayHeader(); left > 0 && reader.Ok; left -= 3)
        {
            read.Add((reader.ReadInt64(), ReadOffset(ref reader), reader.ReadInt64()));
        }

        return new(read.ToImmutable());
    }

    public void Write(ref WireWriter writer)
    {
        writer.WriteArrayHeader(3 * holds.Length);
        foreach (var (id, from, until) in holds)
        {
            writer.Write(id);
            writer.Write(from);
            writer.Write(until);
        }
    }

    public bool Contains(long id) => holds.Any(hold => hold.Id == id);

    public BackupHolds Apply(BackupHoldCommand command, long startOffset)
    {
        var others = holds.RemoveAll(hold => hold.Id == command.Id);
        if (command.Until == 0 || (command.IsRenewal && !Contains(command.Id)))
        {
            return new(others);
        }

        var from = holds.Where(hold => hold.Id == command.Id).Select(static hold => hold.From).FirstOrDefault(startOffset);
        return new([.. others.TakeLast(CountMax - 1), (command.Id, from, command.Until)]);
    }

    private static long ReadOffset(ref WireReader reader) =>
        WireCheck.InRange(ref reader, reader.ReadInt64(), 0, long.MaxValue, "an offset");
}

/// <summary>Takes, renews or releases a hold.</summary>
/// <param name="Until">Unix ms; 0 releases it.</param>
/// <param name="IsRenewal">If set, a hold that has ended is not taken again.</param>
[Command(26, Exact = true)]
internal sealed partial record BackupHoldCommand(
    long Id,
    long Until,
    [WireCodec(
        typeof(BackupHoldCommand),
        Read = nameof(BackupHoldCommand.ReadFlag),
        Write = nameof(BackupHoldCommand.WriteFlag))]
    bool IsRenewal = false) : IPartitionCommand
{
    // In the log, the flag is an integer.
    public static bool ReadFlag(ref WireReader reader) => reader.ReadInt64() != 0;

    public static void WriteFlag(ref WireWriter writer, bool flag) => writer.Write(flag ? 1 : 0);
}
