using System.Collections.Immutable;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Broker.State.Transactions;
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
            read.Add((reader.ReadInt64(), CommandFields.ReadNumber(ref reader, "an offset"), reader.ReadInt64()));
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
}

/// <summary>Takes, renews or releases a hold: <c>[26, id, until, isRenewal]</c>.</summary>
/// <param name="Until">Unix ms; 0 releases it.</param>
/// <param name="IsRenewal">If set, a hold that has ended is not taken again.</param>
internal sealed record BackupHoldCommand(long Id, long Until, bool IsRenewal = false) : IPartitionCommand
{
    public const int Kind = 26;

    public static BackupHoldCommand Read(ref WireReader reader, int count)
    {
        TransactionCodec.RequireFields(ref reader, count, 4);
        return new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64() != 0);
    }

    public ReadOnlyMemory<byte> Encode() => CommandFields.Encode(Kind, Id, Until, IsRenewal ? 1 : 0);
}
